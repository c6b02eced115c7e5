/** Which approvals admit a pull request to the merge queue. */
import { type Review } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { code } from '../../../../base/domain/markdown.ts';
import { type RefusalReason } from '../../../../repositories/access/domain/refusal.ts';
import { type Admission, type Refusal } from '../../domain/entry.ts';

/** An approval or a request for changes, with what is known about its author. */
export interface Vote extends Pick<
  Review,
  'id' | 'verdict' | 'commit' | 'isDismissed' | 'isStale' | 'isOfficial' | 'submittedAt'
> {
  readonly login: string;
  /** Undefined for a maintainer. */
  readonly refusal: RefusalReason | undefined;
}

export interface ApprovalFacts {
  readonly votes: readonly Vote[];
  /** The head, and before it the commits that it only merges the base into or rebases. */
  readonly commits: readonly string[];
  readonly spent: readonly string[];
  /** When the base branch was last changed, by the forge's clock. */
  readonly baseChangedAt: Instant | undefined;
  /** The number of approvals that the branch protection requires. */
  readonly required: number;
}

export interface JudgedApprovals {
  readonly admission: Admission | Refusal;
  /** The approvals that do not count, each with a sentence for its author. */
  readonly ignored: readonly { readonly login: string; readonly sentence: string }[];
}

const AUTHORS: Partial<Record<RefusalReason, string>> = {
  bot: 'its author is a bot',
  own_user: 'its author is a user of WHOOSH',
  no_write_access: 'its author has no write access',
};

export function approvalId({ id }: Pick<Vote, 'id'>): string {
  return `review:${id}`;
}

/** One new approval admits a pull request. It keeps its place while objections stand or approvals are missing. */
export function judgeApprovals(facts: ApprovalFacts): JudgedApprovals {
  const { votes, commits, spent, required } = facts;
  const approvals = votes.filter(({ verdict }) => verdict === 'approved').toSorted(byTime);
  const isNew = (vote: Vote): boolean => !spent.includes(approvalId(vote));
  const standing = approvals
    .filter(({ isDismissed }) => !isDismissed)
    .map((vote) => ({ vote, flaw: findFlaw(vote, facts) }));
  const ignored = standing
    .filter(({ vote, flaw }) => flaw !== undefined && isNew(vote))
    .map(({ vote: { login }, flaw }) => ({
      login,
      sentence: `The approval by ${code(login)} does not count for the merge queue, because ${flaw}.`,
    }));
  const valid = standing.filter(({ flaw }) => flaw === undefined).map(({ vote }) => vote);
  const first = valid.find(isNew);
  if (first !== undefined) {
    const hold = findObjection(votes) ?? findMissingApprovals(valid, required);
    const admission = {
      ids: valid.filter(isNew).map(approvalId),
      by: first.login,
      at: first.submittedAt,
      number: first.id,
    };
    return { admission: { ...admission, ...(hold !== undefined && { hold }) }, ignored };
  }
  const isOutdated =
    commits.length > 1 && approvals.some((vote) => isNew(vote) && vote.isDismissed && vote.isStale);
  const refusal = isOutdated
    ? 'the branch protection has dismissed its approval after the base was merged in'
    : (findObjection(votes) ?? 'its approval was withdrawn, or no longer counts');
  return { admission: { refusal }, ignored };
}

/** The last verdict of each maintainer counts, whatever its commit is. In doubt about the rights of its author, a request stands. */
export function findObjection(votes: readonly Vote[]): string | undefined {
  const last = new Map(votes.toSorted(byTime).map((vote) => [vote.login, vote]));
  const login = last
    .values()
    .find(
      ({ verdict, isDismissed, refusal = 'unknown_access' }) =>
        verdict === 'changes_requested' && !isDismissed && refusal === 'unknown_access',
    )?.login;
  return (
    login &&
    `${code(login)} requests changes. The request ends when ${code(login)} approves, or an administrator dismisses it`
  );
}

/** @param approvals those that count for the queue */
export function findMissingApprovals(approvals: readonly Vote[], required: number): string | undefined {
  const counted = new Set(approvals.filter(({ isOfficial }) => isOfficial).map(({ login }) => login));
  if (counted.size >= required) return undefined;
  const other = approvals.find(({ login }) => !counted.has(login));
  const note = other
    ? `. That of ${code(other.login)} is not official: the rule names other users, or the review was requested again`
    : '';
  return `it has ${counted.size} of the ${required} approvals that the branch protection requires${note}`;
}

function findFlaw(vote: Vote, { commits, baseChangedAt }: ApprovalFacts): string | undefined {
  if (vote.refusal !== undefined)
    return AUTHORS[vote.refusal] ?? 'Gitea does not tell WHOOSH whether its author has write access';
  // Gitea calls an approval stale after a merge of the base that has changed one of the same files.
  const isCarriedOver = commits.length > 1;
  if (!commits.includes(vote.commit) || (vote.isStale && !isCarriedOver))
    return 'it is about an earlier commit';

  // The times have whole seconds, so within one second the approval may be the older one.
  if (vote.submittedAt <= (baseChangedAt ?? -Infinity)) return 'the base branch was changed since';

  return undefined;
}

/** A review gets its id when its author begins it, so the time comes first. */
function byTime(a: Vote, b: Vote): number {
  return a.submittedAt - b.submittedAt || a.id - b.id;
}
