/** The parts that many of Gitea's responses share. Each schema yields a neutral type, so no other field goes further. */
import * as z from 'zod';
import { type Repository } from '../model.ts';
import { chooseMergeStyle } from './merge-style.ts';

export const UserDocument = z.object({ id: z.number(), login: z.string() });
export const Author = UserDocument.nullable().default(null);
export const LabelDocument = z.object({ id: z.number(), name: z.string() });
export const Time = z.string().transform(Date.parse).pipe(z.number());
export const OptionalTime = Time.nullable().catch(null);

/** Gitea sends null or nothing for an empty value. */
export function orElse<T>(schema: z.ZodType<T>, fallback: T): z.ZodType<T> {
  return schema.nullish().transform((value) => value ?? fallback);
}

export const Text = orElse(z.string(), '');
export const Flag = orElse(z.boolean(), false);

/** A list inside an object. Gitea sends null for an entry that it cannot load, such as a deleted user. */
export function listOf<T>(schema: z.ZodType<T>): z.ZodType<T[]> {
  return orElse(z.array(schema.nullable()), []).transform((list) => list.filter((entry) => entry !== null));
}

export const RepositoryDocument = z
  .object({
    id: z.number(),
    name: z.string(),
    full_name: z.string(),
    owner: UserDocument,
    html_url: z.string(),
    description: Text,
    default_branch: Text,
    empty: Flag,
    updated_at: OptionalTime,
    mirror: Flag,
    archived: Flag,
    has_issues: orElse(z.boolean(), true),
    has_pull_requests: orElse(z.boolean(), true),
    has_actions: Flag,
    default_merge_style: Text,
    allow_merge_commits: Flag,
    allow_squash_merge: Flag,
    allow_rebase_explicit: Flag,
    allow_rebase: Flag,
    allow_fast_forward_only_merge: Flag,
    permissions: z.object({ admin: z.boolean(), push: z.boolean() }).nullish(),
  })
  .transform((document): Repository => ({
    id: document.id,
    fullName: document.full_name,
    owner: document.owner.login,
    name: document.name,
    url: document.html_url,
    description: document.description,
    defaultBranch: document.default_branch || 'main',
    isEmpty: document.empty,
    changedAt: document.updated_at,
    isMirror: document.mirror,
    isArchived: document.archived,
    hasIssues: document.has_issues,
    hasPullRequests: document.has_pull_requests,
    hasActions: document.has_actions,
    mergeStyle: chooseMergeStyle(document.default_merge_style, {
      merge: document.allow_merge_commits,
      squash: document.allow_squash_merge,
      'rebase-merge': document.allow_rebase_explicit,
      rebase: document.allow_rebase,
      'fast-forward-only': document.allow_fast_forward_only_merge,
    }),
    canPush: document.permissions?.push ?? false,
    canAdminister: document.permissions?.admin ?? false,
  }));

export const CloneDocument = z
  .object({ full_name: z.string(), clone_url: Text, ssh_url: Text })
  .transform(({ full_name: fullName, clone_url: http, ssh_url: ssh }) => ({ fullName, http, ssh }));
