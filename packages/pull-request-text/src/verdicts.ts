/** What the runs of one commit say. Each verdict is a row of the table and a commit status, so the two cannot disagree. */
import { type proof, type work } from '@whoosh/contracts';
import {
  causeOf,
  CHECK_CAUSES,
  isBlocking,
  lacksCheck,
  PROOF_CAUSES,
} from '@whoosh/contracts/check-verdicts';
import { checkGroups } from './checks-text.ts';
import { countOf, names, someOf, type Style } from './inline-text.ts';

/** `pending`: nothing is known about this commit. `failure`: something is known, and it is no pass. */
export interface Verdict {
  readonly state: 'success' | 'pending' | 'failure';
  /** Without a full stop at their ends. */
  readonly lines: readonly string[];
}

export const verdict = (state: Verdict['state'], ...lines: string[]): Verdict => ({ state, lines });

export function worstOf(...all: readonly Verdict[]): Verdict {
  const has = (state: Verdict['state']): boolean => all.some((each) => each.state === state);
  const state = has('failure') ? 'failure' : has('pending') ? 'pending' : 'success';
  return { state, lines: all.flatMap(({ lines }) => lines) };
}

export function judgeChecks(checks: readonly work.CheckResult[], style: Style, hasPassedCi = false): Verdict {
  if (checks.length === 0) {
    const advice = `Name them in a file ${style.name('.whoosh.yaml')}, for example ${style.name('checks: [npm test]')}`;
    return verdict(
      'pending',
      `${style.strong('Not checked:')} WHOOSH knows no checks for this repository. ${advice}`,
    );
  }
  const gap = checks.filter(lacksCheck).map(causeOf)[0];
  const state = checks.some(isBlocking) ? 'failure' : gap && !hasPassedCi ? 'pending' : 'success';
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

export function judgeProof(found: proof.Proof | undefined, style: Style): Verdict {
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

export function judgeWeakened(found: proof.Proof | undefined, style: Style): Verdict {
  if (found === undefined) return verdict('pending', 'Unknown');
  const { weakened } = found;
  if (weakened.length === 0) return verdict('success', 'None found');
  const list = someOf(weakened, (line) => style.text(line.replace(/\.\s*$/, '')), '; ');
  return verdict('failure', `${style.strong(`${countOf(weakened)}:`)} ${list}`);
}
