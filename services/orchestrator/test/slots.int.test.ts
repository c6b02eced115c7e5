import { agents, councils, deployments, type Principal, teams } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { startComposition } from './composition.ts';
import { newProfile } from './domain-fixtures.ts';
import { stubbornRuntime } from './stubborn-runtime.ts';
import { composedTeam, formingCouncil, startTestEnvironment } from './test-environment.ts';

test(
  'the members of a council and a task share one slot, also across a restart',
  { timeout: 90_000 },
  async () => {
    await using resources = new AsyncDisposableStack();
    const environment = resources.use(await startTestEnvironment());
    const { runtime } = resources.use(await stubbornRuntime());
    const bus = await environment.newBus('gateway');
    const council = formingCouncil(environment.task.id, ['product-manager', 'eng-lead']);
    (await environment.newBus('council')).serve(councils.getCouncil, async () => council);
    const start = () =>
      startComposition(environment, { runtime, profiles: [newProfile({ id: 'claude', agents_max: 1 })] });
    let orchestrator = await start();
    resources.defer(() => orchestrator[Symbol.asyncDispose]());
    const deployed = async (
      ownerId: string,
      count: number,
      isExpected: (one: deployments.DeploymentView) => boolean,
    ) =>
      await until(
        async () => {
          const { items } = await bus.call(deployments.listDeployments, { owner_id: ownerId, limit: 9 });
          return items.length === count && items.every(isExpected) ? items : undefined;
        },
        { timeoutMs: 30_000 },
      );
    const ask = async (
      member: deployments.DeploymentView,
      wanted: boolean,
      more: Partial<Principal> = {},
    ) => {
      const { agent_id: id, generation } = member;
      const principal = {
        kind: 'agent',
        id,
        role: 'agent',
        deployment_id: member.id,
        generation,
        ...more,
      } as const;
      return (await bus.call(agents.requestSlot, { agent_id: id, wanted }, { principal })).granted;
    };

    await environment.publishEvent(councils.councilForming, council);
    const members = await deployed(council.id, 2, ({ status }) => status === 'running');
    const [first, second] = [members[0]!, members[1]!];
    await until(() => ask(first, true));
    expect(await ask(second, true)).toBe(false);
    await deployed(council.id, 2, ({ turn }) => turn === 'working' || turn === 'queued');
    const team = composedTeam(environment.task.id, 'profile:claude');
    await environment.publishEvent(teams.teamComposed, team);
    await deployed(team.id, 1, ({ queue_position: position }) => position === 1);

    await orchestrator[Symbol.asyncDispose]();
    orchestrator = await start();
    for (const other of [{ generation: 9 }, { id: second.agent_id }, { deployment_id: undefined }])
      await expect(ask(first, false, other)).rejects.toMatchObject({ code: 'permission_denied' });
    expect([await ask(first, true), await ask(second, true)]).toEqual([true, false]);
    await ask(first, false);
    await until(() => ask(second, true));
    await ask(second, false);
    await deployed(team.id, 1, ({ status }) => status === 'running');
    expect(await ask(first, true)).toBe(false);
    await environment.publishEvent(teams.teamCancelled, { ...team, status: 'cancelled', revision: 9 });
    await until(() => ask(first, true), { timeoutMs: 30_000 });
    expect((await runtime.list()).map(({ deploymentId }) => deploymentId).toSorted()).toEqual(
      [first.id, second.id].toSorted(),
    );
  },
);
