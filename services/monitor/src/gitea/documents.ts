/** What the monitor reads from Gitea's responses. Only these fields go further. */
import * as z from 'zod';
import { type GiteaRepository } from '../repositories/domain/repository.ts';

/** The id tells users apart: after a user was renamed, somebody else can take the old login. */
export const UserDocument = z.object({ id: z.number(), login: z.string() });
export type UserDocument = z.infer<typeof UserDocument>;

const Assets = z
  .array(z.object({ uuid: z.string(), name: z.string(), size: z.number(), created_at: z.string() }))
  .nullish();

export const IssueDocument = z.object({
  id: z.number(),
  number: z.number(),
  title: z.string(),
  body: z.string().nullish(),
  html_url: z.string().nullish(),
  state: z.enum(['open', 'closed']),
  labels: z.array(z.object({ id: z.number(), name: z.string() })).nullish(),
  assignees: z.array(UserDocument).nullish(),
  user: UserDocument.nullish(),
  updated_at: z.string(),
  ref: z.string().nullish(),
  assets: Assets,
  pull_request: z.object({ merged: z.boolean().nullish() }).nullish(),
  repository: z.object({ id: z.number(), full_name: z.string() }),
});
export type IssueDocument = z.infer<typeof IssueDocument>;

/** An issue that Gitea sends in an unknown form. Named as far as its form allows. */
export interface InvalidIssue {
  readonly giteaId: number | undefined;
  readonly number: number | undefined;
  readonly problem: string;
}

const IssueName = z.object({
  number: z.number().optional().catch(undefined),
  repository: z.object({ id: z.number() }).optional().catch(undefined),
});

/** Parses each issue by itself, so that one with unexpected data does not hide the others. */
export function parseIssues(items: readonly unknown[]): {
  issues: IssueDocument[];
  pulls: IssueDocument[];
  invalid: InvalidIssue[];
} {
  const issues: IssueDocument[] = [];
  const pulls: IssueDocument[] = [];
  const invalid: InvalidIssue[] = [];
  for (const item of items) {
    const parsed = IssueDocument.safeParse(item);
    if (parsed.success) {
      const { pull_request: pull } = parsed.data;
      (pull === null || pull === undefined ? issues : pulls).push(parsed.data);
    } else {
      const name = IssueName.safeParse(item).data;
      invalid.push({
        giteaId: name?.repository?.id,
        number: name?.number,
        problem: describeProblem(parsed.error),
      });
    }
  }
  return { issues, pulls, invalid };
}

export function describeProblem({ issues: [first] }: z.ZodError): string {
  return first === undefined ? 'unknown form' : `${first.path.join('.') || 'value'}: ${first.message}`;
}

export const RepositoryDocument = z.object({
  id: z.number(),
  name: z.string(),
  full_name: z.string(),
  owner: UserDocument,
  html_url: z.string(),
  default_branch: z.string().nullish(),
  has_issues: z.boolean().nullish(),
  archived: z.boolean().nullish(),
  description: z.string().nullish(),
  permissions: z.object({ admin: z.boolean(), push: z.boolean() }).nullish(),
});
export type RepositoryDocument = z.infer<typeof RepositoryDocument>;

export function toGiteaRepository(document: RepositoryDocument): GiteaRepository {
  return {
    giteaId: document.id,
    fullName: document.full_name,
    owner: document.owner.login,
    name: document.name,
    url: document.html_url,
    defaultBranch: document.default_branch ?? 'main',
  };
}

const GHOST_ID = -1;
/** Login, or null for a deleted account, which Gitea shows as the user `Ghost`. */
const TimelineUser = UserDocument.nullish().transform((user) =>
  user === null || user === undefined || user.id === GHOST_ID ? null : user.login,
);

/** Only the parts that name who set a label or reopened the issue. */
export const TimelineDocument = z.object({
  id: z.number(),
  created_at: z.string(),
  type: z.string(),
  user: TimelineUser,
  body: z.string().nullish(),
  label: z.object({ id: z.number(), name: z.string() }).nullish(),
});
export type TimelineDocument = z.infer<typeof TimelineDocument>;

/**
 * Gitea sends null for an issue without entries, such as an imported one. It also sends null for a single entry that it cannot load, for
 * example a reference to a deleted issue.
 */
export const TimelineDocuments = z
  .array(TimelineDocument.nullable())
  .nullable()
  .transform((entries) => (entries ?? []).filter((entry) => entry !== null));

export const LabelDocument = z.object({ id: z.number(), name: z.string() });
export type LabelDocument = z.infer<typeof LabelDocument>;
/** Gitea names the person who imported a repository as the user of its old comments. Their authors have no account here. */
export const CommentDocument = z
  .object({
    id: z.number(),
    body: z.string(),
    user: UserDocument.nullish(),
    original_author: z.string().nullish(),
    created_at: z.string(),
    assets: Assets,
  })
  .transform(({ original_author: importedFrom, ...comment }) =>
    importedFrom ? { ...comment, user: null } : comment,
  );
export type CommentDocument = z.infer<typeof CommentDocument>;
export const HookDocument = z.object({
  id: z.number(),
  active: z.boolean(),
  events: z.array(z.string()),
  config: z.object({ url: z.string().nullish(), content_type: z.string().nullish() }),
});
export type HookDocument = z.infer<typeof HookDocument>;

export const TeamDocument = z.object({
  id: z.number(),
  /** `none`, `read`, `write`, `admin` or `owner` for each part of a repository, such as `repo.code`. */
  units_map: z.record(z.string(), z.string()),
});
export type TeamDocument = z.infer<typeof TeamDocument>;
