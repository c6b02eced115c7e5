/** `whoosh prove`: the checks and the proof of a pull request, for a checkout on this machine. */
import { constants } from 'node:os';
import { CliError, EXIT } from '@whoosh/cli/error';
import { plainText } from '@whoosh/cli/plain-text';
import { ConfigError } from '@whoosh/lifecycle/config';
import { maskSecrets } from '@whoosh/stdx';
import { type CheckoutEvidence, proposeForCheckout, verifyCheckout } from '@whoosh/verifier';
import { InvalidInput, UserCheckout } from '@whoosh/workspace';
import { printOnStderr, printOnStdout } from '../progress.ts';
import { showCommands } from '../prove/command-progress.ts';
import { describeTime } from '../prove/domain/describe-time.ts';
import {
  describeSubject,
  earlyAnswers,
  jsonReport,
  markdownReport,
  overallResult,
  terminalReport,
} from '../prove/domain/report.ts';
import { openMachine } from '../prove/machine.ts';
import { messageOf } from '../run/print-error.ts';

interface Options {
  readonly args: readonly string[];
  readonly base?: string;
  readonly json?: boolean;
  readonly markdown?: boolean;
  readonly plan?: boolean;
  readonly sandbox?: boolean;
  readonly untested?: boolean;
}

const EXIT_UNKNOWN = EXIT.unavailable;
/** A shell reports a signal as this number plus the number of the signal. */
const EXIT_SIGNAL = 128;
const STOPPED = 'This run was stopped, so the report has only what was known by then.';

export async function prove(options: Options): Promise<void> {
  if (options.json && options.markdown) throw new CliError(EXIT.usage, 'Choose either --json or --markdown.');
  if (options.plan && (options.json || options.markdown))
    throw new CliError(EXIT.usage, '--plan prints YAML, so leave out --json and --markdown.');
  const stop = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(name, () => stop.abort(new CliError(EXIT_SIGNAL + constants.signals[name], 'Stopped.')));
  const fail = (cause: unknown): never => {
    stop.signal.throwIfAborted();
    // An error of this machine says nothing about the change, so it must not look like a failed check.
    throw new CliError(
      cause instanceof InvalidInput || cause instanceof ConfigError ? EXIT.usage : EXIT_UNKNOWN,
      messageOf(cause),
    );
  };
  if (options.plan) return await printPlan(options, stop.signal).catch(fail);
  const { evidence: found, isConfined } = await verify(options, stop.signal).catch(fail);
  const stopped = stop.signal.reason as CliError | undefined;
  const evidence = stopped ? { ...found, notices: [STOPPED, ...found.notices] } : found;
  const result = overallResult(evidence, stop.signal.aborted);
  const format = options.markdown ? markdownReport : terminalReport;
  printOnStdout(
    options.json ? jsonReport(evidence, result, isConfined) : plainText(maskSecrets(format(evidence))),
  );
  const end = `\nResult: ${result}\n${describeTime(evidence.runs, performance.now())}`;
  if (stopped) throw new CliError(stopped.exitCode, `\n${stopped.message}${end}`);
  if (result !== 'passed') throw new CliError(result === 'failed' ? EXIT.failed : EXIT_UNKNOWN, end);
  printOnStderr(end);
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
    '\nNothing has run, so these steps are untried. Read them, save them as .whoosh.yaml, and run `whoosh prove`.',
  );
}

async function verify(
  { args: [commit], base, sandbox, untested }: Options,
  signal: AbortSignal,
): Promise<{ evidence: CheckoutEvidence; isConfined: boolean }> {
  const say = (text: string): void => printOnStderr(plainText(text));
  const checkout = await UserCheckout.open(process.cwd(), signal);
  await using resources = new AsyncDisposableStack();
  const machine = await openMachine({ checkout: checkout.folder, sandbox, say }, resources);
  let shown: readonly string[] = [];
  const evidence = await verifyCheckout(checkout, {
    ...machine,
    commit,
    base,
    untested,
    signal,
    transcript: resources.use(showCommands(say, machine.isolation)),
    onStart: (subject) => say(`${describeSubject(subject)}\n`),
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
