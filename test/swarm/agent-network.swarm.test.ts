/** What an agent can read of the services that share its network. */
import { dockerCommand } from '@whoosh/launcher';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type DeployedStack, deployedStack } from './deployed-stack.ts';
import { scaleDown, scaleUp, scaledContainers } from './scale.ts';

const AGENTS = { role: 'network-tester', agents: 1 };

let stack: DeployedStack;
beforeAll(async () => {
  stack = await deployedStack();
  await scaleUp(stack, AGENTS);
});
afterAll(async () => {
  await scaleDown(stack, AGENTS.role);
  await stack[Symbol.asyncDispose]();
});

/** The status of the response that an agent gets, or `none`. */
async function statusFor(url: string): Promise<string> {
  const [agent = ''] = await scaledContainers(stack);
  const program = `fetch('${url}').then(({ status }) => console.log(status), () => console.log('none'))`;
  // Without the proxy, which refuses internal addresses.
  return await dockerCommand(stack.docker, [
    'exec',
    '-e',
    'NODE_USE_ENV_PROXY=',
    agent,
    'node',
    '-e',
    program,
  ]);
}

test.each([
  ['http://whoosh:8080/health', '200'],
  ['http://whoosh:8090/metrics', '401'],
  ['http://egress:3128/refused', '200'],
  ['http://egress:8096/metrics', '401'],
  ['http://whoosh:8080/metrics/targets', '401'],
])('an agent gets from %s: %s', async (url, status) => {
  expect(await statusFor(url)).toBe(status);
});

test('outside of a sandbox, a program of the container can do what the test of the own image forbids', async () => {
  const [agent = ''] = await scaledContainers(stack);
  const script =
    'cat /run/secrets/agent_token /proc/1/environ >/dev/null && kill -0 1 && touch "$WHOOSH_WORK_DIR/planted" && echo yes';
  expect(await dockerCommand(stack.docker, ['exec', agent, 'sh', '-c', script])).toBe('yes');
});
