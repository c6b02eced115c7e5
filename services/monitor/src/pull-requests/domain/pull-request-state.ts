import { type tasks } from '@whoosh/contracts';
import { type CiVerdict } from '@whoosh/contracts/check-verdicts';
import { type Check, type CheckList, type Checks, type PullRequest } from '@whoosh/forge';

/** What CI says about the head of a pull request. The statuses of WHOOSH itself are no part of it. */
export interface CiState extends Checks {
  /** Required checks that have not reported within the limit. `state` stays `pending`. */
  readonly missing: readonly string[];
  /** Checks that fail on the base in the same way. They are not in `failed`, and do not decide `state`. */
  readonly failingOnBase: readonly string[];
  /** Checks that no runner has started within the limit. `state` stays `pending`. */
  readonly notStarted: readonly string[];
  /** These checks have reported without testing anything. Missing without any. */
  readonly skipped?: readonly string[];
  /** The pending checks of the forge's own CI on which no runner works. Missing without any. */
  readonly withoutRunner?: readonly string[];
  /** `state` is `pending`, although no check is known to run. */
  readonly isIdle?: boolean;
  /** Checks that were cancelled, or have not ended within the limit. `state` stays `pending`. */
  readonly unfinished?: readonly string[];
  /** The failed checks, once the others have ended or have had their time. */
  readonly toRepair?: readonly Check[];
  /** Another system has reported on the base, but nothing has on the head. It may be slow, or run only there. */
  readonly mayStillReport?: boolean;
  /** About the checks that WHOOSH could not run, by their names. */
  readonly verdicts?: Readonly<Record<string, CiVerdict>>;
  /** When to read CI again, if its state can still change. */
  readonly recheckMs?: number;
  /** What was read, when no check is pending or has failed. Then only another list can change the state. */
  readonly ended?: { readonly list: CheckList; readonly ageMs: number };
}

/** A pull request with the checks of its newest commit. */
export interface PullState {
  readonly pull: PullRequest;
  readonly checks: Checks;
  /** It counts as a draft, although its title has no mark. */
  readonly isUnmarkedDraft?: boolean;
  /** Why it needs a person. */
  readonly draftReason?:
    | { readonly reason: string; readonly causes: readonly tasks.DraftCause[] }
    | undefined;
}

/** The pull request as tasks and events show it. */
export function pullRequestView({
  pull,
  checks,
  isUnmarkedDraft,
  draftReason,
}: PullState): tasks.PullRequestView {
  const open = pull.isDraft || isUnmarkedDraft === true ? 'draft' : 'open';
  const state = pull.isMerged ? 'merged' : pull.state === 'closed' ? 'closed' : open;
  const reason = state === 'draft' &&
    draftReason !== undefined && { draft_reason: draftReason.reason, draft_causes: [...draftReason.causes] };
  return { number: pull.number, url: pull.url, state, checks: checks.state, ...reason };
}

/** Empty before the merge, and when the account is deleted. */
export function mergerOf(pull: PullRequest | undefined): { readonly mergedBy?: string } {
  return pull?.mergedBy ? { mergedBy: pull.mergedBy.login } : {};
}
