/** Which approvals admit a pull request to the merge queue. */
import { type Review } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { code } from '../../../../base/domain/markdown.ts';
import { type RefusalReason } from '../../../../repositories/access/domain/refusal.ts';
import { type Admission, type Refusal } from '../../domain/entry.ts';

/** An approval or a request for changes, with what is known about its author. */
export interface Vote extends Pick<
  Review,
  'id' | 'verdict' | 'commit' | 'isDismissed' | 'isStale' | 'submittedAt'
> {
  readonly login: string;
  /** Undefined for a maintainer. */
  readonly refusal: RefusalReason | undefined;
}

export interface ApprovalFacts {
  readonly votes: readonly Vote[];
  /** The head, and before it the commits that the queue has merged the base into. */
  readonly commits: readonly string[];
  readonly spent: readonly string[];
  /** When the base branch was last changed, and when a person last sent feedback. Both by the forge's clock. */
  readonly baseChangedAt: Instant | undefined;
  readonly feedbackAt: Instant | undefined;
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

export function judgeApprovals(facts: ApprovalFacts): JudgedApprovals {
  const { votes, commits, spent } = facts;
  const approvals = votes
    .filter((vote) => vote.verdict === 'approved' && !spent.includes(approvalId(vote)))
    .toSorted(byTime);
  const standing = approvals
    .filter(({ isDismissed }) => !isDismissed)
    .map((vote) => ({ vote, flaw: findFlaw(vote, facts) }));
  const ignored = standing.flatMap(({ vote: { login }, flaw }) =>
    flaw === undefined
      ? []
      : [
          {
            login,
            sentence: `The approval by ${code(login)} does not count for the merge queue, because ${flaw}.`,
          },
        ],
  );
  const valid = standing.filter(({ flaw }) => flaw === undefined).map(({ vote }) => vote);
  const [first] = valid;
  if (first !== undefined) {
    const admission = {
      ids: valid.map(approvalId),
      by: first.login,
      at: first.submittedAt,
      number: first.id,
    };
    return { admission, ignored };
  }
  const isOverruled = approvals.some((vote) => vote.refusal === undefined && hasLaterRequest(vote, votes));
  if (isOverruled) return { admission: { refusal: 'a maintainer has requested changes' }, ignored };
  const isOutdated = commits.length > 1 && approvals.some((vote) => vote.isDismissed && vote.isStale);
  const refusal = isOutdated
    ? 'the branch protection has dismissed its approval after the base was merged in'
    : 'its approval was withdrawn, or no longer counts';
  return { admission: { refusal }, ignored };
}

function findFlaw(
  vote: Vote,
  { votes, commits, baseChangedAt, feedbackAt }: ApprovalFacts,
): string | undefined {
  if (vote.refusal !== undefined)
    return AUTHORS[vote.refusal] ?? 'Gitea does not tell WHOOSH whether its author has write access';
  // Gitea calls an approval stale after a merge of the base that has changed one of the same files.
  const isCarriedOver = commits.length > 1;
  if (!commits.includes(vote.commit) || (vote.isStale && !isCarriedOver))
    return 'it is about an earlier commit';
  if (hasLaterRequest(vote, votes)) return 'a maintainer has requested changes since';
  // The times have whole seconds, so within one second the approval may be the older one.
  if (vote.submittedAt <= (baseChangedAt ?? -Infinity)) return 'the base branch was changed since';
  if (vote.submittedAt <= (feedbackAt ?? -Infinity)) return 'the agent has got new feedback with or after it';
  return undefined;
}

function hasLaterRequest(approval: Vote, votes: readonly Vote[]): boolean {
  return votes.some(
    (vote) =>
      vote.verdict === 'changes_requested' &&
      vote.refusal === undefined &&
      !vote.isDismissed &&
      byTime(vote, approval) > 0,
  );
}

/** A review gets its id when its author begins it, so the time comes first. */
function byTime(a: Vote, b: Vote): number {
  return a.submittedAt - b.submittedAt || a.id - b.id;
}
