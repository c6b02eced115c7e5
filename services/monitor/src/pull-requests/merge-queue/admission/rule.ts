import { type work, type project } from '@whoosh/contracts';
import { type PullRequest, type Review } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { type AttemptContext } from '../../../tasks/attempt-context.ts';
import { type AttemptKey } from '../../../tasks/domain/work.ts';
import { type Evidence } from '../../domain/evidence.ts';
import { type Admission, type Refusal } from '../domain/entry.ts';

export interface Candidate {
  readonly context: AttemptContext;
  readonly pull: PullRequest;
  /** As the reconciliation has read them. Before an update or a merge, they are read again. */
  readonly reviews: readonly Review[];
  /** The commits that an admission may be about: the head, and those that it only merges the base into or rebases. */
  readonly commits: readonly string[];
  /** The ids of admissions that no longer count. */
  readonly spent: readonly string[];
  /** Why the queue has removed it last. */
  readonly removal: string | null;
  readonly isQueued: boolean;
  /** By WHOOSH's own judgement, and no person has marked it as a draft. */
  readonly isReady: boolean;
  readonly evidence: Pick<Evidence, 'change' | 'equivalent' | 'submitted' | 'proof'>;
  /** When the monitor first saw the head, if no agent has submitted it. */
  readonly laterHeadAt: Instant | undefined;
  readonly readFeedback: () => Promise<readonly work.Feedback[]>;
}

/** Decides which pull requests may be merged. The queue asks again at each step, also before each action. */
export type AdmissionRule = (candidate: Candidate) => Promise<Admission | Refusal>;

/**
 * Returns undefined when nobody has asked WHOOSH to merge this pull request.
 *
 * @param given an earlier admission by this rule. It is returned without a request to the forge, unless the database contradicts it
 */
export type StepRule = (candidate: Candidate, given?: Admission) => Promise<Admission | Refusal | undefined>;

/** What a project hands down to the queue of its branch. */
export interface StepAdmission {
  readonly admit: StepRule;
  /** Tells the project why WHOOSH does not merge the ready pull request of a step, or null. */
  readonly noteRefusal: (key: AttemptKey, step: project.StepLink, refusal: string | null) => Promise<void>;
}
