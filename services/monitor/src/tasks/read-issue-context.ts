import { type work } from '@whoosh/contracts';
import { type Comment, type Forge } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { type WriteAccess } from '../intake/triggers/write-access.ts';
import {
  type DatedComment,
  earlierComments,
  issueContext,
  type IssueContext,
} from './domain/issue-context.ts';

export interface IssueContextDeps {
  readonly forge: Forge;
  readonly access: WriteAccess;
}

interface AttemptIssue {
  readonly giteaId: number;
  readonly number: number;
  /** Describes the issue as it was when the attempt began. */
  readonly files: readonly work.Attachment[];
  /** When the attempt began. Later comments do not belong to its instructions. */
  readonly beganAt: Instant;
}

export async function readIssueContext(
  { forge, access }: IssueContextDeps,
  { giteaId, number, files, beganAt }: AttemptIssue,
): Promise<IssueContext> {
  const comments = earlierComments(
    (await forge.repository(giteaId).issues.listComments(number)).map(toComment),
    beganAt,
  );
  const writers = new Set<string>();
  for (const author of new Set(comments.map((comment) => comment.author))) {
    if (author !== null && (await access.refusalOf(giteaId, author)) === undefined) writers.add(author);
  }
  return issueContext(files, comments, writers, beganAt);
}

function toComment({ author, body, createdAt, attachments }: Comment): DatedComment {
  const files = attachments.map(({ createdAt: at, ...file }) => ({ ...file, at }));
  return { author: author?.login ?? null, body, at: createdAt, files };
}
