import { type work } from '@whoosh/contracts';
import { type PullRequest, type Review } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { type Evidence } from '../../pull-requests/domain/evidence.ts';
import { type AttemptContext } from '../../pull-requests/publish-results.ts';
import { type Admission, type Refusal } from '../domain/entry.ts';

export interface Candidate {
  readonly context: AttemptContext;
  readonly pull: PullRequest;
  /** As the reconciliation has read them, so that an idle pull request costs no further request. */
  readonly reviews: readonly Review[];
  /** The commits that an admission may be about: the head, or in the queue the admitted commit and the merges of the base into it. */
  readonly commits: readonly string[];
  /** The ids of admissions that no longer count. */
  readonly spent: readonly string[];
  /** Why the queue has removed it last. */
  readonly removal: string | null;
  readonly isQueued: boolean;
  /** By WHOOSH's own judgement, and no person has marked it as a draft. */
  readonly isReady: boolean;
  readonly evidence: Pick<Evidence, 'change' | 'equivalent' | 'submitted'>;
  /** When the monitor first saw the head, if no agent has submitted it. */
  readonly laterHeadAt: Instant | undefined;
  readonly readFeedback: () => Promise<readonly work.Feedback[]>;
}

/** Decides which pull requests may be merged. The queue asks again at each step, also before the merge. */
export type AdmissionRule = (candidate: Candidate) => Promise<Admission | Refusal>;
