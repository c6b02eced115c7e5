/** Finds an outcome of the acceptance tests for a commit on which they have not run. */
import { type acceptance, type work } from '@whoosh/contracts';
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

  /** The checks of a step's head with the files of `commit`. Without one, those of the newest head. */
  async findChecks(
    { merging }: ForgeRepository,
    commit: string,
    taskIds: readonly string[],
  ): Promise<{ readonly commit: string; readonly results: readonly work.CheckResult[] } | undefined> {
    const digestOf = (id: string) => this.#digests.get([id], () => merging.findFilesDigest(id));
    const heads = await this.#listTestedHeads<work.CheckResult>(taskIds, 'checks');
    const own = await digestOf(commit);
    // A round that changes nothing may run nothing.
    const checked = heads.filter(({ results }) => results.length > 0);
    for (const head of [...checked, ...heads])
      if (own !== undefined && own === (await digestOf(head.commit))) return { ...head, commit };
    return checked[0];
  }

  /** Newest first. */
  async #listTestedHeads<Result = acceptance.CriterionResult>(
    taskIds: readonly string[],
    column: 'acceptance' | 'checks' = 'acceptance',
  ) {
    if (taskIds.length === 0) return [];
    const later = this.#db
      .selectFrom('later_heads')
      .select(['commit', column, 'seen_at as at'])
      .where('task_id', 'in', taskIds)
      .where(column, 'is not', null);
    const rows = await this.#db
      .selectFrom('task_results')
      .select(['head as commit', column, 'submitted_at as at'])
      .where('task_id', 'in', taskIds)
      .where(column, 'is not', null)
      .where('outcome', 'not in', ['approved', 'changes_requested'])
      .where('head', 'is not', null)
      .$narrowType<{ commit: NotNull }>()
      .unionAll(later)
      .orderBy('at', 'desc')
      .limit(HEADS_MAX)
      .execute();
    // Only results that the contract has validated are stored there.
    return rows.map((row) => ({
      commit: row.commit,
      results: row[column] as Result[],
    }));
  }
}
