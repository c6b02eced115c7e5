/** The history of branches, and the merges that Gitea makes. */
import { type Instant, sha256Hex } from '@whoosh/stdx';
import * as z from 'zod';
import { ForgeError, isForgeError } from '../errors.ts';
import { type Merging } from '../forge.ts';
import { type CommitNode, type MergeOutcome } from '../model.ts';
import { Flag, listOf, Time, RepositoryDocument } from './documents.ts';
import { readRefusal, refusedUpdate } from './domain/merge-refusals.ts';
import { recover, NO_REASON } from './http/errors.ts';
import { type RepositoryScope } from './scope.ts';
import { readTree } from './trees.ts';

/** Gitea merges in a temporary clone, which takes long in a large repository. */
const MERGE_TIMEOUT_MS = 120_000;

export const CommitDocument = z
  .object({ sha: z.string(), parents: listOf(z.object({ sha: z.string() })) })
  .transform(({ sha, parents }): CommitNode => ({ id: sha, parents: parents.map((parent) => parent.sha) }));

const SettingsDocument = z.object({ default_delete_branch_after_merge: Flag });

const EventDocument = z.object({ type: z.string(), created_at: Time });

export function giteaMerging(scope: RepositoryScope): Merging {
  const { api } = scope;

  async function post(rest: string, body?: object): Promise<void> {
    await api.with({ timeoutMs: MERGE_TIMEOUT_MS }).send('POST', await scope.path(rest), body);
  }

  return {
    async listCommits(tip: string, without: string, limit: number): Promise<CommitNode[]> {
      const details = { stat: 'false', files: 'false', verification: 'false' };
      const query = new URLSearchParams({ sha: tip, not: without, limit: `${limit}`, ...details });
      const path = await scope.path(`commits?${query.toString()}`);
      // A skipped entry would make a branch look up to date.
      return api.get(path, z.array(CommitDocument));
    },

    /** The hashes in the root folder cover all files. */
    async findFilesDigest(commit: string): Promise<string | undefined> {
      const entries = await readTree(scope, commit).catch(recover(undefined, 'not_found', 'rejected'));
      return entries && sha256Hex(JSON.stringify([...entries.values()]));
    },

    async findBaseChange(number: number): Promise<Instant | undefined> {
      const events = await api.list(await scope.path(`issues/${number}/timeline`), EventDocument);
      return events.findLast(({ type }) => type === 'change_target_branch')?.created_at;
    },

    /** Forgejo shows a key for SSH only for the whole server. */
    async canSign(): Promise<boolean> {
      const own = await Promise.all(['gpg', 'pub'].map((kind) => scope.path(`signing-key.${kind}`)));
      for (const path of [...own, '/signing-key.ssh']) if (await api.find(path, z.unknown())) return true;
      return false;
    },

    async updateBranch(number: number, way: 'merge' | 'rebase' = 'merge'): Promise<MergeOutcome> {
      try {
        await post(`pulls/${number}/update?style=${way}`);
        return { state: 'done' };
      } catch (error) {
        if (isForgeError(error, 'conflict')) return { state: 'conflict' };
        return isForgeError(error, 'forbidden') ? refusedUpdate(way) : outcomeOf(error);
      }
    },

    async allowsMergeCommits(): Promise<boolean> {
      const settings = await api.get(`/repositories/${scope.id}`, z.object({ allow_merge_commits: Flag }));
      return settings.allow_merge_commits;
    },

    async merge(number: number, head: string, wanted?: 'merge'): Promise<MergeOutcome> {
      const { mergeStyle: style, default_delete_branch_after_merge: deletes } = await api.get(
        `/repositories/${scope.id}`,
        RepositoryDocument.and(SettingsDocument),
      );
      if (style === null) return { state: 'refused', reason: 'The repository allows no merge style' };
      try {
        await post(`pulls/${number}/merge`, {
          Do: wanted ?? style,
          head_commit_id: head,
          delete_branch_after_merge: deletes,
        });
        return { state: 'done' };
      } catch (error) {
        const outcome = outcomeOf(error);
        if (outcome.state !== 'refused') return outcome;
        // Forgejo refuses after the merge, when the user may not delete the branch.
        const pull = await api.find(await scope.path(`pulls/${number}`), z.object({ merged: Flag }));
        return pull?.merged === true ? { state: 'done' } : outcome;
      }
    },
  };
}

/** Gitea responds with 500 and no text when a branch is up to date already, cannot be fast-forwarded, or an open issue blocks its merge. */
function outcomeOf(error: unknown): MergeOutcome {
  if (!(error instanceof ForgeError)) throw error;
  if (error.details?.['status'] === 500) return { state: 'busy', reason: 'Internal Server Error' };
  if (!isForgeError(error, 'rejected', 'conflict', 'forbidden', 'archived')) throw error;
  const reason = error.message.replace(/^.*?\d{3}\)?: /s, '');
  // For a conflict, Gitea sends the output of git instead of a message.
  return error.kind === 'conflict' && reason === NO_REASON ? { state: 'conflict' } : readRefusal(reason);
}
