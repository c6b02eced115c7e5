/**
 * Finds signs that the environment has made a check fail. A change can cause each of them too, so an obstacle excuses a failure only when the
 * base commit has the same one.
 */
import * as z from 'zod';

const SIGNS_MAX = 20;
const LINE_CHARACTERS_MAX = 200;

export const Obstacle = z.object({
  cause: z.enum(['time', 'killed', 'machine', 'service', 'program', 'setting']),
  /** The words that show it, such as `No module named 'yaml'`. Two runs are compared by them. */
  signs: z.array(z.string()),
  /** The number of lines that show it. */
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

/** A shell, make or a runner reports that its child was killed, as in `signal: 'SIGKILL'` and `make: *** [test] Error 137`. */
const KILLED_CHILD =
  /(?:^|\] |\d )Killed(?:$|: 9| {2})|signal\W+(?:9, )?(?:SIGKILL|killed)|(?:Error|[Ee]xit (?:[Cc]ode|value|status):?) 137\b/;

/** The first cause that a line shows counts. */
const PATTERNS: readonly (readonly [Obstacle['cause'], ...RegExp[]])[] = [
  [
    'killed',
    /heap out of memory|OutOfMemoryError|Cannot allocate memory|\bMemoryError\b|runtime: out of memory/,
  ],
  [
    'service',
    /\b(?:ECONNREFUSED|ENOTFOUND|EAI_AGAIN|ENETUNREACH|EHOSTUNREACH)\b|UnknownHostException|ServerSelection\w*Error/,
    /connection refused|connect call failed|name or service not known|failure in name resolution|no such host|network is unreachable/i,
    /(?:could not|couldn't|cannot|can't|unable to|failed to) (?:connect|reach|resolve host|translate host)|connection to server .*failed/i,
    /authentication failed for user|access denied for user|(?:database|role) "\S+" does not exist|valid Docker environment|working container runtime/i,
    /\b(?:database|postgres\w*|mysql|redis|mongo\w*) is (?:not (?:running|available|reachable)|unavailable|unreachable|down)/i,
  ],
  [
    'program',
    /[\w.-]+: (?:command )?not found$|\] Error 12[67]$|spawn(?:Sync)? \S+ ENOENT|\S+ executable file not found|Executable doesn't exist|error: unrecognized arguments: --[\w-]+/,
    /Cannot find (?:module|package) '[^./][^']*'|No module named \S+|Missing script: \S+|cannot load such file -- \S+|\S+ cannot open shared object file/,
  ],
  [
    'machine',
    /\b(?:ENOSPC|EROFS|EMFILE|EACCES|EADDRINUSE)\b|no space left on device|read-only file system|too many open files|permission denied|address already in use|path too long/i,
  ],
  [
    'setting',
    // Examples: `DATABASE_URL is not set`, `KeyError: 'SECRET_KEY'` and `Missing environment variable API_KEY`.
    /\b[A-Z]+_[A-Z\d_]+\W? (?:environment variable )?(?:is |must be )?(?:not set|unset|missing|required|set$)|KeyError: '[A-Z]+_[A-Z\d_]+'|ImproperlyConfigured/,
    /(?:[Mm]issing|[Ee]nvironment variable not found)\b[a-z :'"]{1,40}[A-Z]+_[A-Z\d_]+/,
    /no such file or directory(?:, \w+|:) '[^']+'|unable to open database file/i,
  ],
];

/** The title of a test can have the same words as an error. */
const TEST_TITLE = /^\s*(?:[✔✓✖▶] |(?:not )?ok \d|# Subtest: )/;

/** @param failed the number of failed tests, which is the exit code of some runners */
export function findObstacle(
  exitCode: number | null,
  output: readonly string[],
  failed: number,
): Obstacle | undefined {
  if (exitCode === null)
    return { cause: 'time', signs: ['time'], count: 1, text: 'It was stopped at its time limit.' };
  const lines = output.filter((line) => !TEST_TITLE.test(line));
  const signal =
    (exitCode === failed ? undefined : SIGNALS[exitCode]) ??
    (lines.some((line) => KILLED_CHILD.test(line)) ? 'SIGKILL' : undefined);
  if (signal !== undefined) {
    const usual = signal === 'SIGKILL' || signal === 'SIGABRT' ? ' The usual cause is a lack of memory.' : '';
    return { cause: 'killed', signs: [signal], count: 1, text: `The signal ${signal} has ended it.${usual}` };
  }
  for (const [cause, ...patterns] of PATTERNS) {
    const shown = lines.filter((line) => patterns.some((pattern) => pattern.test(line)));
    // A runner also prints the source code around an error.
    const clearest = shown.find((line) => /(?:error|exception)\w*(?: \[\w+\])?:/i.test(line)) ?? shown[0];
    if (clearest === undefined) continue;
    const signs = new Set(
      shown.flatMap((line) => patterns.flatMap((pattern) => pattern.exec(line)?.[0] ?? [])),
    );
    return { cause, signs: [...signs].slice(0, SIGNS_MAX), count: shown.length, text: quoteError(clearest) };
  }
  if (exitCode !== 126 && exitCode !== 127) return undefined;
  return {
    cause: 'program',
    signs: [`${exitCode}`],
    count: 1,
    text: 'A program is missing, or cannot be started.',
  };
}

export function quoteError(line: string): string {
  return `It prints “${line
    .replace(/^(?:E |[#\s])+/, '')
    .slice(0, LINE_CHARACTERS_MAX)
    .toWellFormed()}”.`;
}

/** Returns the obstacle of the head, if the base has it too. */
export function sharedObstacle(head: Obstacle | undefined, base: Obstacle | undefined): Obstacle | undefined {
  return head?.signs.some((sign) => base?.signs.includes(sign)) ? head : undefined;
}
