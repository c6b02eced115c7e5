import { claimedWork, type Principal, tasks, work } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { REPO } from './running-monitor.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

const OTHER = 'acme/other';

/** Opens an issue, and lets an executor read its work. */
async function begin(on: WorkEnvironment, title: string, repository = REPO) {
  const { bus, dev } = on.environment;
  await dev.createIssue(repository, { title, body: 'Do it.', labels: ['bzzz-task'] });
  const task = await until(async () =>
    (await bus.call(tasks.listTasks, { limit: 20 })).items.find((one) => one.title === title),
  );
  const seatFor = (round: number, role?: string): Principal => {
    const principal = on.agentFor(task, round, role);
    const seatId = principal.deployment_id ?? '';
    on.seats.set(seatId, { ...on.seats.get(seatId)!, agent_id: `${title}-${round}` });
    return principal;
  };
  const principal = seatFor(1);
  const read = async (as = principal) =>
    (await bus.call(work.getWork, { id: task.id }, { principal: as })).claims;
  const nothing = { notices: [], checks: [], has_checks: false, answers: [], feedback: 0, head: null };
  const result = {
    ...nothing,
    id: task.id,
    attempt: task.attempt,
    round: 1,
    agent: 'a',
    summary: 'Nothing to do.',
  };
  return {
    id: task.id,
    principal,
    seatFor,
    read,
    claims: await read(),
    end: (outcome: 'no_change' | 'failed') =>
      bus.call(work.submitResult, { ...result, outcome }, { principal }),
    overlaps: async (as = principal) =>
      (await bus.call(claimedWork.listOverlaps, { id: task.id }, { principal: as })).items,
  };
}

test('promises and overlaps come only from the tasks of the same repository', async () => {
  await using on = await openWorkEnvironment();
  const { bus, forge, sql } = on.environment;
  await forge.createRepository(OTHER);
  await forge.admin.addCollaborator(OTHER, 'whoosh', 'admin');
  await forge.admin.addCollaborator(OTHER, 'dev', 'write');
  await on.environment.addRepository(OTHER);
  const earlier = [
    await begin(on, 'a'),
    await begin(on, 'b'),
    await begin(on, 'c'),
    await begin(on, 'd'),
  ] as const;
  const [a, b, c, d] = earlier;
  const foreign = await begin(on, 'foreign', OTHER);
  expect(a.claims).toEqual({ repository: d.claims?.repository, seconds_left: null });
  expect(foreign.claims?.repository).not.toBe(a.claims?.repository);

  // Each agent that the monitor asks about names the same file.
  const taskOf = new Map([...earlier.entries()].map(([index, { id }]) => [`${'abcd'[index]}-1`, id]));
  taskOf.set('foreign-1', foreign.id);
  bus.serve(claimedWork.listSharedFiles, async ({ others }) => ({
    items: others.map((id) => ({
      agent_id: id,
      task_id: taskOf.get(id) ?? '',
      files: ['a.ts'],
      later: 'own' as const,
    })),
  }));
  await bus.flush();
  await sql.query(`update task_rounds set began_at = began_at - interval '100 minutes'`);
  await a.end('no_change');
  await b.end('no_change');
  expect(await d.overlaps()).toEqual([{ task_id: c.id, number: 3, title: 'c', files: ['a.ts'] }]);
  expect(await foreign.overlaps()).toEqual([]);
  await expect(d.overlaps(foreign.principal)).rejects.toMatchObject({ code: 'permission_denied' });

  await c.end('failed');
  await foreign.end('no_change');
  expect((await begin(on, 'after-two')).claims?.seconds_left).toBeNull();
  await d.end('no_change');
  const next = await begin(on, 'after-three');
  expect(next.claims?.seconds_left).toBeGreaterThan(140 * 60);

  // A host that starts again gets the rest of the same promise.
  await sql.query(`update task_rounds set began_at = began_at - interval '1 day' where task_id = $1`, [
    next.id,
  ]);
  expect((await next.read())?.seconds_left).toBeLessThan(0);
  const reviewer = next.seatFor(2, 'reviewer');
  expect(await next.read(reviewer)).toEqual({ seconds_left: null });
  expect(await next.overlaps(reviewer)).toEqual([]);
});
