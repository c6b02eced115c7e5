/**
 * Reads the `gitea.json` of earlier releases. Version 1 has no git data, pull requests or timeline; the defaults below stand for them.
 * Times are whole seconds since 1970.
 */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { z } from 'zod';

const number = z.int().nonnegative();
const text = z.string();
const flag = z.boolean();
const numbers = z.array(number);
/** Names become parts of paths and addresses. */
const name = text.regex(/^(?!\.\.?$)[^/\\?#%]+$/);
const created = { id: number, createdS: number };
const changed = { ...created, updatedS: number };
/** A label or a webhook belongs to a repository or to an organization. The other id is 0. */
const scope = { repositoryId: number, organizationId: number };
const state = z.enum(['open', 'closed']);
const list = <Shape extends z.ZodRawShape>(shape: Shape) => z.array(z.object(shape));

const Pull = z.object({
  id: number,
  baseBranch: text,
  headBranch: text,
  headRepositoryId: number,
  topic: text,
  mergeBase: text,
  merged: z.object({ sha: text, userId: number, atS: number }).nullable(),
  scheduled: z.object({}).nullable(),
});

// prettier-ignore
const State = z.object({
  counters: z.record(text, number),
  users: list({
    id: number, kind: z.enum(['person', 'organization']), login: text, email: text, password: text, isAdmin: flag, ownerIds: numbers,
    teams: list({ name: text, permission: text, memberIds: numbers }).default([]),
  }),
  tokens: list({ userId: number, name: text, text, scopes: z.array(text) }),
  repositories: list({
    ...changed, ownerId: number, name, description: text, isPrivate: flag, isEmpty: flag, defaultBranch: text, hasIssues: flag,
    isArchived: flag, archivedS: number, lastNumber: number, forkOfId: number.nullish(),
    collaborators: list({ userId: number, permission: text }), branches: z.record(text, z.unknown()).default({}),
  }),
  formerNames: list({ ownerId: number, name: text, repositoryId: number }),
  labels: list({ ...scope, id: number, name: text, color: text, description: text, exclusive: flag, isArchived: flag }),
  milestones: list({
    ...changed, repositoryId: number, title: text, description: text, state, dueS: number.nullable(), closedS: number.nullable(),
  }),
  issues: list({
    ...changed, repositoryId: number, number, posterId: number, title: text, body: text, ref: text.default(''), labelIds: numbers,
    assigneeIds: numbers, milestoneId: number.nullable(), state, isLocked: flag, pinOrder: number, comments: number,
    closedS: number.nullable(), dueS: number.nullable(), pull: Pull.nullish(),
  }),
  comments: list({ ...changed, issueId: number, posterId: number, body: text }),
  reactions: list({ issueId: number, userId: number, content: text, createdS: number }),
  hooks: list({
    ...scope, id: number, url: text, contentType: text, secret: text, events: z.array(text), isActive: flag, branchFilter: text,
    authorizationHeader: text,
  }),
  attachments: list({ name: text }).default([]),
  timeline: list({
    ...created, issueId: number, userId: number, type: text, body: text.default(''), labelId: number.nullish(),
    assigneeId: number.nullish(), isRemovedAssignee: flag.nullish(), oldTitle: text.nullish(), newTitle: text.nullish(),
    oldMilestoneId: number.nullish(), milestoneId: number.nullish(), refIssueId: number.nullish(), refAction: text.nullish(),
    commitSha: text.nullish(), reviewId: number.nullish(),
  }).default([]),
  reviews: list({
    id: number, issueId: number, reviewerId: number, state: z.enum(['PENDING', 'APPROVED', 'COMMENT', 'REQUEST_CHANGES', 'REQUEST_REVIEW']),
    body: text, commitSha: text, isStale: flag, isOfficial: flag, isDismissed: flag, submittedS: number, updatedS: number,
  }).default([]),
  lineComments: list({
    ...created, reviewId: number, posterId: number, body: text, path: text, commitSha: text, newLine: number, oldLine: number, diffHunk: text,
  }).default([]),
  statuses: list({
    ...created, repositoryId: number, sha: text, creatorId: number, state: text, context: text, description: text, targetUrl: text,
  }).default([]),
  protections: list({
    repositoryId: number, rule: text, priority: number, canPush: flag, requiredApprovals: number, isBlockedByRejection: flag,
    isBlockedByRequests: flag, isBlockedWhenOutdated: flag, hasStatusCheck: flag, statusContexts: z.array(text).nullable(),
    ignoresStaleApprovals: flag, dismissesStaleApprovals: flag,
  }).default([]),
});

const StateFile = z.object({ version: z.literal([1, 2]), state: State });

export type OldState = z.infer<typeof State> & { readonly version: 1 | 2 };
export type OldRepository = OldState['repositories'][number];

export interface OldFile {
  readonly path: string;
  readonly content: string;
  readonly sha256: string;
}

/** Returns undefined only when the file does not exist. A file that cannot be read must not be taken for a missing one. */
export async function readOldFile(path: string): Promise<OldFile | undefined> {
  try {
    const content = await readFile(path, 'utf8');
    return { path, content, sha256: createHash('sha256').update(content).digest('hex') };
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw importError(path, cause);
  }
}

export function parseOldState({ content }: OldFile): OldState {
  const { data, error } = StateFile.safeParse(JSON.parse(content));
  if (data !== undefined) return { ...data.state, version: data.version };
  throw new Error(`${error.issues[0]?.path.join('.')}: ${error.issues[0]?.message}`);
}

export function importError(path: string, cause: unknown): Error {
  const reason = cause instanceof Error ? cause.message : String(cause);
  return new Error(
    `Cannot import the earlier sample from ${path}: ${reason}\nThe old files are unchanged. Remove the cause and start again, or move the file away to get a new sample.`,
    { cause },
  );
}
