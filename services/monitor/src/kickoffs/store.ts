import { type DB } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Kysely, type Transaction, type NotNull } from 'kysely';
import { type StepProgress } from './domain/kickoff.ts';
import { type PlanStep } from './domain/plan-steps.ts';
import { reconcileWaitMs, isRowDue } from '../shared/due-rows.ts';

type Connection = Kysely<DB> | Transaction<DB>;

export interface NewKickoff {
  readonly councilId: string;
  readonly taskId: string;
  readonly attempt: number;
  readonly branch: string;
  readonly baseBranch: string;
  readonly at: Instant;
}

/** A kickoff that must be reconciled with Gitea. */
export interface DueKickoff {
  readonly councilId: string;
  readonly taskId: string;
  readonly attempt: number;
  readonly branch: string;
  readonly baseBranch: string;
  readonly planPath: string | null;
  readonly pullRequest: number | null;
  readonly mergedAt: Instant | null;
  readonly failures: number;
  readonly dueAt: Instant;
  /** Of the repository. */
  readonly giteaId: number;
  readonly defaultBranch: string;
  /** Of the issue with the Design Brief. */
  readonly issue: number;
  readonly title: string;
  /** False after a newer council has completed for the same issue. */
  readonly isNewest: boolean;
}

export interface StoredStep extends PlanStep, StepProgress {
  readonly isLabelled: boolean;
}

type StepTime = 'ordered_at' | 'labelled_at' | 'closed_at';

/** The pull requests of councils and the steps of their plans. The monitor is the only writer of `kickoffs` and `kickoff_steps`. */
export class KickoffStore {
  /** Also reconciles the earlier kickoffs of the task once more, so that their pull requests are closed. */
  async add(trx: Transaction<DB>, kickoff: NewKickoff): Promise<void> {
    const at = new Date(kickoff.at);
    await trx.updateTable('kickoffs').where('task_id', '=', kickoff.taskId).set({ due_at: at }).execute();
    await trx
      .insertInto('kickoffs')
      .values({
        council_id: kickoff.councilId,
        task_id: kickoff.taskId,
        attempt: kickoff.attempt,
        branch: kickoff.branch,
        base_branch: kickoff.baseBranch,
        due_at: at,
        created_at: at,
      })
      .onConflict((conflict) => conflict.column('council_id').doNothing())
      .execute();
  }

  async due(db: Connection, now: Instant, limit: number): Promise<DueKickoff[]> {
    const rows = await db
      .selectFrom('kickoffs as kickoff')
      .innerJoin('tasks as task', 'task.id', 'kickoff.task_id')
      .innerJoin('repositories as repository', 'repository.id', 'task.repository_id')
      .selectAll('kickoff')
      .select(['task.number', 'task.title', 'repository.gitea_id', 'repository.default_branch'])
      .select((select) =>
        select
          .not(
            select.exists(
              select
                .selectFrom('kickoffs as newer')
                .select('newer.council_id')
                .whereRef('newer.task_id', '=', 'kickoff.task_id')
                .whereRef('newer.attempt', '>', 'kickoff.attempt'),
            ),
          )
          .as('is_newest'),
      )
      .where(isRowDue('kickoff.due_at', now, reconcileWaitMs('kickoff.failures')))
      .where('repository.removed_at', 'is', null)
      .orderBy('kickoff.due_at')
      .limit(limit)
      .$narrowType<{ due_at: NotNull }>()
      .execute();
    return rows.map((row) => ({
      councilId: row.council_id,
      taskId: row.task_id,
      attempt: row.attempt,
      branch: row.branch,
      baseBranch: row.base_branch,
      planPath: row.plan_path,
      pullRequest: row.pull_request,
      mergedAt: row.merged_at?.getTime() ?? null,
      failures: row.failures,
      dueAt: row.due_at.getTime(),
      giteaId: Number(row.gitea_id),
      defaultBranch: row.default_branch,
      issue: row.number ?? 0,
      title: row.title,
      isNewest: Boolean(row.is_newest),
    }));
  }

  async opened(
    db: Connection,
    councilId: string,
    pull: { readonly pullRequest: number; readonly baseBranch: string; readonly planPath: string | null },
  ): Promise<void> {
    await this.#at(db, councilId)
      .set({ pull_request: pull.pullRequest, base_branch: pull.baseBranch, plan_path: pull.planPath })
      .execute();
  }

  /** Stores the merge with the steps, so that both happen once. */
  async merged(db: Kysely<DB>, councilId: string, steps: readonly PlanStep[], at: Instant): Promise<void> {
    await db.transaction().execute(async (trx) => {
      const { numUpdatedRows } = await this.#at(trx, councilId)
        .where('merged_at', 'is', null)
        .set({ merged_at: new Date(at) })
        .executeTakeFirstOrThrow();
      if (numUpdatedRows === 0n || steps.length === 0) return;
      const rows = steps.map(({ step, title, body }) => ({ council_id: councilId, step, title, body }));
      await trx.insertInto('kickoff_steps').values(rows).execute();
    });
  }

  async steps(db: Connection, councilId: string): Promise<StoredStep[]> {
    const rows = await db
      .selectFrom('kickoff_steps')
      .selectAll()
      .where('council_id', '=', councilId)
      .orderBy('step')
      .execute();
    return rows.map((row) => ({
      step: row.step,
      title: row.title,
      body: row.body,
      issue: row.issue,
      isStarted: row.ordered_at !== null,
      isLabelled: row.labelled_at !== null,
      isClosed: row.closed_at !== null,
    }));
  }

  async issueCreated(db: Connection, councilId: string, step: number, issue: number): Promise<void> {
    await this.#step(db, councilId, step).set({ issue }).execute();
  }

  async stepChanged(
    db: Connection,
    { councilId, step }: { readonly councilId: string; readonly step: number },
    time: StepTime,
    at: Instant,
  ): Promise<void> {
    await this.#step(db, councilId, step)
      .set({ [time]: new Date(at) })
      .execute();
  }

  /** The council and step whose issue this is. Undefined unless the monitor has decided to start it. */
  async startedStep(
    db: Connection,
    repositoryId: string,
    issue: number,
  ): Promise<
    { readonly councilId: string; readonly step: number; readonly pullRequest: number | null } | undefined
  > {
    return db
      .selectFrom('kickoff_steps as step')
      .innerJoin('kickoffs as kickoff', 'kickoff.council_id', 'step.council_id')
      .innerJoin('tasks as task', 'task.id', 'kickoff.task_id')
      .select(['step.council_id as councilId', 'step.step', 'kickoff.pull_request as pullRequest'])
      .where('step.issue', '=', issue)
      .where('step.ordered_at', 'is not', null)
      .where('task.repository_id', '=', repositoryId)
      .executeTakeFirst();
  }

  /** Something has changed in these issues or pull requests of a repository. Returns how many kickoffs it concerns. */
  async changed(
    db: Connection,
    repositoryId: string,
    numbers: readonly number[],
    now: Instant,
  ): Promise<number> {
    if (numbers.length === 0) return 0;
    const { numUpdatedRows } = await db
      .updateTable('kickoffs')
      .from('tasks')
      .whereRef('tasks.id', '=', 'kickoffs.task_id')
      .where('tasks.repository_id', '=', repositoryId)
      .where((where) =>
        where.or([
          where('kickoffs.pull_request', 'in', numbers),
          where.exists(
            where
              .selectFrom('kickoff_steps as step')
              .select('step.step')
              .whereRef('step.council_id', '=', 'kickoffs.council_id')
              .where('step.issue', 'in', numbers),
          ),
        ]),
      )
      .set({ due_at: new Date(now) })
      .executeTakeFirstOrThrow();
    return Number(numUpdatedRows);
  }

  /**
   * Reconciles the kickoffs of a repository that wait after a failure, or until a person reopens their pull request. Returns how many. One
   * without a pull request had nothing to open, for example because its members were simulated.
   */
  async reconcileWaiting(db: Connection, repositoryId: string, now: Instant): Promise<number> {
    const { numUpdatedRows } = await db
      .updateTable('kickoffs')
      .from('tasks')
      .whereRef('tasks.id', '=', 'kickoffs.task_id')
      .where('tasks.repository_id', '=', repositoryId)
      .where((where) =>
        where.or([
          where('kickoffs.failures', '>', 0),
          where.and([
            where('kickoffs.due_at', 'is', null),
            where('kickoffs.pull_request', 'is not', null),
            where('kickoffs.merged_at', 'is', null),
          ]),
        ]),
      )
      .set({ due_at: new Date(now) })
      .executeTakeFirstOrThrow();
    return Number(numUpdatedRows);
  }

  /** Plans the next reconciliation; null waits for a hint. Keeps a time that was set since the kickoff was read. */
  async reconciled(
    db: Connection,
    { councilId, dueAt }: Pick<DueKickoff, 'councilId' | 'dueAt'>,
    nextAt: Instant | null,
  ): Promise<void> {
    await this.#at(db, councilId)
      .where('due_at', '=', new Date(dueAt))
      .set({ due_at: nextAt === null ? null : new Date(nextAt), failures: 0, last_error: null })
      .execute();
  }

  async reconcileFailed(db: Connection, councilId: string, reason: string, retryAt: Instant): Promise<void> {
    await this.#at(db, councilId)
      .set((set) => ({
        due_at: new Date(retryAt),
        failures: set('failures', '+', 1),
        last_error: reason,
      }))
      .execute();
  }

  #at(db: Connection, councilId: string) {
    return db.updateTable('kickoffs').where('council_id', '=', councilId);
  }

  #step(db: Connection, councilId: string, step: number) {
    return db.updateTable('kickoff_steps').where('council_id', '=', councilId).where('step', '=', step);
  }
}
