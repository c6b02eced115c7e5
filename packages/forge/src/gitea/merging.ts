/** The history of branches, and the merges that Gitea makes. */
import { type Instant, sha256Hex } from '@whoosh/stdx';
import * as z from 'zod';
import { ForgeError, isForgeError } from '../errors.ts';
import { type Merging } from '../forge.ts';
import { type CommitNode, type MergeOutcome } from '../model.ts';
import { Flag, listOf, Text, Time } from './documents.ts';
import { chooseMergeStyle } from './domain/merge-style.ts';
import { type Api } from './http/api.ts';
import { recover } from './http/errors.ts';
import { type RepositoryScope } from './scope.ts';
import { readTree } from './trees.ts';

/** Gitea merges in a temporary clone, which takes long in a large repository. */
const MERGE_TIMEOUT_MS = 120_000;
/** Gitea looks for conflicts, or a branch has moved during the merge. */
const PASSING = /try again later|out of date/i;

export const CommitDocument = z
  .object({ sha: z.string(), parents: listOf(z.object({ sha: z.string() })) })
  .transform(({ sha, parents }): CommitNode => ({ id: sha, parents: parents.map((parent) => parent.sha) }));

const SettingsDocument = z.object({
  default_merge_style: Text,
  default_delete_branch_after_merge: Flag,
  allow_merge_commits: Flag,
  allow_squash_merge: Flag,
  allow_rebase_explicit: Flag,
  allow_rebase: Flag,
  allow_fast_forward_only_merge: Flag,
});

const EventDocument = z.object({ type: z.string(), created_at: Time });

export class GiteaMerging implements Merging {
  readonly #scope: RepositoryScope;
  readonly #api: Api;

  constructor(scope: RepositoryScope) {
    this.#scope = scope;
    this.#api = scope.api;
  }

  async listCommits(tip: string, without: string, limit: number): Promise<CommitNode[]> {
    const details = { stat: 'false', files: 'false', verification: 'false' };
    const query = new URLSearchParams({ sha: tip, not: without, limit: `${limit}`, ...details });
    const path = await this.#scope.path(`commits?${query.toString()}`);
    // A skipped entry would make a branch look up to date.
    return this.#api.get(path, z.array(CommitDocument));
  }

  /** The hashes in the root folder cover all files. */
  async findFilesDigest(commit: string): Promise<string | undefined> {
    const entries = await readTree(this.#scope, commit).catch(recover(undefined, 'not_found', 'rejected'));
    return entries && sha256Hex(JSON.stringify([...entries.values()]));
  }

  async findBaseChange(number: number): Promise<Instant | undefined> {
    const events = await this.#api.list(await this.#scope.path(`issues/${number}/timeline`), EventDocument);
    return events.findLast(({ type }) => type === 'change_target_branch')?.created_at;
  }

  async canSign(): Promise<boolean> {
    for (const file of ['signing-key.gpg', 'signing-key.pub'])
      if (await this.#api.find(await this.#scope.path(file), z.unknown())) return true;
    return false;
  }

  async updateBranch(number: number): Promise<MergeOutcome> {
    try {
      await this.#post(`pulls/${number}/update?style=merge`);
      return { state: 'done' };
    } catch (error) {
      if (isForgeError(error, 'conflict')) return { state: 'conflict' };
      if (isForgeError(error, 'forbidden'))
        return { state: 'refused', reason: 'User not allowed to push to the branch' };
      return outcomeOf(error);
    }
  }

  async merge(number: number, head: string): Promise<MergeOutcome> {
    const settings = await this.#api.get(`/repositories/${this.#scope.id}`, SettingsDocument);
    const style = chooseMergeStyle(settings.default_merge_style, {
      merge: settings.allow_merge_commits,
      squash: settings.allow_squash_merge,
      'rebase-merge': settings.allow_rebase_explicit,
      rebase: settings.allow_rebase,
      'fast-forward-only': settings.allow_fast_forward_only_merge,
    });
    if (style === undefined) return { state: 'refused', reason: 'The repository allows no merge style' };
    const deleting = { delete_branch_after_merge: settings.default_delete_branch_after_merge };
    try {
      await this.#post(`pulls/${number}/merge`, { Do: style, head_commit_id: head, ...deleting });
      return { state: 'done' };
    } catch (error) {
      return outcomeOf(error);
    }
  }

  async #post(rest: string, body?: object): Promise<void> {
    await this.#api.with({ timeoutMs: MERGE_TIMEOUT_MS }).send('POST', await this.#scope.path(rest), body);
  }
}

/** Gitea responds with 500 and no text when a branch is up to date already, and when an open issue blocks a merge. */
function outcomeOf(error: unknown): MergeOutcome {
  if (!(error instanceof ForgeError)) throw error;
  if (error.details?.['status'] === 500) return { state: 'busy', reason: 'Internal Server Error' };
  if (!isForgeError(error, 'rejected', 'conflict', 'forbidden', 'archived')) throw error;
  const reason = error.message.replace(/^.*?\d{3}\)?: /s, '');
  return { state: PASSING.test(reason) ? 'busy' : 'refused', reason };
}
