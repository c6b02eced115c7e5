/** What checks, proof and review say about the head. Each verdict is a row of the table and a commit status, so the two cannot disagree. */
import { type proof } from '@whoosh/contracts';
import {
  causeOf,
  CHECK_CAUSES,
  isBlocking,
  lacksCheck,
  PROOF_CAUSES,
} from '@whoosh/contracts/check-verdicts';
import { type CommitStatus } from '@whoosh/forge';
import { RUNNER_ADVICE } from '../../repositories/domain/warnings.ts';
import { checkGroups } from './checks-text.ts';
import { ciWaitLines } from './ci-wait-text.ts';
import { type Evidence } from './evidence.ts';
import { countOf, names, shortCommit, someOf, type Style, PLAIN } from './inline-text.ts';
import { type CiState } from './pull-request-state.ts';

/** `pending`: nothing is known about this commit. `failure`: something is known, and it is no pass. */
export interface Verdict {
  readonly state: CommitStatus['state'];
  /** Without a full stop at their ends. */
  readonly lines: readonly string[];
}

const verdict = (state: Verdict['state'], ...lines: string[]): Verdict => ({ state, lines });

export function worstOf(...all: readonly Verdict[]): Verdict {
  const has = (state: Verdict['state']): boolean => all.some((each) => each.state === state);
  const state = has('failure') ? 'failure' : has('pending') ? 'pending' : 'success';
  return { state, lines: all.flatMap(({ lines }) => lines) };
}

/** The checks of the agent host, and CI. */
export function checksVerdict(
  { checks, hasChecks, ci }: Pick<Evidence, 'checks' | 'hasChecks' | 'ci'>,
  style: Style,
): Verdict {
  const inGitea = ci === undefined ? verdict('pending') : ciVerdict(ci, style);
  if (checks === undefined) return worstOf(verdict('pending', 'No results for this commit yet'), inGitea);
  if (checks.length > 0) {
    const state = checks.some(isBlocking)
      ? 'failure'
      : checks.some(lacksCheck) && !hasPassedCi(ci)
        ? 'pending'
        : 'success';
    const gap = checks.filter(lacksCheck).map(causeOf)[0];
    const advice =
      gap &&
      (hasPassedCi(ci)
        ? 'CI stands in where WHOOSH has no check'
        : style.text(CHECK_CAUSES[gap].nextStep.slice(0, -1)));
    return worstOf(verdict(state, ...checkGroups(checks, style), ...(advice ? [advice] : [])), inGitea);
  }
  const label = style.strong('Not checked:');
  if (hasChecks)
    return worstOf(
      verdict('failure', `${label} the agent has submitted no results for this commit`),
      inGitea,
    );
  if (ci !== undefined && ci.state !== 'none')
    return worstOf(
      inGitea,
      verdict(
        hasPassedCi(ci) ? 'success' : 'pending',
        'WHOOSH knows no checks of its own for this repository',
      ),
    );
  const advice = `Name them in a file ${style.name('.whoosh.yaml')}, for example ${style.name('checks: [npm test]')}`;
  return worstOf(
    verdict('pending', `${label} WHOOSH knows no checks for this repository. ${advice}`),
    inGitea,
  );
}

/** CI can stand in for a missing check only with a job that has passed. A job that fails on the base too can be the one with the tests. */
function hasPassedCi(ci: CiState | undefined): boolean {
  return ci?.state === 'success' && ci.reported.length > 0 && ci.failingOnBase.length === 0;
}

function ciVerdict(ci: CiState, style: Style): Verdict {
  const line = (label: string, items: readonly string[]): string[] =>
    items.length === 0 ? [] : [`${style.strong(label)} ${names(items, style)}`];
  const stalled = [
    ...line('CI has not started:', ci.notStarted),
    ...line('CI has not finished:', ci.unfinished ?? []),
    ...line('CI has not reported:', ci.missing),
  ];
  const known = line('CI fails on the base too:', ci.failingOnBase);
  if (ci.state === 'failure') {
    const failed = ci.failed.map(({ name }) => name);
    return verdict('failure', ...line('Failed in CI:', failed), ...stalled, ...known);
  }
  if (stalled.length > 0)
    return verdict('pending', ...stalled, ...(ci.withoutRunner ? [RUNNER_ADVICE] : []), ...known);
  if (ci.state === 'pending') return verdict('pending', ...ciWaitLines(ci, style), ...known);
  const passed = ci.reported.filter((name) => ![...ci.failingOnBase, ...(ci.skipped ?? [])].includes(name));
  return verdict('success', ...line('Passed in CI:', passed), ...known);
}

type ProofEvidence = Pick<Evidence, 'proof' | 'change' | 'submitted' | 'isRenewing'>;

const NEEDS_NO_PROOF: Partial<Record<proof.Proof['kind'], string>> = {
  documentation: 'only documentation changes',
  tests: 'only tests change',
  refactoring: 'a refactoring',
};

export function proofVerdict(evidence: ProofEvidence, style: Style): Verdict {
  const { proof: found } = evidence;
  if (found === undefined && evidence.isRenewing === true)
    return verdict('pending', 'The base or its environment has changed, and there is no new result yet');
  if (found === undefined)
    return verdict('pending', `${style.strong('Unknown:')} the agent's host has not looked for proof`);
  const note = found.note === undefined ? [] : [style.text(found.note.replace(/\.\s*$/, ''))];
  const { state, lines } = judgeProof(found, style);
  return forHead(verdict(state, ...lines, ...note), evidence, style);
}

/** What the commit status says about the commit of this proof. */
export function isProofPassed(found: proof.Proof): boolean {
  return judgeProof(found, PLAIN).state === 'success' && found.weakened.length === 0;
}

function judgeProof(found: proof.Proof, style: Style): Verdict {
  const { tests, kind, is_kind_claimed: isClaimed } = found;
  if (found.verdict === 'proven') {
    const label = tests.length > 1 ? 'Fail before and pass now:' : 'Fails before and passes now:';
    return verdict('success', `${style.strong(label)} ${names(tests, style) || 'a new or changed test'}`);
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

export function weakenedVerdict(evidence: ProofEvidence, style: Style): Verdict {
  const weakened = evidence.proof?.weakened;
  if (weakened === undefined) return verdict('pending', 'Unknown');
  if (weakened.length === 0) return forHead(verdict('success', 'None found'), evidence, style);
  const list = someOf(weakened, (line) => style.text(line.replace(/\.\s*$/, '')), '; ');
  const given = evidence.proof?.weakened_reason?.replace(/\.\s*$/, '');
  const reason =
    given === undefined
      ? 'The agent gives no reason'
      : `${style.strong("The agent's reason:")} ${style.text(given)}`;
  return forHead(
    verdict('failure', `${style.strong(`${countOf(weakened)}:`)} ${list}`, reason),
    evidence,
    style,
  );
}

/** What a person must know about a ready pull request before anything else. It can follow the words "ready for review". */
export function caveatOf({ proof: found, checks, ci }: Pick<Evidence, 'proof' | 'checks' | 'ci'>): string {
  const caveats = [
    ...(checks?.some(lacksCheck) && !hasPassedCi(ci) ? ['changed code is not checked'] : []),
    ...(found?.kind === 'fix' && found.verdict !== 'proven' && found.cause !== 'presentation'
      ? [found.finding === 'new_code' ? 'no test shows the bug' : 'the bug fix has no proof']
      : []),
    ...(found?.weakened.length ? ['tests are removed or weakened'] : []),
  ];
  return caveats.length === 0 ? '' : `, but ${caveats.join(', and ')}`;
}

/** A pass of the agent's commit says nothing about what was pushed on top of it. */
function forHead(about: Verdict, { change, submitted }: ProofEvidence, style: Style): Verdict {
  return change === submitted ? about : earlier(about, submitted, style);
}

function earlier({ lines }: Verdict, commit: string, style: Style): Verdict {
  const [first = '', ...rest] = lines;
  return verdict('pending', `${style.strong('Earlier commit')} ${shortCommit(commit)}: ${first}`, ...rest);
}

export function reviewVerdict(evidence: Evidence, style: Style): Verdict {
  const { review, team, submitted } = evidence;
  const last = review && reviewerSaid(review, style);
  if (review && last && evidence.equivalent.includes(review.commit)) return last;
  const before = review && last ? [earlier(last, review.commit, style)] : [];
  const none = style.strong('No review:');
  if (!team.hasReviewer) {
    const why = team.noReviewReason ?? 'the team of this task has no reviewer';
    return verdict('success', `${none} ${style.text(why)}`);
  }
  if (!team.isIdle) return worstOf(verdict('pending', 'Waiting for the reviewer'), ...before);
  if (review?.commit === submitted) return worstOf(...before);
  const why =
    team.noReviewReason ??
    (team.isReviewRound ? 'the reviewer could not finish' : 'no reviewer has judged this commit');
  return worstOf(verdict('failure', `${none} ${style.text(why)}`), ...before);
}

function reviewerSaid(
  { isApproved, agent, findings }: NonNullable<Evidence['review']>,
  style: Style,
): Verdict {
  const blocking = findings.filter((finding) => finding.blocking).length;
  const counts = [
    [blocking, 'blocking finding'],
    [findings.length - blocking, 'remark'],
  ] as const;
  const found = counts.flatMap(([count, noun]) =>
    count === 0 ? [] : [`, ${count} ${noun}${count > 1 ? 's' : ''}`],
  );
  const label = style.strong(isApproved ? 'No blocking defect found' : 'Changes needed');
  return verdict(isApproved ? 'success' : 'failure', `${label} (${style.name(agent)}${found.join('')})`);
}
