/** The branch that collects the steps of a brief, and the label that asks for it. */
import { type tasks, type work } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { BRANCH_PREFIX_DEFAULT } from '../../../base/domain/branch-name.ts';
import { type OwnText } from '../../../pull-requests/domain/own-text.ts';
import { type RefusalReason } from '../../../repositories/access/domain/refusal.ts';

/** `entry` is the place in the timeline where the label was set. */
export type ProjectLabel =
  | { readonly state: 'granted'; readonly by: string; readonly entry: number }
  | {
      readonly state: 'refused';
      readonly by: string | null;
      readonly entry: number;
      readonly reason: RefusalReason;
    }
  | { readonly state: 'removed' };

export interface ProjectBranch {
  readonly name: string;
  readonly baseBranch: string;
  /** The commit of the base that it starts from. */
  readonly start: string;
  /**
   * `planned`: it is not created yet. `merged`: the base has its commits. `abandoned`: a person has deleted it and removed the label.
   * In the last two states, the base gets the steps again.
   */
  readonly state: 'planned' | 'open' | 'merged' | 'abandoned';
  /** Set while the branch is deleted: the newest entry of the brief's timeline when WHOOSH noticed it. */
  readonly missingSince?: number | undefined;
  /** The run of the checks on a commit that no step has checked. `results` is missing until it has ended. */
  readonly checked?: {
    readonly commit: string;
    readonly runId: string;
    readonly runs: number;
    readonly results?: readonly work.CheckResult[];
  };
  /** Its pull request into the base. */
  readonly result?: ResultPull | undefined;
}

export interface ResultPull {
  readonly view: tasks.PullRequestView;
  /** The digest of what WHOOSH has written last. */
  readonly digest: string;
  /** Tells the title and text of WHOOSH from a person's. An earlier release has not stored it. */
  readonly own?: { readonly title?: OwnText | undefined; readonly body?: OwnText | undefined } | undefined;
  /** The texts of the criteria that it asks a person to judge. */
  readonly toJudge: readonly string[];
  /** By Gitea's clock. Earlier comments start nothing. An earlier release has not stored it, and has read no comments. */
  readonly feedbackSince?: Instant | undefined;
  /** When its head was first seen. The time limits of CI begin then. */
  readonly seen?: { readonly commit: string; readonly at: Instant } | undefined;
  /** The digest of the commit statuses that were written last. */
  readonly statuses?: string | undefined;
  /** The commit for which people were last asked for a review. */
  readonly asked?: string | undefined;
  /** Whether a person has got that request. */
  readonly isAnnounced?: boolean | undefined;
  readonly merge?: { readonly commit: string | null; readonly by: string | null } | undefined;
}

/** No digit in it comes before `-`, `.` or the end, so `isBranchOf` takes it for the branch of no issue. */
export function projectBranchName(issue: number, attempt: number, prefix = BRANCH_PREFIX_DEFAULT): string {
  return `${prefix}brief_${issue}${attempt === 1 ? '' : `_${attempt}`}/project`;
}

/** Where a step goes that was begun for the branch `planned`, before the project branch began or ended. */
export function presentBase(planned: string, branch: ProjectBranch | null): string {
  if (branch === null || branch.state === 'planned') return planned;
  if (branch.state === 'open') return planned === branch.baseBranch ? branch.name : planned;
  return planned === branch.name ? branch.baseBranch : planned;
}
