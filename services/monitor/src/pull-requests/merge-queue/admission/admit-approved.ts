/** The rule of `merge: approved`: a maintainer has approved the head. */
import { RULES_FILE } from '@whoosh/agent-profiles';
import { type Review } from '@whoosh/forge';
import { readRulesFile } from '@whoosh/repository-rules';
import { workRules } from '@whoosh/contracts/work-kinds';
import { hasMarker } from '../../../base/domain/marker.ts';
import { type Shared } from '../../../tasks/shared.ts';
import { approvalId, judgeApprovals, type Vote } from './domain/approvals.ts';
import { type AdmissionRule } from './rule.ts';

export type ApprovalDeps = Pick<Shared, 'forge' | 'reviewer' | 'access' | 'comments'>;

export function admitApproved(deps: ApprovalDeps): AdmissionRule {
  return async (candidate) => {
    const { context, pull, reviews, commits, spent, isQueued } = candidate;
    const { branches, merging } = context.remote;
    const isNew = (review: Review): boolean =>
      review.verdict === 'approved' &&
      !review.isDismissed &&
      !hasMarker(review.body) &&
      !spent.includes(approvalId(review));
    if (!isQueued && !reviews.some(isNew)) return { refusal: 'nobody has approved it' };
    const rules = readRulesFile(await branches.findFile(RULES_FILE, pull.baseBranch));
    if (typeof rules === 'string') return { refusal: `\`${RULES_FILE}\` on its base branch is invalid` };
    if (rules.merge !== 'approved') return { refusal: 'its base branch does not have `merge: approved`' };
    if (workRules(context.task).writesEnvironment) {
      const body =
        '**Not merged**: this pull request decides what runs for every later change, so a person must merge it.';
      await deps.comments.ensure(context.due, { topic: 'approval_of_setup', body, pullRequest: pull.number });
      return { refusal: 'only a person merges a setup' };
    }

    const { admission, ignored } = judgeApprovals({
      votes: await readVotes(deps, context.due.giteaId, reviews),
      commits,
      spent,
      baseChangedAt: await merging.findBaseChange(pull.number),
      required: (await branches.getRequirements(pull.baseBranch)).approvals,
    });
    // One comment per user, because every reader can approve any number of times.
    for (const [login, sentence] of new Map(ignored.map((each) => [each.login, each.sentence]))) {
      const comment = { topic: `approval_${login}`, body: sentence, pullRequest: pull.number } as const;
      await deps.comments.ensure(context.due, comment);
    }
    return admission;
  };
}

export async function readVotes(
  { forge, reviewer, access }: ApprovalDeps,
  giteaId: number,
  reviews: readonly Review[],
): Promise<Vote[]> {
  const own = [await forge.getOwnUser(), await reviewer?.getOwnUser()];
  const votes: Vote[] = [];
  for (const { author, ...review } of reviews) {
    if (author === null || review.verdict === 'commented') continue;
    const isOwn = own.some((user) => user?.id === author.id);
    // The review of an agent neither counts nor needs an answer.
    if (isOwn && hasMarker(review.body)) continue;
    const refusal = isOwn ? 'own_user' : await access.refusalOf(giteaId, author.login);
    votes.push({ ...review, login: author.login, refusal });
  }
  return votes;
}
