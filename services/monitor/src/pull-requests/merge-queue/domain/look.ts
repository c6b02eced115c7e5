import { type PullRequest } from '@whoosh/forge';
import { type Evidence } from '../../domain/evidence.ts';
import { type LaterHead } from '../../domain/later-head.ts';
import { type CiState } from '../../domain/pull-request-state.ts';
import { type Readiness } from '../../domain/readiness.ts';
import { type Admission, type Refusal } from './entry.ts';
import { type Facts } from './step-entry.ts';

/** What the reconciliation has found out about an open pull request. */
export interface Judged {
  readonly pull: PullRequest;
  readonly checks: CiState;
  readonly later: LaterHead | undefined;
  readonly readiness: Readiness;
  readonly evidence: Pick<Evidence, 'head' | 'checks' | 'change' | 'equivalent' | 'submitted' | 'proof'>;
  readonly isUnmarkedDraft?: boolean;
  /** The number of the newest feedback at the judgement. */
  readonly feedback: number;
  /** Whether WHOOSH itself admits this step to its project branch. */
  readonly own?: Admission | Refusal | undefined;
}

export type Look = Pick<Facts, 'notReady' | 'isPaused' | 'checks' | 'mergedInto' | 'ci' | 'judgedFeedback'> &
  Pick<Judged, 'pull'>;

export function lookOf(judged: Judged): Look {
  const { pull, checks: ci, later, readiness, evidence, feedback, isUnmarkedDraft = false } = judged;
  const draft = pull.isDraft ? 'it is marked as a draft. Remove the prefix of its title' : undefined;
  const isInRound =
    readiness.state === 'blocked'
      ? readiness.causes.includes('round')
      : readiness.state === 'waiting' && readiness.on === 'agents';
  return {
    pull,
    ci,
    notReady: readiness.state === 'ready' ? draft : readiness.reason,
    isPaused: isInRound || isUnmarkedDraft || (pull.isDraft && readiness.state !== 'blocked'),
    // A round can submit a later head before its run has shown what it merges.
    checks: later !== undefined && later.checks === undefined ? undefined : evidence.checks,
    mergedInto: later?.mergedInto ?? [],
    judgedFeedback: feedback,
  };
}
