import { randomUUID } from 'node:crypto';
import { type agents, type Principal, tasks } from '@whoosh/contracts';
import { agentSeat } from '@whoosh/contracts/testing';
import { ON_GITEA, until } from '@whoosh/testkit';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { REPO, untilInForge } from './running-monitor.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

const WAIT = { reason: 'The provider is overloaded.', since: '2026-01-01T11:00:00+01:00', until: null };
const OWNERS = {
  team: "insert into teams (id, task_id, attempt, name, strategy, status, confidence, classification, created_at, updated_at) values ($1, $2, 1, 't', 'minimal_viable', 'working', 1, '{}', now(), now())",
  council:
    "insert into councils (id, task_id, attempt, project_name, title, strategy, status, seat_deadline_at, created_at, updated_at) values ($1, $2, 1, 'p', 't', 'k', 'active', now(), now(), now())",
};

let on: WorkEnvironment;
beforeEach(async ({ task }) => {
  on = await openWorkEnvironment(task);
});
afterEach(async () => {
  await on[Symbol.asyncDispose]();
});

/** Opens a task with a council or team. Returns a function that gives an agent a seat in it. */
async function start(kind: keyof typeof OWNERS) {
  const { id: taskId } = await on.newTask();
  const ownerId = randomUUID();
  const column = kind === 'team' ? 'assigned_team_id' : 'council_id';
  await on.environment.sql.query(OWNERS[kind], [ownerId, taskId]);
  await on.environment.sql.query(`update tasks set ${column} = $1`, [ownerId]);
  return (
    more: Partial<agents.AgentSeat>,
    by: 'deployment_id' | 'assignment_id' = 'deployment_id',
  ): Principal => {
    const id = randomUUID();
    on.seats.set(id, agentSeat({ task_id: taskId, owner_kind: kind, owner_id: ownerId, ...more }));
    return { kind: 'agent', id: `agent-${on.seats.size}`, role: 'agent', [by]: id, generation: 1 };
  };
}

const report = (principal: Principal, wait: tasks.ProviderWait | null, agentId = principal.id) =>
  on.environment.bus.call(tasks.reportWait, { agent_id: agentId, wait }, { principal });

/** Waits until the issue has exactly these comments. */
const untilComments = (...parts: readonly string[]) =>
  untilInForge(
    async () => {
      const all = await on.comments(1);
      return all.length === parts.length && parts.every((part, at) => all[at]?.includes(part)) && all;
    },
    { describe: `the comments ${parts.join(', ')}` },
  );

test(
  'five members of a council share one comment, which shows the text of the provider as text',
  ON_GITEA,
  async () => {
    const seat = await start('council');
    const members = ['a', 'b', 'c', 'd', 'e'].map((role) => seat({ role, round: 0 }));
    const reason = '` @dev\n\n# fixes #1 <img src=x> [pay](https://pay.test) https://pay.test a@pay.test `';
    const wait = { ...WAIT, reason, until: '2026-01-01T12:30:00Z' };
    await Promise.all(members.map((member) => report(member, wait)));
    const { revision, provider_wait: shown } = await on.task();
    expect(shown).toMatchObject({ since: '2026-01-01T10:00:00.000Z', roles: ['a', 'b', 'c', 'd', 'e'] });
    await Promise.all(members.map((member) => report(member, wait)));
    expect((await on.task()).revision).toBe(revision);

    const [comment] = await untilComments('since 2026-01-01 10:00 UTC: `a`, `b`, `c`, `d`, `e`.');
    expect(comment).toContain('tries again at 2026-01-01 12:30 UTC');
    const { gitea } = on.environment;
    const page = await (
      await fetch(`${gitea.url}/api/v1/markdown`, {
        method: 'POST',
        headers: {
          'content-type': 'application/json',
          authorization: `token ${await gitea.createToken('dev')}`,
        },
        body: JSON.stringify({ Text: comment, Mode: 'comment', Context: `/${REPO}` }),
      })
    ).text();
    expect(page).toMatch(
      /<blockquote>\s*<p[^>]*><code[^>]*>[^<]*pay\.test[^<]*<\/code><\/p>\s*<\/blockquote>/,
    );
    expect(page).not.toMatch(/<(a|img|h1)\b/);

    for (const member of members.slice(1)) await report(member, null);
    await untilComments('UTC: `a`.');
    await report(members[0]!, null);
    expect(await on.task()).toMatchObject({
      provider_wait: null,
      provider_wait_ended_at: expect.any(String) as string,
    });
    await untilComments('has ended.** It lasted from 2026-01-01 10:00 UTC');
  },
);

test('only the agent that holds the seat reports, and its wait ends without its report when it is gone', async () => {
  const seat = await start('team');
  const executor = seat({ role: 'executor', round: 1 });
  const refused = [
    report(executor, WAIT, 'agent-2'),
    report({ kind: 'agent', id: 'agent-9', role: 'agent' }, WAIT),
    report(seat({ generation: 2 }), WAIT),
    report(seat({ has_ended: true }), WAIT),
    report(seat({ owner_kind: 'pool', task_id: null }), WAIT),
  ];
  const codes = await Promise.all(refused.map((call) => call.catch(({ code }: { code: string }) => code)));
  expect(codes).toEqual(refused.map(() => 'permission_denied'));
  await report(seat({ owner_id: randomUUID() }), WAIT);
  expect((await on.task()).provider_wait).toBeNull();

  await report(executor, WAIT);
  await untilComments('The end is unknown');
  const id = executor.deployment_id!;
  on.seats.set(id, { ...on.seats.get(id)!, generation: 2 });
  await untilComments('has ended');
  expect((await on.task()).provider_wait).toBeNull();

  const reviewer = seat({ role: 'reviewer', round: 2 }, 'assignment_id');
  await report(reviewer, WAIT);
  await untilComments('has ended', '`reviewer`');
  await on.environment.sql.query(
    "update provider_waits set reported_at = reported_at - interval '3 minutes'",
  );
  await untilComments('has ended', 'has ended');

  await report(reviewer, WAIT);
  await untilComments('has ended', '`reviewer`');
  await on.dev.editIssue(REPO, 1, { state: 'closed' });
  await until(async () => (await on.task()).issue_state === 'closed', { describe: 'the closed issue' });
  expect((await on.task()).provider_wait).toBeNull();
  await report(reviewer, WAIT);
  expect((await on.task()).provider_wait).toBeNull();
  await untilComments('has ended', 'has ended');
});
