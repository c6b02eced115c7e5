/** A pull request with given rounds, for the tests of its judgement and its text. */
import { type proof, type work } from '@whoosh/contracts';
import { type TeamState } from '../src/tasks/domain/team-state.ts';
import { type StoredResult } from '../src/tasks/work-store.ts';
import { commitStatuses } from '../src/pull-requests/domain/commit-statuses.ts';
import { pullRequestText, tableComment } from '../src/pull-requests/domain/description.ts';
import { collectEvidence } from '../src/pull-requests/domain/evidence.ts';
import { type LaterHead } from '../src/pull-requests/domain/later-head.ts';
import { type CiState } from '../src/pull-requests/domain/pull-request-state.ts';
import { judgeReadiness } from '../src/pull-requests/domain/readiness.ts';

export const [A, B, C] = ['a'.repeat(40), 'b'.repeat(40), 'c'.repeat(40)] as const;
export const PASSED: work.CheckResult = { name: 'test', status: 'passed', exit_code: 0, output: '' };
export const FAILED: work.CheckResult = { name: 'test', status: 'failed', exit_code: 1, output: 'wrong sum' };
export const PROVEN: proof.Proof = {
  verdict: 'proven',
  kind: 'fix',
  is_kind_claimed: true,
  tests: ['adds'],
  weakened: [],
};
export const DONE: StoredResult = {
  id: '',
  taskId: '',
  attempt: 1,
  round: 1,
  at: 0,
  isPublished: true,
  agent: 'claude',
  title: null,
  notices: [],
  recognised: [],
  findings: [],
  answers: [],
  checks: [PASSED],
  hasChecks: true,
  outcome: 'done',
  head: A,
  summary: 'Retries twice.',
  proof: PROVEN,
};
export const NO_CI: CiState = {
  state: 'none',
  failed: [],
  reported: [],
  missing: [],
  failingOnBase: [],
  notStarted: [],
};
export const RED: Partial<CiState> = { state: 'failure', failed: [{ name: 'ci', description: '', url: '' }] };

export type Round = Partial<StoredResult>;
export const other = (outcome: StoredResult['outcome'], head: string | null = null): Round => {
  return { outcome, head, checks: [], proof: undefined };
};
export const [APPROVED, BLOCKING] = [other('approved', A), other('changes_requested', A)];
export const REVIEWED = { hasReviewer: true, isReviewRound: true };

export interface Case {
  readonly rulesWarning?: string | undefined;
  readonly rounds?: readonly Round[];
  readonly team?: Partial<TeamState>;
  readonly ci?: Partial<CiState>;
  readonly head?: string;
  readonly later?: Partial<LaterHead>;
  readonly feedback?: { stored: number; read: number };
  readonly hasConflict?: boolean;
  readonly problems?: readonly string[];
}

/** Unless the case says otherwise, a team of one rests after its last result, and everything has passed. */
export function show({ rounds = [{}], feedback = { stored: 0, read: 0 }, problems = [], ...given }: Case) {
  const results = rounds.map((round, index) => ({ ...DONE, round: index + 1, ...round }));
  const rest = { isIdle: true, isReviewRound: false, hasReviewer: false, feedback: 0, reason: null };
  const team = { ...rest, round: results.length, ...given.team };
  const later = given.later && { commit: C, at: 0, isBaseMerge: false, checks: [PASSED], ...given.later };
  const head = given.head ?? later?.commit ?? results.findLast(({ outcome }) => outcome === 'done')!.head!;
  const evidence = collectEvidence({ head, results, later, team, ci: { ...NO_CI, ...given.ci } });
  const hasConflict = given.hasConflict ?? false;
  const readiness = judgeReadiness({ evidence, results, feedback, hasConflict, problems });
  const issue = { number: 7, title: 'Add retry' };
  const parts = {
    issue,
    results,
    evidence,
    readiness,
    warnings: problems,
    cost: '$1.00',
    rulesWarning: given.rulesWarning,
  };
  const { title, body } = pullRequestText(parts);
  const row = (name: string) => new RegExp(`^\\| ${name} \\| (.*) \\|$`, 'm').exec(body)?.[1];
  const statuses = commitStatuses(evidence, '');
  const status = (name: string) => statuses.find((each) => each.name === `whoosh/${name}`);
  return { evidence, readiness, title, body, row, status, comment: tableComment(parts) };
}
