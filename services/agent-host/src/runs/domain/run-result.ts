import {
  environments,
  proof,
  type ReplyOf,
  reproduction,
  type RequestOf,
  type upkeep,
  work,
} from '@whoosh/contracts';
import { beginningOf, endOf, publishable } from '@whoosh/stdx';
import { storedName } from '@whoosh/verifier/domain';
import { fitChecks, fitList, fitProof } from '../../results/fit-submission.ts';

export type RunResult = Omit<RequestOf<typeof environments.submitRun>, 'id'>;

export function failedRun(reason: string): RunResult {
  return { outcome: 'failed', reason, report: null };
}

/** Says how to store the declared secrets that have no value. Undefined when all have one. */
export function missingSecrets(
  repository: string,
  declared: readonly string[],
  { secrets, unreadable }: ReplyOf<typeof environments.revealSecrets>,
): string | undefined {
  const lines = declared
    .filter((name) => !secrets.some((secret) => secret.name === name))
    .map((name) => {
      const problem = unreadable.includes(name)
        ? 'was encrypted with a key that WHOOSH no longer has'
        : 'has no value';
      return `The secret ${name} ${problem}. An administrator stores it with: whoosh repos secrets set ${repository} ${name}`;
    });
  return lines.length === 0 ? undefined : lines.join('\n');
}

/** Cleans and shortens a result, because the gateway rejects one that breaks a limit of the contract. */
export function fitRun({ outcome, reason, report }: RunResult): RunResult {
  return {
    outcome,
    reason: reason && beginningOf(reason, environments.RUN_REASON_CHARACTERS_MAX),
    report: report && fitReport(report),
  };
}

function fitReport(report: environments.RunReport): environments.RunReport {
  const lines = (all: readonly string[]) => fitList(all, work.WORK_ITEMS_MAX, work.NOTICE_CHARACTERS_MAX);
  // A shortened file would be another file.
  const isTooLong = (report.proposed_file?.length ?? 0) > environments.PROPOSED_FILE_CHARACTERS_MAX;
  return {
    ...report,
    recognised: lines(report.recognised),
    steps: report.steps.map((step) => ({
      ...step,
      name: beginningOf(step.name, work.CHECK_NAME_CHARACTERS_MAX),
      run: beginningOf(step.run, environments.STEP_COMMAND_CHARACTERS_MAX),
      output: endOf(step.output, work.CHECK_OUTPUT_CHARACTERS_MAX),
    })),
    checks: fitChecks(report.checks),
    notices: lines([
      ...(isTooLong ? ['The proposed `.whoosh.yaml` is too long to be offered.'] : []),
      ...report.notices,
    ]),
    ...(report.breakage && { breakage: fitBreakage(report.breakage) }),
    ...(report.proof && { proof: fitProof(report.proof) }),
    ...(report.failing && { failing: fitFailing(report.failing) }),
    proposed_file: isTooLong ? null : report.proposed_file,
  };
}

function fitName(text: string): string {
  return storedName(publishable(text));
}

function fitFailing(failing: upkeep.FailingTests): upkeep.FailingTests {
  return { ...failing, check: fitName(failing.check), tests: failing.tests.map(fitName) };
}

function fitBreakage({ failing, failure, bisection, note, ...rest }: upkeep.Breakage): upkeep.Breakage {
  const bad = bisection?.first_bad;
  return {
    ...rest,
    ...(failing && { failing: fitFailing(failing) }),
    ...(failure && { failure: endOf(failure, reproduction.FAILURE_CHARACTERS_MAX) }),
    ...(bisection && {
      bisection: { ...bisection, ...(bad && { first_bad: { ...bad, subject: fitName(bad.subject) } }) },
    }),
    ...(note && { note: beginningOf(note, proof.PROOF_NOTE_CHARACTERS_MAX) }),
  };
}
