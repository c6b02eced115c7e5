/**
 * Finds signs that the environment has made a check fail. A change can cause each of them too, so an obstacle excuses a failure only when the
 * base commit has the same one.
 */
import { findMissingProgram } from '@whoosh/ecosystems';
import { messagePattern } from '@whoosh/ecosystems/languages';
import { hasRunnerMessage, runnerMessages } from '@whoosh/ecosystems/runners';
import { NO_DOCKER } from '@whoosh/ecosystems/servers';
import { firstUnits } from '@whoosh/stdx';
import * as z from 'zod';

const SIGNS_MAX = 20;
const LINE_CHARACTERS_MAX = 200;

export const Obstacle = z.object({
  cause: z.enum(['time', 'killed', 'machine', 'service', 'program', 'setting', 'docker', 'proxy']),
  /** The words that show the obstacle, such as `No module named 'yaml'`. Two runs are compared by them. */
  signs: z.array(z.string()),
  /** The number of lines that show the obstacle. */
  count: z.number(),
  /** One or two sentences for people. */
  text: z.string(),
});
export type Obstacle = z.infer<typeof Obstacle>;

/** A shell reports a signal as 128 plus its number. These numbers are the same on Linux and macOS. */
const SIGNALS: Readonly<Record<number, string>> = {
  129: 'SIGHUP',
  130: 'SIGINT',
  132: 'SIGILL',
  134: 'SIGABRT',
  137: 'SIGKILL',
  139: 'SIGSEGV',
  143: 'SIGTERM',
  152: 'SIGXCPU',
};

/** A program reports that its child was killed, as in `signal: 'SIGKILL'` and `*** [test] Error 137`. */
const KILLED_CHILD =
  /(?:^|\] |\d )Killed(?:$|: 9| {2})|signal\W+(?:9, )?(?:SIGKILL|killed)|(?:Error|[Ee]xit (?:[Cc]ode|value|status):?) 137\b/;

export const NOT_INSTALLED = [messagePattern('notInstalled'), ...runnerMessages('notInstalled')];

/** The first cause that a line shows counts. */
const PATTERNS: readonly (readonly [Obstacle['cause'], ...RegExp[]])[] = [
  ['killed', messagePattern('outOfMemory')],
  ['docker', ...NO_DOCKER],
  [
    'proxy',
    // Examples: `CONNECT tunnel failed` and `Unable to tunnel through proxy`.
    /tunnel(?:ing| connection)? (?:failed|error:)|tunneling socket could not|unable to tunnel|when HTTP tunneling|ERR_PROXY_TUNNEL/i,
  ],
  [
    'service',
    // Examples: `connect ECONNREFUSED 127.0.0.1:5432`, `could not resolve host` and `role "shop" does not exist`.
    /\b(?:ECONNREFUSED|ENOTFOUND|EAI_AGAIN|ENETUNREACH|EHOSTUNREACH)\b/,
    /connection refused|connect call failed|name or service not known|failure in name resolution|no such host|network is unreachable/i,
    /(?:could not|couldn't|cannot|can't|unable to|failed to) (?:connect|reach|resolve host|translate host)|connection to server .*failed/i,
    /authentication failed for user|access denied for user|(?:database|role) "\S+" does not exist/i,
    messagePattern('unreachable'),
    ...runnerMessages('unreachable'),
  ],
  ['program', ...NOT_INSTALLED],
  [
    'machine',
    // Example: `ENOSPC: no space left on device`.
    /\b(?:ENOSPC|EROFS|EMFILE|EACCES|EADDRINUSE)\b|no space left on device|read-only file system|too many open files|permission denied|address already in use|path too long/i,
  ],
  [
    'setting',
    // Examples: `DATABASE_URL is not set` and `Missing environment variable API_KEY`.
    /\b[A-Z]+_[A-Z\d_]+\W? (?:environment variable )?(?:is |must be )?(?:not set|unset|missing|required|set$)/,
    messagePattern('missingSetting'),
    /(?:[Mm]issing|[Ee]nvironment variable not found)\b[a-z :'"]{1,40}[A-Z]+_[A-Z\d_]+/,
    /no such file or directory(?:, \w+|:) '[^']+'|unable to open database file/i,
  ],
];

/**
 * A time limit or a signal decides first. Otherwise the obstacle is the first cause in `PATTERNS` that any line shows.
 *
 * @param failed the number of failed tests, which is the exit code of some runners
 * @param refusals what the proxy has answered during the run. Some clients only quote that
 */
export function findObstacle(
  exitCode: number | null,
  output: readonly string[],
  failed: number,
  refusals: readonly string[] = [],
): Obstacle | undefined {
  if (exitCode === null)
    return { cause: 'time', signs: ['time'], count: 1, text: 'It was stopped at its time limit.' };
  // The title of a test can have the same words as an error.
  const lines = output.filter((line) => !hasRunnerMessage('testTitle', line));
  const signal =
    (exitCode === failed ? undefined : SIGNALS[exitCode]) ??
    (lines.some((line) => KILLED_CHILD.test(line)) ? 'SIGKILL' : undefined);
  if (signal !== undefined) {
    const usual = signal === 'SIGKILL' || signal === 'SIGABRT' ? ' The usual cause is a lack of memory.' : '';
    return { cause: 'killed', signs: [signal], count: 1, text: `The signal ${signal} has ended it.${usual}` };
  }
  const program = findMissingProgram(exitCode, lines.join('\n'));
  for (const [cause, ...patterns] of PATTERNS) {
    if (cause === 'proxy') patterns.push(...refusals.map((answer) => new RegExp(RegExp.escape(answer))));
    const name = cause === 'program' && program && RegExp.escape(program);
    if (name)
      patterns.push(new RegExp(`${name}(?=.*(?:not found|No such file))|(?<=No such file.*')${name}(?=')`));
    const shown = lines.filter((line) => patterns.some((pattern) => pattern.test(line)));
    // A runner also prints the source code around an error.
    const clearest = shown.find((line) => /(?:error|exception)\w*(?: \[\w+\])?:/i.test(line)) ?? shown[0];
    if (clearest === undefined) continue;
    const signs = new Set(
      shown.flatMap((line) => patterns.flatMap((pattern) => pattern.exec(line)?.[0] ?? [])),
    );
    const named = name && shown.find((line) => line.includes(program));
    const text = named ? `\`${program}\` is not installed. ${quoteError(named)}` : quoteError(clearest);
    return { cause, signs: [...signs].slice(0, SIGNS_MAX), count: shown.length, text };
  }
  if (exitCode !== 126 && exitCode !== 127) return undefined;
  const text = 'A program is missing, or cannot be started.';
  return { cause: 'program', signs: [`${exitCode}`], count: 1, text };
}

/** No commit and no other test removes such a cause. A missing file or variable is not among them. */
export function isOutsideOfCode(cause: string = ''): boolean {
  return ['program', 'service', 'proxy', 'docker', 'machine'].includes(cause);
}

export function quoteError(line: string): string {
  return `It prints “${firstUnits(line.replace(/^(?:E |[#\s])+/, ''), LINE_CHARACTERS_MAX)}”.`;
}

/** Returns the obstacle of the head, if the base has it too. */
export function sharedObstacle(head: Obstacle | undefined, base: Obstacle | undefined): Obstacle | undefined {
  return head?.signs.some((sign) => base?.signs.includes(sign)) ? head : undefined;
}
