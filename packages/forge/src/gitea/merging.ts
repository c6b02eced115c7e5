/** The history of branches, and the merges that Gitea makes. */
import * as z from 'zod';
import { type Merging } from '../forge.ts';
import { type CommitNode } from '../model.ts';
import { listOf } from './documents.ts';
import { type RepositoryScope } from './scope.ts';

const CommitDocument = z
  .object({ sha: z.string(), parents: listOf(z.object({ sha: z.string() })) })
  .transform(({ sha, parents }): CommitNode => ({ id: sha, parents: parents.map((parent) => parent.sha) }));

export class GiteaMerging implements Merging {
  readonly #scope: RepositoryScope;

  constructor(scope: RepositoryScope) {
    this.#scope = scope;
  }

  async listCommits(tip: string, without: string, limit: number): Promise<CommitNode[]> {
    const details = { stat: 'false', files: 'false', verification: 'false' };
    const query = new URLSearchParams({ sha: tip, not: without, limit: `${limit}`, ...details });
    const path = await this.#scope.path(`commits?${query.toString()}`);
    // A skipped entry would make a branch look up to date.
    return this.#scope.api.get(path, z.array(CommitDocument));
  }
}
