import { randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import { teams } from '@whoosh/contracts';
import { cloudEventOf, teamView } from '@whoosh/contracts/testing';
import { REPO, untilInForge } from './running-monitor.ts';
import { openWorkEnvironment } from './running-work.ts';

test('one comment and the task follow the position in the queue, and say so no longer after the work was stopped', async () => {
  await using on = await openWorkEnvironment();
  const { sql, bus, dev } = on.environment;
  const task = await on.newTask();
  const id = randomUUID();
  await sql.query(
    "insert into teams (id, task_id, attempt, name, strategy, status, confidence, classification, created_at, updated_at) values ($1, $2, 1, 't', 'minimal_viable', 'composed', 1, '{}', now(), now())",
    [id, task.id],
  );
  let revision = 0;
  const publish = async (more: Partial<teams.TeamView>, expected: RegExp) => {
    const change = { from: 'composed', to: 'composed', reason: 'test', by: 'test' };
    const data = { ...teamView({ id, task_id: task.id, revision: ++revision, ...more }), change };
    const event = cloudEventOf(teams.teamChanged, { id: randomUUID(), subject: id, data });
    await bus.publishToStream(teams.teamChanged.subject.at({ id }), event, { id: event.id });
    const ofTeam = async () => (await on.comments(1)).filter((body) => body.includes(':team -->'));
    await untilInForge(async () => expected.test((await ofTeam()).join()), { describe: String(expected) });
    expect(await ofTeam()).toHaveLength(1);
  };

  for (const position of [3, 1]) {
    const queued = { position, reason: 'all slots are taken' };
    await publish({ queued }, new RegExp(`^\\*\\*Queued\\*\\*, position ${position}: all slots are taken`));
    expect(await on.task()).toMatchObject({ status: 'assigned', queued });
  }
  await publish({ status: 'working' }, /works on this issue/);
  expect(await on.task()).not.toHaveProperty('queued');

  await publish({ status: 'working', queued: { position: 2, reason: 'again' } }, /Queued/);
  // A monitor of an earlier release changes the text, and leaves the notice of the text before it.
  await sql.query(
    `update issue_comments set notice = '{"code": "settled", "sha256": "former"}' where milestone = 'team'`,
  );
  await dev.removeLabel(REPO, 1, 'bzzz-task');
  await untilInForge(async () => (await on.task()).status === 'cancelled', { describe: 'the stop' });
  expect(await on.task()).not.toHaveProperty('queued');
  await publish({ status: 'cancelled' }, /^This task is no longer queued/);
});
