/** Pull requests, reviews and commit statuses of one repository, as far as the monitor uses them. */
import * as z from 'zod';
import { type tasks } from '@whoosh/contracts';
import { type BranchProtection } from '../intake/triggers/domain/branch-protection.ts';
import { type RequiredChecks } from '../pull-requests/domain/required-checks.ts';
import { type CommitStatus, readCommitStatus } from './commit-status.ts';
import { UserDocument } from './documents.ts';
import { GiteaError, isNotFound } from './gitea-error.ts';
import { readList } from './pages.ts';
import { parse } from './parse.ts';
import { type GiteaResponse } from './requests.ts';

const Branch = z.object({ ref: z.string(), sha: z.string(), repo_id: z.number().nullish() });

export const PullDocument = z.object({
  number: z.number(),
  html_url: z.string(),
  state: z.enum(['open', 'closed']),
  user: UserDocument.nullish(),
  title: z.string(),
  body: z.string().nullish(),
  draft: z.boolean().nullish(),
  merged: z.boolean().nullish(),
  closed_at: z.string().nullish(),
  /** False also while Gitea looks for conflicts, and for drafts. */
  mergeable: z.boolean().nullish(),
  changed_files: z.number().nullish(),
  merge_commit_sha: z.string().nullish(),
  head: Branch,
  base: Branch,
});
export type PullDocument = z.infer<typeof PullDocument>;

export const ReviewDocument = z.object({
  id: z.number(),
  user: UserDocument.nullish(),
  state: z.string(),
  body: z.string(),
  dismissed: z.boolean().nullish(),
  comments_count: z.number().nullish(),
  submitted_at: z.string(),
});
export type ReviewDocument = z.infer<typeof ReviewDocument>;

export const LineCommentDocument = z.object({
  id: z.number(),
  user: UserDocument.nullish(),
  body: z.string(),
  path: z.string(),
  position: z.number().nullish(),
  original_position: z.number().nullish(),
  created_at: z.string(),
});
export type LineCommentDocument = z.infer<typeof LineCommentDocument>;

const BranchDocument = z.object({
  enable_status_check: z.boolean().nullish(),
  status_check_contexts: z.array(z.string()).nullish(),
});

const ProtectionDocument = z
  .object({
    rule_name: z.string(),
    enable_push: z.boolean(),
    enable_push_whitelist: z.boolean(),
    push_whitelist_usernames: z.array(z.string()).nullish(),
    push_whitelist_teams: z.array(z.string()).nullish(),
  })
  .transform((document): BranchProtection => ({
    rule: document.rule_name,
    canPush: document.enable_push,
    users: document.enable_push_whitelist ? (document.push_whitelist_usernames ?? []) : undefined,
    hasTeams: (document.push_whitelist_teams ?? []).length > 0,
  }));

/** A larger diff is not checked. The pull request then stays a draft. */
const DIFF_BYTES_MAX = 8 * 1_048_576;

type Send = (method: string, path: string, body?: unknown, bytesMax?: number) => Promise<GiteaResponse>;

export interface NewReview {
  /** Gitea stores other words as a review that nobody sees. */
  readonly event: 'COMMENT' | 'APPROVED' | 'REQUEST_CHANGES';
  readonly body: string;
}

export class PullRequests {
  readonly #send: Send;
  readonly #repository: string;

  /** @param repository the path of the repository in the API */
  constructor(send: Send, repository: string) {
    this.#send = send;
    this.#repository = repository;
  }

  get(number: number): Promise<PullDocument | undefined> {
    return this.#find(`${number}`);
  }

  /**
   * The pull request that this user has opened from one branch into another, also a closed one. Everybody who can read the repository can
   * open one from a branch of WHOOSH. Without a known user, none is found.
   */
  async findOwn(
    base: string,
    head: string,
    own: Pick<UserDocument, 'id'> | undefined,
  ): Promise<PullDocument | undefined> {
    const isOwn = ({ user }: PullDocument) => own !== undefined && user?.id === own.id;
    const path = `${encodeURIComponent(base)}/${head.split('/').map(encodeURIComponent).join('/')}`;
    const found = await this.#find(path);
    if (found === undefined || isOwn(found)) return found;
    // Of several, Gitea returns the oldest one.
    return (await this.openFrom(base, head)).find(isOwn);
  }

  /** The open pull requests from one branch of this repository into another. */
  async openFrom(base: string, head: string): Promise<PullDocument[]> {
    return (await this.open()).filter((pull) => isBetween(pull, base, head));
  }

  open(): Promise<PullDocument[]> {
    return this.#list('pulls', PullDocument, new URLSearchParams({ state: 'open' }));
  }

  async create(wanted: {
    readonly base: string;
    readonly head: string;
    readonly title: string;
    readonly body: string;
  }): Promise<PullDocument> {
    return parse(PullDocument, await this.#send('POST', `${this.#repository}/pulls`, wanted));
  }

  async edit(
    number: number,
    edit: { readonly title?: string; readonly body?: string; readonly state?: 'closed' },
  ): Promise<PullDocument> {
    return parse(PullDocument, await this.#send('PATCH', `${this.#repository}/pulls/${number}`, edit));
  }

  async files(number: number): Promise<string[]> {
    const File = z.object({ filename: z.string() });
    const files = await this.#list(`pulls/${number}/files`, File);
    return files.map(({ filename }) => filename);
  }

  async diff(number: number): Promise<string> {
    const path = `${this.#repository}/pulls/${number}.diff`;
    return parse(z.string(), await this.#send('GET', path, undefined, DIFF_BYTES_MAX));
  }

  /** What a branch requires of a commit before its merge. */
  async requiredChecks(branch: string): Promise<RequiredChecks> {
    const response = await this.#send('GET', this.#branchPath(branch));
    const { enable_status_check: isEnabled, status_check_contexts: patterns } = parse(
      BranchDocument,
      response,
    );
    return { isEnabled: isEnabled ?? false, patterns: patterns ?? [] };
  }

  /** Empty also when the token may not ask: that needs administration rights in the repository. */
  async protections(): Promise<BranchProtection[]> {
    try {
      const response = await this.#send('GET', `${this.#repository}/branch_protections`);
      return parse(z.array(ProtectionDocument).nullable(), response) ?? [];
    } catch (error) {
      if (isNotFound(error) || (error instanceof GiteaError && error.status === 403)) return [];
      throw error;
    }
  }

  /** Closes the pull request of this branch too. */
  async deleteBranch(name: string): Promise<void> {
    await this.#send('DELETE', this.#branchPath(name)).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  }

  /** What programs report about a commit. */
  status(sha: string): Promise<CommitStatus> {
    return readCommitStatus((page) => this.#send('GET', page), `${this.#repository}/commits/${sha}/status`);
  }

  reviews(number: number): Promise<ReviewDocument[]> {
    return this.#list(`pulls/${number}/reviews`, ReviewDocument);
  }

  async lineComments(number: number, reviewId: number): Promise<LineCommentDocument[]> {
    const path = `${this.#repository}/pulls/${number}/reviews/${reviewId}/comments`;
    return parse(z.array(LineCommentDocument).nullable(), await this.#send('GET', path)) ?? [];
  }

  async createReview(number: number, review: NewReview): Promise<void> {
    const path = `${this.#repository}/pulls/${number}/reviews`;
    parse(ReviewDocument, await this.#send('POST', path, review));
  }

  #branchPath(name: string): string {
    return `${this.#repository}/branches/${name.split('/').map(encodeURIComponent).join('/')}`;
  }

  async #find(path: string): Promise<PullDocument | undefined> {
    try {
      return parse(PullDocument, await this.#send('GET', `${this.#repository}/pulls/${path}`));
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }

  #list<Item extends z.ZodType>(path: string, item: Item, query?: URLSearchParams): Promise<z.infer<Item>[]> {
    return readList((page) => this.#send('GET', page), `${this.#repository}/${path}`, item, query);
  }
}

export function isBetween({ base, head }: PullDocument, baseBranch: string, headBranch: string): boolean {
  return base.ref === baseBranch && head.ref === headBranch && head.repo_id === base.repo_id;
}

/** A pull request with the status of its newest commit. */
export interface PullState {
  readonly pull: PullDocument;
  readonly status: CommitStatus;
}

/** The pull request as tasks and events show it. */
export function pullRequestView({ pull, status: { checks } }: PullState): tasks.PullRequestView {
  const open = pull.draft === true ? 'draft' : 'open';
  const state = pull.merged === true ? 'merged' : pull.state === 'closed' ? 'closed' : open;
  return { number: pull.number, url: pull.html_url, state, checks };
}
