import type { proof } from '@whoosh/contracts';
import { PROOF_CAUSES } from '@whoosh/contracts/check-verdicts';
import { names, type Style } from './style.ts';
import { type Verdict, verdict } from './verdict.ts';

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
