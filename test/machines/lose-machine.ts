import assert from 'node:assert/strict';
import { type PrintLine } from '@whoosh/servers';
import { until } from '@whoosh/testkit';
import { type StackClients } from '../swarm/stack-clients.ts';
import { lastReport, underLoad } from '../swarm/under-load.ts';
import { dataIsComplete } from './data-is-complete.ts';
import { moveTo, orchestratorLeader, pulseLeader, swarmLeader } from './roles.ts';
import { servicesRun } from './services-run.ts';
import { type SwarmMachine } from './swarm.ts';

const AGENT_TIMEOUT_MS = 180_000;
const REPORT_TIMEOUT_MS = 60_000;
const POLL_MS = 200;

export interface DeployedMachines {
  /** The name of the stack in Docker. */
  readonly name: string;
  readonly stack: StackClients;
  readonly machines: readonly SwarmMachine[];
  readonly print: PrintLine;
}

/** Loses the machine that leads the swarm, the beat and the orchestrators, while an agent works on it. Later the machine returns. */
export async function loseMachine({ name, stack, machines, print }: DeployedMachines): Promise<void> {
  const leader = await until(async () => await swarmLeader(machines));
  const others = machines.filter((machine) => machine !== leader);
  const setOthers = async (availability: 'active' | 'pause') => {
    for (const other of others)
      await leader.docker('node', 'update', '--availability', availability, other.name);
  };
  await moveTo(leader, `${name}_pulse`, async () => await pulseLeader(stack, machines));
  // Meanwhile Docker starts new containers on this machine only.
  await setOthers('pause');
  await moveTo(leader, `${name}_orchestrator`, async () => await orchestratorLeader(stack, machines));

  await underLoad(stack, stack.rest.base, async () => {
    await until(async () => (await leader.docker('ps', '--quiet', '--filter', 'label=whoosh.team')) !== '', {
      timeoutMs: AGENT_TIMEOUT_MS,
      everyMs: POLL_MS,
      describe: `an agent works on ${leader.name}`,
    });
    await setOthers('active');
    assert.equal(await swarmLeader(machines), leader);
    assert.equal(await pulseLeader(stack, machines), leader);
    print(`losing ${leader.name}`);
    await leader.lose();
    await servicesRun(others, name);
    const last = await lastReport(stack);
    await until(async () => (await lastReport(stack)) > last, {
      timeoutMs: REPORT_TIMEOUT_MS,
      everyMs: POLL_MS,
      describe: 'a BarReport without the lost machine',
    });
    print(`the other machines run all services. Starting ${leader.name} again`);
    await leader.start();
    await servicesRun(machines, name);
    await dataIsComplete(stack);
    return stack;
  });
}
