/** Writes issues and pull requests as rows. The API would give them new ids and times, and would send webhooks about them. */
import { type ImportContext } from './import-context.ts';
import { type OldState } from './old-state.ts';

/** Values of `pull_request.status`. */
const CHECKING = 1;
const MERGEABLE = 2;

type OldIssue = OldState['issues'][number];

const countClosed = (issues: readonly OldIssue[]): number =>
  issues.filter(({ state }) => state === 'closed').length;
const counts = (issues: readonly OldIssue[]) => ({
  num_issues: issues.length,
  num_closed_issues: countClosed(issues),
});

export function insertIssues(context: ImportContext): void {
  const { old } = context;
  const { database } = context.target;
  insertLabelsAndMilestones(context);
  for (const issue of old.issues) insertIssue(context, issue);
  for (const { issueId, userId, content, createdS } of old.reactions)
    database.insert('reaction', {
      issue_id: issueId,
      comment_id: 0,
      user_id: context.userId(userId),
      type: content,
      created_unix: createdS,
    });
  for (const repository of old.repositories) {
    const own = ({ repositoryId }: { readonly repositoryId: number }): boolean =>
      repositoryId === repository.id;
    const issues = old.issues.filter((issue) => own(issue) && !issue.pull);
    const pulls = old.issues.filter((issue) => own(issue) && issue.pull);
    const milestones = old.milestones.filter(own);
    const isFork = old.repositories.some(({ id }) => id === repository.forkOfId);
    database.update('repository', repository.id, {
      ...counts(issues),
      num_pulls: pulls.length,
      num_closed_pulls: countClosed(pulls),
      num_milestones: milestones.length,
      num_closed_milestones: milestones.filter(({ state }) => state === 'closed').length,
      num_forks: old.repositories.filter(({ forkOfId }) => forkOfId === repository.id).length,
      is_fork: isFork,
      fork_id: isFork ? repository.forkOfId : 0,
      is_archived: repository.isArchived,
      archived_unix: repository.archivedS,
      created_unix: repository.createdS,
      updated_unix: repository.updatedS,
    });
    database.insert('issue_index', { group_id: repository.id, max_index: repository.lastNumber });
  }
}

function insertLabelsAndMilestones(context: ImportContext): void {
  const { old } = context;
  const { database } = context.target;
  for (const label of old.labels)
    database.insert('label', {
      ...counts(old.issues.filter(({ labelIds }) => labelIds.includes(label.id))),
      id: label.id,
      repo_id: label.repositoryId,
      org_id: label.organizationId === 0 ? 0 : context.userId(label.organizationId),
      name: label.name,
      color: `#${label.color}`,
      description: label.description,
      exclusive: label.exclusive,
      archived_unix: label.isArchived ? Math.floor(Date.now() / 1_000) : 0,
    });
  for (const milestone of old.milestones) {
    const issues = old.issues.filter(({ milestoneId }) => milestoneId === milestone.id);
    database.insert('milestone', {
      ...counts(issues),
      completeness: Math.floor((100 * countClosed(issues)) / Math.max(1, issues.length)),
      id: milestone.id,
      repo_id: milestone.repositoryId,
      name: milestone.title,
      content: milestone.description,
      is_closed: milestone.state === 'closed',
      created_unix: milestone.createdS,
      updated_unix: milestone.updatedS,
      deadline_unix: milestone.dueS ?? 0,
      closed_date_unix: milestone.closedS ?? 0,
    });
  }
}

function insertIssue(context: ImportContext, issue: OldIssue): void {
  const { database } = context.target;
  const { id, pull } = issue;
  database.insert('issue', {
    id,
    repo_id: issue.repositoryId,
    index: issue.number,
    poster_id: context.userId(issue.posterId),
    name: issue.title,
    content: issue.body,
    ref: issue.ref,
    milestone_id: issue.milestoneId ?? 0,
    is_closed: issue.state === 'closed',
    is_pull: Boolean(pull),
    is_locked: issue.isLocked,
    num_comments: issue.comments,
    deadline_unix: issue.dueS ?? 0,
    created_unix: issue.createdS,
    updated_unix: issue.updatedS,
    closed_unix: issue.closedS ?? 0,
  });
  for (const labelId of issue.labelIds) database.insert('issue_label', { issue_id: id, label_id: labelId });
  for (const userId of issue.assigneeIds)
    database.insert('issue_assignees', { issue_id: id, assignee_id: context.userId(userId) });
  if (!pull) return;
  // A push to `refs/for` opens a pull request with a topic and without a branch. Gitea calls this the AGit flow.
  const isAgit = pull.topic !== '';
  database.insert('pull_request', {
    id: pull.id,
    type: 0,
    status: pull.merged ? MERGEABLE : CHECKING,
    issue_id: id,
    index: issue.number,
    base_repo_id: issue.repositoryId,
    base_branch: pull.baseBranch,
    head_repo_id: pull.headRepositoryId,
    head_branch: isAgit ? `${context.login(issue.posterId).toLowerCase()}/${pull.topic}` : pull.headBranch,
    flow: isAgit,
    merge_base: pull.mergeBase,
    has_merged: pull.merged !== null,
    merged_commit_id: pull.merged?.sha ?? '',
    merger_id: pull.merged ? context.userId(pull.merged.userId) : 0,
    merged_unix: pull.merged?.atS ?? 0,
  });
}
