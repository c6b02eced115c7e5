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
  readonly evidence: Pick<Evidence, 'head' | 'checks' | 'change' | 'equivalent' | 'submitted'>;
  /** Whether WHOOSH itself admits this step to its project branch. */
  readonly own?: Admission | Refusal | undefined;
}

export type Look = Pick<Facts, 'notReady' | 'checks' | 'mergedInto' | 'ci'> & Pick<Judged, 'pull'>;

export function lookOf({ pull, checks: ci, later, readiness, evidence }: Judged): Look {
  const draft = pull.isDraft ? 'it is marked as a draft' : undefined;
  const notReady = readiness.state === 'ready' ? draft : readiness.reason;
  // An edit of the text has read the pull request again, so it can have a newer head than the judged one.
  const judged = { ...pull, headCommit: evidence.head };
  return { pull: judged, ci, notReady, checks: evidence.checks, mergedInto: later?.mergedInto ?? [] };
}
