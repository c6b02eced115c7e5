import { type scaling } from '@whoosh/contracts';
import { dockerLines } from '@whoosh/launcher';
import { until } from '@whoosh/testkit';
import { type DeployedStack } from './deployed-stack.ts';

/** More than any test starts. */
const AGENTS_MAX = 10;

/** Starts agents, and waits until they work. */
export async function scaleUp(
  stack: DeployedStack,
  request: { readonly role: string; readonly agents: number },
): Promise<void> {
  const { id } = await stack.rest.post<scaling.ScalingOperationView>('/api/v1/scaling/scale-up', request);
  const path = `/api/v1/scaling/operations/${id}`;
  await until(async () => (await stack.rest.get<scaling.ScalingOperationView>(path)).status !== 'running', {
    timeoutMs: 150_000,
    everyMs: 250,
    describe: `${request.agents} agents with the role ${request.role} work`,
  });
}

/** Removes all agents with this role, and waits until no container of scaling is left: the next test counts its own. */
export async function scaleDown(stack: DeployedStack, role: string): Promise<void> {
  await stack.rest.post('/api/v1/scaling/scale-down', { role, agents: AGENTS_MAX });
  await until(async () => (await scaledContainers(stack)).length === 0, {
    timeoutMs: 60_000,
    everyMs: 500,
    describe: 'the containers of scaling are removed',
  });
}

/** The running containers of all agents that scaling has started. */
export async function scaledContainers(stack: DeployedStack): Promise<string[]> {
  return await dockerLines(stack.docker, ['ps', '-q', '--filter', 'label=whoosh.pool']);
}
