/** Finds an outcome of the acceptance tests for a commit on which they have not run. */
import { type acceptance } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { type ForgeRepository } from '@whoosh/forge';
import { type NotNull } from 'kysely';
import { Memo } from '../../base/memo.ts';
import { type Project, type StepsFacts } from '../domain/facts.ts';
import { isComplete } from './domain/tested.ts';

/** Each costs one request to Gitea. A step is usually merged soon after its tests. */
const HEADS_MAX = 8;
const DIGESTS_KEPT_MAX = 500;

export class KnownOutcomes {
  readonly #db: Connection;
  readonly #digests = new Memo<string | undefined>(DIGESTS_KEPT_MAX);

  constructor(db: Connection) {
    this.#db = db;
  }

  /** The merge of a pull request that is up to date has the files of its head, in any style of merge. */
  async find(
    { merging }: ForgeRepository,
    { target, plan }: Project,
    { steps }: StepsFacts,
  ): Promise<readonly acceptance.CriterionResult[] | undefined> {
    const digestOf = (commit: string) => this.#digests.get([commit], () => merging.findFilesDigest(commit));
    for (const { commit, results } of await this.#listTestedHeads(
      steps.flatMap((step) => step.task_id ?? []),
    )) {
      if (!isComplete(plan, results) || results.some(({ status }) => status === 'could_not_run')) continue;
      const [own, other] = await Promise.all([digestOf(target.commit), digestOf(commit)]);
      if (own !== undefined && own === other) return results;
    }
    return undefined;
  }

  /** Newest first. */
  async #listTestedHeads(taskIds: readonly string[]) {
    if (taskIds.length === 0) return [];
    const later = this.#db
      .selectFrom('later_heads')
      .select(['commit', 'acceptance', 'seen_at as at'])
      .where('task_id', 'in', taskIds)
      .where('acceptance', 'is not', null);
    const rows = await this.#db
      .selectFrom('task_results')
      .select(['head as commit', 'acceptance', 'submitted_at as at'])
      .where('task_id', 'in', taskIds)
      .where('acceptance', 'is not', null)
      .where('head', 'is not', null)
      .$narrowType<{ commit: NotNull }>()
      .unionAll(later)
      .orderBy('at', 'desc')
      .limit(HEADS_MAX)
      .execute();
    // Only results that the contract has validated are stored there.
    return rows.map((row) => ({
      commit: row.commit,
      results: row.acceptance as acceptance.CriterionResult[],
    }));
  }
}
