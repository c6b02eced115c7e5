/**
 * Writes comments, timeline entries, reviews and commit statuses as rows. WHOOSH stores the ids of its comments and of feedback. It also
 * stores the id of the entry that started a task, and would take an entry with a higher id for a request to start again.
 */
import { createHash } from 'node:crypto';
import { type Row } from '../gitea-database.ts';
import { type ImportContext } from './import-context.ts';

/** Gitea's `CommentType`. The entries about due dates are missing, because the old ones do not have the date. */
// prettier-ignore
const COMMENT_TYPES: Readonly<Record<string, number>> = {
  comment: 0, reopen: 1, close: 2, commit_ref: 4, pull_ref: 6, label: 7, milestone: 8, assignees: 9, change_title: 10, delete_branch: 11,
  code: 21, review: 22, lock: 23, unlock: 24, review_request: 27, merge_pull: 28, pull_push: 29, dismiss_review: 32,
  pull_scheduled_merge: 34, pin: 36, unpin: 37,
};
/** Gitea's `ReviewType`. */
const REVIEW_TYPES = { PENDING: 0, APPROVED: 1, COMMENT: 2, REQUEST_CHANGES: 3, REQUEST_REVIEW: 4 };

export function insertTimeline(context: ImportContext): void {
  const { old } = context;
  for (const { id, issueId, posterId, body, createdS, updatedS } of old.comments)
    insertComment(context, 'comment', posterId, createdS, {
      id,
      issue_id: issueId,
      content: body,
      updated_unix: updatedS,
    });
  for (const entry of old.timeline) {
    if (!(entry.type in COMMENT_TYPES)) continue;
    const reference = old.issues.find(({ id }) => id === entry.refIssueId);
    insertComment(context, entry.type, entry.userId, entry.createdS, {
      id: entry.id,
      issue_id: entry.issueId,
      [entry.type === 'delete_branch' ? 'old_ref' : 'content']: entry.body,
      label_id: entry.labelId ?? 0,
      assignee_id: entry.assigneeId ? context.userId(entry.assigneeId) : 0,
      removed_assignee: entry.isRemovedAssignee ?? false,
      old_title: entry.oldTitle ?? '',
      new_title: entry.newTitle ?? '',
      old_milestone_id: entry.oldMilestoneId ?? 0,
      milestone_id: entry.milestoneId ?? 0,
      commit_sha: entry.commitSha ?? '',
      review_id: entry.reviewId ?? 0,
      // Gitea closes the issue at the merge only when it finds this reference.
      ref_repo_id: reference?.repositoryId ?? 0,
      ref_issue_id: reference?.id ?? 0,
      ref_action: entry.refAction === 'closes',
      ref_is_pull: reference !== undefined,
    });
  }
  // Version 1 did not store who set a label, and WHOOSH ignores a label without that. The author of the issue is taken for that user.
  for (const { id, posterId, labelIds, createdS } of old.version === 1 ? old.issues : [])
    for (const labelId of labelIds)
      insertComment(context, 'label', posterId, createdS, { issue_id: id, label_id: labelId, content: '1' });
  insertReviews(context);
  insertStatuses(context);
}

function insertComment(
  context: ImportContext,
  type: string,
  userId: number,
  createdS: number,
  row: Row,
): void {
  context.target.database.insert('comment', {
    type: COMMENT_TYPES[type],
    poster_id: context.userId(userId),
    // Gitea's queries compare these columns with 0, which would not match null.
    review_id: 0,
    ref_comment_id: 0,
    original_author_id: 0,
    invalidated: false,
    created_unix: createdS,
    updated_unix: createdS,
    ...row,
  });
}

function insertReviews(context: ImportContext): void {
  const { reviews, lineComments } = context.old;
  for (const review of reviews) {
    context.target.database.insert('review', {
      id: review.id,
      type: REVIEW_TYPES[review.state],
      issue_id: review.issueId,
      reviewer_id: context.userId(review.reviewerId),
      original_author_id: 0,
      content: review.body,
      commit_id: review.commitSha,
      official: review.isOfficial,
      stale: review.isStale,
      dismissed: review.isDismissed,
      created_unix: review.submittedS,
      updated_unix: review.updatedS,
    });
    for (const { path, ...comment } of lineComments.filter(({ reviewId }) => reviewId === review.id))
      insertComment(context, 'code', comment.posterId, comment.createdS, {
        id: comment.id,
        issue_id: review.issueId,
        review_id: review.id,
        content: comment.body,
        tree_path: path,
        commit_sha: comment.commitSha,
        line: comment.newLine > 0 ? comment.newLine : -comment.oldLine,
        patch:
          comment.diffHunk &&
          `diff --git a/${path} b/${path}\n--- a/${path}\n+++ b/${path}\n${comment.diffHunk}`,
      });
  }
}

function insertStatuses(context: ImportContext): void {
  const { database } = context.target;
  for (const status of context.old.statuses)
    database.insert('commit_status', {
      id: status.id,
      index: status.id,
      repo_id: status.repositoryId,
      sha: status.sha,
      state: status.state,
      context: status.context,
      context_hash: createHash('sha1').update(status.context).digest('hex'),
      description: status.description,
      target_url: status.targetUrl,
      creator_id: context.userId(status.creatorId),
      created_unix: status.createdS,
      updated_unix: status.createdS,
    });
  database.run(
    'insert into commit_status_index (repo_id, sha, max_index) select repo_id, sha, max("index") from commit_status group by 1, 2',
  );
}
