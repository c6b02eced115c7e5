/** The table `repository_patterns`: WHOOSH adds each later repository that matches one. */
import { CallError, organisations, type Principal, principalName, repositories } from '@whoosh/contracts';
import { type RepositoryPatterns } from '@whoosh/db';
import { type Selectable, sql } from 'kysely';
import { findObstacle } from '../../repositories/domain/obstacle.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { type Shared } from '../../tasks/shared.ts';
import { listMatching } from './preview.ts';

const INTERVAL_MS = 60_000;

type Row = Selectable<RepositoryPatterns>;

const viewOf = ({ pattern, created_by: by, created_at: since }: Row): organisations.PatternView => ({
  pattern,
  by,
  since: since.toISOString(),
});

export function servePatterns(deps: Shared): void {
  const { bus, db, forge, clock, log, whileWork } = deps;
  bus.serve(organisations.listPatterns, async () => ({
    items: (await db.selectFrom('repository_patterns').selectAll().orderBy('pattern').execute()).map(viewOf),
  }));
  bus.serve(organisations.followPattern, async (request, ctx) => {
    const pattern = request.pattern.toLowerCase();
    const known = JSON.stringify((await listMatching(forge.within(ctx.signal), pattern)).map(({ id }) => id));
    const times = { created_at: new Date(clock.now()), due_at: new Date(clock.now() + INTERVAL_MS) };
    const insert = db
      .insertInto('repository_patterns')
      .values({ pattern, known, created_by: principalName(ctx), ...times });
    const kept = insert.onConflict((conflict) => conflict.column('pattern').doUpdateSet({ pattern }));
    return viewOf(await kept.returningAll().executeTakeFirstOrThrow());
  });
  bus.serve(organisations.unfollowPattern, async ({ pattern }) => {
    const deletion = db.deleteFrom('repository_patterns').where('pattern', '=', pattern.toLowerCase());
    const row = await deletion.returningAll().executeTakeFirst();
    if (row === undefined)
      throw new CallError(
        'not_found',
        `WHOOSH does not follow ${pattern}. \`whoosh repos\` lists the patterns.`,
      );
    return viewOf(row);
  });
  const isDue = (now: number) =>
    sql<boolean>`due_at not between ${new Date(now)} and ${new Date(now + 2 * INTERVAL_MS)}`;
  whileWork(
    'repository patterns',
    (now) => sql`exists (select from repository_patterns where ${isDue(now)})`,
    async () => {
      const now = clock.now();
      // The update gives each pattern to one replica.
      const due = db
        .updateTable('repository_patterns')
        .where(isDue(now))
        .set({ due_at: new Date(now + INTERVAL_MS) });
      for (const row of await due.returningAll().execute())
        await addNew(deps, row).catch((err: unknown) =>
          log.warn({ err, pattern: row.pattern }, 'pattern not followed, trying again'),
        );
    },
  );
}

/** A repository that a person has removed stays removed. One with an obstacle follows when that is gone. */
async function addNew({ bus, db, forge, log }: Shared, { pattern, known }: Row): Promise<void> {
  const principal: Principal = { kind: 'system', id: 'monitor', role: 'service' };
  const before = new Set(known as number[]);
  for (const found of await listMatching(forge, pattern)) {
    if (
      before.has(found.id) ||
      findObstacle(found) !== undefined ||
      (await repositoryStore.byGiteaId(db, found.id))
    )
      continue;
    const { fullName: repository } = found;
    try {
      const request = { full_name: repository, monitor_issues: true, chorus_labels_only: true };
      const { id } = await bus.call(repositories.addRepository, request, { principal });
      log.info({ repository, pattern }, 'repository added by its pattern');
      await bus.call(organisations.introduceRepository, { id }, { principal });
    } catch (err) {
      log.warn({ err, repository, pattern }, 'repository of a pattern not added or not tried');
    }
  }
}
