/** What the runs of one commit say. Tables, commit statuses, the terminal and the page only draw these rows, so they cannot disagree. */
import type { proof, taskDetails, work } from '@whoosh/contracts';
import {
  causeOf,
  CHECK_CAUSES,
  isBlocking,
  lacksCheck,
  PROOF_CAUSES,
} from '@whoosh/contracts/check-verdicts';
import { lacksConsent } from '@whoosh/contracts/consent';
import type { OpenAnswer } from '@whoosh/contracts/verification';
import { checkGroups } from './check-groups.ts';
import { countOf, names, PLAIN, someOf, type Style } from './style.ts';
import { type Verdict, verdict } from './verdict.ts';

export interface RowEvidence {
  readonly checks?: readonly work.CheckResult[] | undefined;
  /** Null when there is no change to prove. */
  readonly proof?: proof.Proof | null | undefined;
  readonly open?: readonly OpenAnswer[] | undefined;
  /** Whether the repository has checks, even if `checks` is empty. */
  readonly hasChecks?: boolean;
  /** Undefined without CI. A CI that has passed stands in for a missing check. */
  readonly hasPassedCi?: boolean | undefined;
  /** An agent owes a reason for weakened tests, and a maintainer can allow them. */
  readonly isByAgent?: boolean;
}

export interface Row extends Verdict {
  readonly answer: OpenAnswer;
  readonly name: string;
  readonly isOpen: boolean;
}

/** An open row is never a success, and a failure that is known already stays one. */
export function evidenceRows(evidence: RowEvidence, style = PLAIN): Record<OpenAnswer, Row> {
  const row = (answer: OpenAnswer, name: string, found: Verdict): Row => {
    if (!evidence.open?.includes(answer)) return { answer, name, ...found, isOpen: false };
    const hasFailed = found.state === 'failure';
    const failure = hasFailed ? found.lines : [];
    const known = answer === 'checks' ? checkGroups(finishedChecks(evidence), style) : failure;
    const state = hasFailed ? 'failure' : 'pending';
    return { answer, name, state, lines: [...known, 'Not finished'], isOpen: true };
  };
  return {
    checks: row('checks', 'Checks', judgeChecks(evidence, style)),
    proof: row('proof', 'Proof', judgeProof(evidence.proof ?? undefined, style)),
    weakened: row('weakened', 'Tests removed or weakened', judgeWeakened(evidence, style)),
  };
}

/** The rows in the order of a table. Without a change, it has only the checks. */
export function listRows(evidence: RowEvidence, style = PLAIN): Row[] {
  const rows = evidenceRows(evidence, style);
  return evidence.proof === null ? [rows.checks] : Object.values(rows);
}

/** The rows for which a task has results, each with the commit and the checks that it is about. */
export function taskRows({ checks, proof }: Pick<taskDetails.TaskEvidence, 'checks' | 'proof'>) {
  const hasChecks = checks?.verdict !== 'none';
  const rows = evidenceRows({ checks: checks?.items, hasChecks, proof, isByAgent: true });
  return [
    ...(checks ? [{ ...rows.checks, commit: checks.commit, checks: checks.items }] : []),
    ...(proof
      ? [rows.proof, rows.weakened].map((row) => ({ ...row, commit: proof.commit, checks: [] }))
      : []),
  ];
}

/** While the checks are open, those without a result have the cause `run_failed`. */
export function finishedChecks({ checks = [], open }: RowEvidence): readonly work.CheckResult[] {
  return open?.includes('checks') ? checks.filter(({ cause }) => cause !== 'run_failed') : checks;
}

function judgeChecks({ checks, hasChecks, hasPassedCi }: RowEvidence, style: Style): Verdict {
  if (checks === undefined) return verdict('pending', 'No results for this commit yet');
  if (checks.length === 0) {
    const label = style.strong('Not checked:');
    if (hasChecks) return verdict('blocked', `${label} the agent has submitted no results for this commit`);
    if (hasPassedCi !== undefined)
      return verdict(
        hasPassedCi ? 'success' : 'pending',
        'WHOOSH knows no checks of its own for this repository',
      );
    const advice = `Name them in a file ${style.name('.whoosh.yaml')}, for example ${style.name('checks: [npm test]')}`;
    return verdict('pending', `${label} WHOOSH knows no checks for this repository. ${advice}`);
  }
  const gap = checks.filter(lacksCheck).map(causeOf)[0];
  const blocking = checks.some(({ status }) => status === 'failed') ? 'failure' : 'blocked';
  const state = checks.some(isBlocking) ? blocking : gap && !hasPassedCi ? 'pending' : 'success';
  const advice =
    gap &&
    (hasPassedCi
      ? 'CI stands in where WHOOSH has no check'
      : style.text(CHECK_CAUSES[gap].nextStep.slice(0, -1)));
  return verdict(state, ...checkGroups(checks, style), ...(advice ? [advice] : []));
}

const NEEDS_NO_PROOF: Partial<Record<proof.Proof['kind'], string>> = {
  documentation: 'only documentation changes',
  tests: 'only tests change',
  refactoring: 'a refactoring',
};

function judgeProof(found: proof.Proof | undefined, style: Style): Verdict {
  if (found === undefined)
    return verdict('pending', `${style.strong('Unknown:')} the agent's host has not looked for proof`);
  const note = found.note === undefined ? [] : [style.text(found.note.replace(/\.\s*$/, ''))];
  const { state, lines } = judgeTests(found, style);
  return verdict(state, ...lines, ...note);
}

function judgeTests(found: proof.Proof, style: Style): Verdict {
  const { tests, kind, is_kind_claimed: isClaimed } = found;
  if (found.verdict === 'proven') {
    const label = tests.length > 1 ? 'Fail before and pass now:' : 'Fails before and passes now:';
    const before = tests.length > 1 ? 'The first one, without the change:' : 'Without the change:';
    return verdict(
      'success',
      `${style.strong(label)} ${names(tests, style) || 'a new or changed test'}`,
      ...(found.failure === undefined ? [] : [`${before} ${style.name(found.failure)}`]),
    );
  }
  const exemption = NEEDS_NO_PROOF[kind];
  // An honest fix can end so too, so it is no failure.
  if (found.finding === 'new_code')
    return verdict(
      kind === 'fix' ? 'pending' : 'success',
      `${style.strong('New code, behaviour not shown:')} ${kind === 'fix' ? 'no test shows the bug' : 'its tests pass'}`,
    );
  const lack = {
    flaky: 'the tests are flaky',
    not_run: 'the tests have not run',
    passes_without: 'the tests also pass without the change',
    no_test: 'no test',
    unknown: 'the tests could not decide',
  }[found.finding ?? found.verdict];
  if (found.cause === 'presentation')
    return verdict('success', `${style.strong('Needs none:')} ${PROOF_CAUSES.presentation}`);
  if (exemption === undefined || found.finding !== undefined) {
    // A failure is only what the author could have done better.
    if (found.cause !== undefined)
      return verdict('pending', `${style.strong('No proof:')} ${PROOF_CAUSES[found.cause]}`);
    return (found.finding ?? found.verdict) === 'unknown'
      ? verdict('pending', `${style.strong('Unknown:')} ${lack}`)
      : verdict('failure', `${style.strong('No proof:')} ${lack}`);
  }
  const needless = `${style.strong('Needs none:')} ${exemption}${isClaimed ? ", which is only the agent's word" : ''}`;
  return verdict(
    'success',
    kind === 'documentation' && found.verdict === 'no_test' ? needless : `${needless}; ${lack}`,
  );
}

function judgeWeakened({ proof: found, isByAgent }: RowEvidence, style: Style): Verdict {
  if (!found) return verdict('pending', 'Unknown');
  const { weakened, weakened_reason: reason, consents = [] } = found;
  if (weakened.length === 0) return verdict('success', 'None found');
  const clause = (text: string): string => style.text(text.replace(/\.\s*$/, ''));
  const list = `${style.strong(`${countOf(weakened)}:`)} ${someOf(weakened, clause, '; ')}`;
  if (!isByAgent) return verdict('failure', list);
  return verdict(
    lacksConsent(found) ? 'failure' : 'success',
    list,
    reason === undefined
      ? 'The agent gives no reason'
      : `${style.strong("The agent's reason:")} ${clause(reason)}`,
    ...consents.map(
      ({ by, paths }) => `${style.strong('Allowed')} by ${style.name(by)}: ${names(paths, style)}`,
    ),
  );
}
