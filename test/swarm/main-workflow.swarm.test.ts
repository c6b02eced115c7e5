/** The main workflow through the stack: agents are containers. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { dockerLines } from '@whoosh/launcher';
import { OtlpReceiver, until } from '@whoosh/testkit';
import {
  addRepository,
  councilBecomes,
  deploymentsOf,
  merge,
  openBrief,
  openTask,
  pullRequestReady,
  REPOSITORY,
  teamBecomes,
} from '../main-workflow/main-workflow.ts';
import { type DeployedStack, deployedStack } from './deployed-stack.ts';

let stack: DeployedStack;
let collector: OtlpReceiver;
beforeAll(async () => {
  const { hostname: host, port } = new URL(process.env['WHOOSH_OPENTELEMETRY_JAEGER_ENDPOINT'] ?? '');
  collector = await OtlpReceiver.start({ host, port: Number(port) });
  stack = await deployedStack();
  await addRepository(stack);
});
afterAll(async () => {
  await stack?.[Symbol.asyncDispose]();
  await collector?.[Symbol.asyncDispose]();
});

/** The containers of agents of this council or team, also those that have ended. */
async function agentContainers(kind: 'council' | 'team', id: string): Promise<string[]> {
  return await dockerLines(stack.docker, ['ps', '-aq', '--filter', `label=whoosh.${kind}=${id}`]);
}

test('a Design Brief becomes a council of containers that ratifies its artifacts', async () => {
  const brief = await openBrief(stack);
  const forming = await councilBecomes(stack, brief, 'active', 180_000);
  expect(await agentContainers('council', forming.id)).toHaveLength(
    (await deploymentsOf(stack, forming.id)).length,
  );
  const council = await councilBecomes(stack, brief, 'completed', 300_000);
  expect(council.artifacts.map(({ kind }) => kind).toSorted()).toEqual([
    'gate_tests',
    'kickoff_manifest',
    'scaffold_plan',
    'seminal_decision_record',
  ]);
  await until(async () => (await agentContainers('council', council.id)).length === 0, {
    timeoutMs: 90_000,
    everyMs: 500,
    describe: 'the containers of the council are removed',
  });
}, 600_000);

test('a task becomes a pull request, written in a container, and its trace shows the agent', async () => {
  const issue = await openTask(stack);
  const task = await pullRequestReady(stack, issue, 300_000);
  const path = `/repos/${REPOSITORY}/pulls/${task.pull_request.number}/files`;
  const files = await stack.gitea.send<{ filename: string }[]>('GET', path);
  expect(files.map(({ filename }) => filename)).toEqual(['src/total.ts']);
  await merge(stack, task.pull_request.number);
  const team = await teamBecomes(stack, issue, ['completed'], 60_000);
  // The agent does not reach the collector: the gateway forwards its spans.
  const { traceId } = await until(
    () => collector.spans.find(({ attributes }) => attributes['whoosh.task'] === task.id),
    { describe: 'a span of the agent' },
  );
  const ofTask = collector.spans.filter((span) => span.traceId === traceId);
  expect(ofTask.map(({ name }) => name)).toContain('create whoosh.task.opened.v1');
  await until(async () => (await agentContainers('team', team.id)).length === 0, {
    timeoutMs: 90_000,
    everyMs: 500,
    describe: 'the containers of the team are removed',
  });
}, 600_000);
