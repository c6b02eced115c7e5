/** Waves of containers: an image that breaks during the roll-out. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type deployments, type scaling } from '@whoosh/contracts';
import { dockerCommand } from '@whoosh/launcher';
import { until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type DeployedStack, deployedStack } from './deployed-stack.ts';
import { scaleDown, scaledContainers } from './scale.ts';

const IMAGE = process.env['WHOOSH_AGENT_IMAGE'] ?? '';
const WORKING_IMAGE = `${IMAGE}-working`;
const BROKEN_IMAGE = `${IMAGE}-exits`;
const ROLE = 'wave-tester';

let stack: DeployedStack;
beforeAll(async () => {
  stack = await deployedStack();
  await dockerCommand(stack.docker, ['tag', IMAGE, WORKING_IMAGE]);
  await buildBrokenImage();
});
afterAll(async () => {
  await dockerCommand(stack.docker, ['tag', WORKING_IMAGE, IMAGE]);
  await scaleDown(stack, ROLE);
  // Docker may still have an ended container of the broken image.
  await dockerCommand(stack.docker, ['rmi', '--force', WORKING_IMAGE, BROKEN_IMAGE]);
  await stack[Symbol.asyncDispose]();
});

async function buildBrokenImage(): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-broken-'));
  await writeFile(join(folder, 'Dockerfile'), `FROM ${WORKING_IMAGE}\nENTRYPOINT ["false"]\n`);
  await dockerCommand(stack.docker, ['build', '--quiet', '--tag', BROKEN_IMAGE, folder]);
  await rm(folder, { recursive: true });
}

test('a broken image before wave 2 of 4 stops the roll-out: wave 2 is removed, and wave 1 is untouched', async () => {
  const path = '/api/v1/scaling/operations';
  const request = { role: ROLE, agents: 7, wave_size: 2, stagger_beats: 20 };
  const { id } = await stack.rest.post<scaling.ScalingOperationView>('/api/v1/scaling/scale-up', request);
  let operation: scaling.ScalingOperationView | undefined;
  const becomes = async (isReached: (view: scaling.ScalingOperationView) => boolean) => {
    await until(
      async () =>
        isReached((operation = await stack.rest.get<scaling.ScalingOperationView>(`${path}/${id}`))),
      { timeoutMs: 120_000, everyMs: 200, describe: () => JSON.stringify(operation) },
    );
  };
  await becomes(({ waves }) => waves[0]?.status === 'passed');
  const first = await scaledContainers(stack);
  expect(first).toHaveLength(1);
  // An upgrade with a mistake replaces the image of agents.
  await dockerCommand(stack.docker, ['tag', BROKEN_IMAGE, IMAGE]);

  await becomes(({ status }) => status !== 'running');
  expect(operation).toMatchObject({
    status: 'failed',
    waves: [{ status: 'passed' }, { status: 'rolled_back' }],
  });
  const untouched = await until(
    async () => {
      const { items } = await stack.rest.get<{ items: deployments.DeploymentView[] }>(
        `/api/v1/deployments?owner_id=${id}&limit=50`,
      );
      const second = items.filter(({ wave }) => wave === 2);
      const isRemoved = second.length === 2 && second.every(({ status }) => status === 'removed');
      return isRemoved && items.filter(({ wave }) => wave === 1);
    },
    { timeoutMs: 60_000, everyMs: 500, describe: 'the agents of wave 2 are removed' },
  );
  expect(await scaledContainers(stack), `wave 1: ${JSON.stringify(untouched)}`).toEqual(first);
}, 400_000);
