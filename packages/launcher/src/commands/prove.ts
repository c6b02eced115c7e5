/** `whoosh prove`: the checks and the proof of a pull request, for a checkout on this machine. */
import { constants } from 'node:os';
import { CliError, EXIT } from '@whoosh/cli/error';
import { plainText } from '@whoosh/cli/plain-text';
import { ConfigError } from '@whoosh/lifecycle/config';
import { sanitizeLine } from '@whoosh/pull-request-text';
import { printOnStderr, printOnStdout } from '@whoosh/servers/messages';
import { maskSecrets } from '@whoosh/stdx';
import { type CheckoutEvidence, listChanges, proposeForCheckout, verifyCheckout } from '@whoosh/verifier';
import { InvalidInput, UserCheckout } from '@whoosh/workspace';
import { showCommands } from '../prove/command-progress.ts';
import { describeTime } from '../prove/domain/describe-time.ts';
import {
  historyNextStep,
  historyResult,
  historySummary,
  jsonHistory,
  markdownHistory,
} from '../prove/domain/history-report.ts';
import { nextSteps } from '../prove/domain/next-steps.ts';
import {
  describeSubject,
  earlyAnswers,
  jsonReport,
  markdownReport,
  overallResult,
  type Result,
  terminalReport,
} from '../prove/domain/report.ts';
import { chooseSubject, readJobVariables, writeSummary } from '../prove/job.ts';
import { judgeHistory } from '../prove/judge-history.ts';
import { chooseLogins } from '../prove/logins.ts';
import { openMachine } from '../prove/machine.ts';
import { checkOptions, type Options, proofOptions } from '../prove/options.ts';
import { messageOf } from '../run/print-error.ts';

type Reported = Pick<CheckoutEvidence, 'runs'> & { readonly result: Result };

const EXIT_UNKNOWN = EXIT.unavailable;
/** A shell reports a signal as this number plus the number of the signal. */
const EXIT_SIGNAL = 128;
const ERROR_CHARACTERS_MAX = 2_000;
const AFTER_ERROR =
  'Next step: Remove the cause, and run the command again. This error says nothing about the change.';
const STOPPED = 'This run was stopped, so the report has only what was known by then.';

export async function prove(options: Options): Promise<void> {
  checkOptions(options);
  const stop = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(name, () => stop.abort(new CliError(EXIT_SIGNAL + constants.signals[name], 'Stopped.')));
  const fail = async (cause: unknown): Promise<never> => {
    stop.signal.throwIfAborted();
    // An error of this machine says nothing about the change, so it must not look like a failed check.
    const isUsage = cause instanceof InvalidInput || cause instanceof ConfigError;
    const message = isUsage ? messageOf(cause) : `${messageOf(cause)}\n${AFTER_ERROR}`;
    await summarise(`**No result.** ${sanitizeLine(message, ERROR_CHARACTERS_MAX)}`);
    throw new CliError(isUsage ? EXIT.usage : EXIT_UNKNOWN, message);
  };
  if (options.plan) return await printPlan(options, stop.signal).catch(fail);
  const report = options.last === undefined ? reportChange : reportHistory;
  const { result, runs } = await report(options, stop.signal).catch(fail);
  const stopped = stop.signal.reason as CliError | undefined;
  const end = `\nResult: ${result}\n${describeTime(runs, performance.now())}`;
  if (stopped) throw new CliError(stopped.exitCode, `\n${stopped.message}${end}`);
  if (result !== 'passed') throw new CliError(result === 'failed' ? EXIT.failed : EXIT_UNKNOWN, end);
  printOnStderr(end);
}

async function reportChange(options: Options, signal: AbortSignal): Promise<Reported> {
  const { evidence: found, isConfined } = await verify(options, signal);
  const notices = signal.aborted ? [STOPPED, ...found.notices] : found.notices;
  const evidence = { ...found, notices, nextSteps: nextSteps(found, options.inJob === true) };
  const result = overallResult(evidence, signal.aborted);
  const format = options.markdown ? markdownReport : terminalReport;
  printReport(options.json ? jsonReport(evidence, result, isConfined) : format(evidence));
  await summarise(markdownReport(evidence));
  return { result, runs: evidence.runs };
}

async function reportHistory(options: Options, signal: AbortSignal): Promise<Reported> {
  const { args, last, json, markdown } = options;
  const checkout = await UserCheckout.open(process.cwd(), signal);
  const { changes: wanted, notices } = await listChanges(checkout, args[0], Number(last));
  await using resources = new AsyncDisposableStack();
  const machine = await openMachine({ ...options, checkout: checkout.folder, say }, resources);
  say([...notices, 'The oldest change comes first.\n'].join('\n'));
  // Only JSON has room for the result of that search.
  const all = {
    ...machine,
    ...proofOptions(options),
    logins: chooseLogins(options),
    jobVariables: await readJobVariables(checkout, options),
    ...(!json && { untested: false }),
    signal,
  };
  const changes = await judgeHistory(checkout, wanted, all, json || markdown ? printOnStderr : printOnStdout);
  const history = { changes, left: wanted.length - changes.length, notices };
  if (json) printReport(jsonHistory(history, machine.isolation.isConfined, options.inJob === true));
  else
    printReport(
      markdown
        ? markdownHistory(history)
        : `\n${historySummary(history)}\n${historyNextStep(history)}`.trimEnd(),
    );
  await summarise(markdownHistory(history));
  const runs = changes.flatMap(({ found }) => (typeof found === 'string' ? [] : found.runs));
  // Without the runs of the stopped change, the parts of the time would be wrong.
  return { result: historyResult(history), runs: signal.aborted ? [] : runs };
}

function printReport(report: string | object): void {
  const mask = (_: string, value: unknown): unknown =>
    typeof value === 'string' ? maskSecrets(value) : value;
  printOnStdout(
    typeof report === 'string' ? plainText(maskSecrets(report)) : JSON.stringify(report, mask, 2),
  );
}

function summarise(markdown: string): Promise<void> {
  return writeSummary(plainText(maskSecrets(markdown)), say);
}

function say(text: string): void {
  printOnStderr(plainText(text));
}

async function printPlan({ args: [commit], base }: Options, signal: AbortSignal): Promise<void> {
  const checkout = await UserCheckout.open(process.cwd(), signal);
  await using resources = new AsyncDisposableStack();
  const machine = await openMachine(
    { checkout: checkout.folder, sandbox: false, say: () => undefined },
    resources,
  );
  printOnStdout(
    plainText(await proposeForCheckout(checkout, { ...machine, commit, base, signal })).trimEnd(),
  );
  printOnStderr(
    '\nNothing has run, so these steps are untried. In the sandbox, `whoosh prove` runs them without a file.\n' +
      'To change them, save them as .whoosh.yaml. WHOOSH then runs its `checks`, and no longer follows your CI.',
  );
}

async function verify(
  options: Options,
  signal: AbortSignal,
): Promise<{ evidence: CheckoutEvidence; isConfined: boolean }> {
  const checkout = await UserCheckout.open(process.cwd(), signal);
  const subject = await chooseSubject(checkout, options);
  await using resources = new AsyncDisposableStack();
  const machine = await openMachine({ ...options, checkout: checkout.folder, say }, resources);
  let shown: readonly string[] = [];
  const evidence = await verifyCheckout(checkout, {
    ...machine,
    ...proofOptions(options),
    logins: chooseLogins(options),
    jobVariables: await readJobVariables(checkout, options),
    ...subject,
    signal,
    transcript: resources.use(showCommands(say, machine.isolation)),
    onStart: (found) => say(`${describeSubject(found)}\n`),
    onAnswer(known) {
      const answers = earlyAnswers(known);
      for (const answer of answers) if (!shown.includes(answer)) say(maskSecrets(answer));
      shown = answers;
    },
  });
  await machine.cache.trim(signal).catch((cause: unknown) => {
    if (!signal.aborted) throw cause;
  });
  say('');
  return { evidence, isConfined: machine.isolation.isConfined };
}
