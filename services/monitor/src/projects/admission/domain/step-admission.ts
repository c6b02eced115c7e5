/** When WHOOSH itself admits the ready pull request of a step to the queue of its project branch. */
import { type Activity, type PullRequest } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { code } from '../../../base/domain/markdown.ts';
import {
  findMissingApprovals,
  findObjection,
  type Vote,
} from '../../../pull-requests/merge-queue/admission/domain/approvals.ts';
import {
  type Admission,
  OWN_ADMISSION,
  type Refusal,
} from '../../../pull-requests/merge-queue/domain/entry.ts';
import { LABEL } from '../../branch/domain/branch-text.ts';
import { type ProjectBranch, type ProjectLabel } from '../../branch/domain/project-branch.ts';

export const NO_LABEL = `its brief no longer has the label ${LABEL} from a user with write access`;
export const WEAKENS_TESTS =
  'it removes or weakens tests. If that is right, allow it as the pull request says, or merge it yourself';

/** Gitea writes a push into the timeline in the background, and can lose that entry. */
const PUSH_ENTRY_MS_MAX = 20_000;

export interface Push extends Pick<Extract<Activity, { type: 'pushed' }>, 'head'> {
  readonly login: string | null;
  /** It comes from WHOOSH, or from a user with write access. */
  readonly isTrusted: boolean;
}

/** All of it is read from the forge for the admission, and again for the merge. */
export interface StepFacts {
  readonly pull: Pick<PullRequest, 'number' | 'baseBranch' | 'baseCommit' | 'headCommit'>;
  readonly branch: ProjectBranch;
  readonly label: ProjectLabel;
  readonly isBriefOpen: boolean;
  /** Whether the branch with this name is still the one that WHOOSH has created. */
  readonly isSameBranch: boolean;
  readonly votes: readonly Vote[];
  /** The number of approvals that a protection of the project branch requires. */
  readonly required: number;
  readonly weakensTests: boolean;
  readonly pushes: readonly Push[];
  /** The commit that no agent has submitted, and the merges of the base into it: one push can bring several. Empty without such a commit. */
  readonly foreignCommits: readonly string[];
  /** When the monitor first saw the head, if no agent has submitted it. */
  readonly laterHeadAt: Instant | undefined;
  /** The number of the newest feedback. */
  readonly feedback: number;
  readonly spent: readonly string[];
  /** Why the queue has removed it last. */
  readonly removal: string | null;
  readonly now: Instant;
}

export function judgeStep(facts: StepFacts): Admission | Refusal {
  const { pull, branch, label, votes, pushes, foreignCommits } = facts;
  if (label.state !== 'granted') return { refusal: NO_LABEL };
  if (!facts.isBriefOpen) return { refusal: 'its brief is closed or stopped' };
  if (pull.baseBranch !== branch.name)
    return { refusal: `its base is not the project branch ${code(branch.name)}` };
  if (!facts.isSameBranch)
    return { refusal: `branches were renamed or reset, so ${code(branch.name)} may be another branch now` };
  const approvals = votes.filter(
    ({ verdict, isDismissed, refusal }) => verdict === 'approved' && !isDismissed && refusal === undefined,
  );
  const hold = findObjection(votes) ?? findMissingApprovals(approvals, facts.required);
  if (hold !== undefined) return { refusal: hold };
  if (facts.weakensTests) return { refusal: WEAKENS_TESTS };
  const outsider = pushes.find(({ isTrusted }) => !isTrusted);
  if (outsider !== undefined)
    return {
      refusal: `${outsider.login === null ? 'an unknown user' : code(outsider.login)} has pushed to it, and is no person with write access`,
    };
  if (
    foreignCommits.length > 0 &&
    !foreignCommits.some((commit) => pushes.some(({ head }) => head === commit))
  )
    return {
      refusal: 'Gitea does not tell who has pushed its newest commit',
      isPassing: facts.now - (facts.laterHeadAt ?? 0) < PUSH_ENTRY_MS_MAX,
    };
  // A removal uses the id up, so the queue tries again only after one of these has changed.
  const id = [OWN_ADMISSION, pull.headCommit, pull.baseCommit, facts.feedback, label.entry].join(':');
  if (facts.spent.includes(id)) return { refusal: facts.removal ?? 'the merge queue has removed it' };
  return { ids: [id], by: label.by, at: facts.now, number: pull.number };
}
