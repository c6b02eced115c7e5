import { type work } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import {
  type DatedComment,
  type DatedFile,
  earlierComments,
  issueContext,
  type IssueContext,
} from './domain/issue-context.ts';
import { type GiteaClient } from '../gitea/client.ts';
import { type CommentDocument } from '../gitea/documents.ts';
import { type WriteAccess } from '../intake/triggers/write-access.ts';

export interface IssueContextDeps {
  readonly gitea: GiteaClient;
  readonly access: WriteAccess;
}

interface AttemptIssue {
  readonly giteaId: number;
  readonly number: number;
  /** Of the issue, when the attempt began. */
  readonly files: readonly work.Attachment[];
  /** Of the attempt. Later comments do not belong to its instructions. */
  readonly beganAt: Instant;
}

export async function readIssueContext(
  { gitea, access }: IssueContextDeps,
  { giteaId, number, files, beganAt }: AttemptIssue,
): Promise<IssueContext> {
  const comments = earlierComments((await gitea.comments(giteaId, number)).map(toComment), beganAt);
  const writers = new Set<string>();
  for (const author of new Set(comments.map((comment) => comment.author))) {
    if (author !== null && (await access.refusalOf(giteaId, author)) === undefined) writers.add(author);
  }
  return issueContext(files, comments, writers, beganAt);
}

function toComment({ user, body, created_at: createdAt, assets }: CommentDocument): DatedComment {
  return { author: user?.login ?? null, body, at: Date.parse(createdAt), files: toFiles(assets) };
}

function toFiles(assets: CommentDocument['assets']): DatedFile[] {
  return (assets ?? []).map(({ uuid: id, name, size: bytes, created_at: createdAt }) => ({
    id,
    name,
    bytes,
    at: Date.parse(createdAt),
  }));
}
