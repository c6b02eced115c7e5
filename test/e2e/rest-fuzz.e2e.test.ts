/** The REST API with generated requests: every response is one that the OpenAPI document allows. `SEED=7` generates others. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { until } from '@whoosh/testkit';
import { addRepository, openBrief, openTask, REPOSITORY } from '../main-workflow/main-workflow.ts';
import { startWhoosh, type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { type ApiDocument } from '../rest-fuzz/api-document.ts';
import { type FuzzResult, runFuzz } from '../rest-fuzz/run-fuzz.ts';
import { type KnownValues } from '../rest-fuzz/schema-values.ts';

const SEED = Number(process.env['SEED'] ?? 1);
const REQUESTS_PER_OPERATION = 8;
/** The others need an agent with a seat, or a runtime for agents. */
const SERVED_OPERATIONS_MIN = 40;
const AGENT_ID = 'fuzz-agent';

let whoosh: RunningWhoosh;
let result: FuzzResult;
let pids: Readonly<Record<string, number>>;

/** The ids of the first objects in a list. */
async function idsOf(path: string): Promise<string[]> {
  const { items } = await whoosh.rest.get<{ items: { id: string }[] }>(path);
  return items.map(({ id }) => id);
}

async function existingObjects(): Promise<KnownValues> {
  await addRepository(whoosh);
  await openBrief(whoosh);
  await openTask(whoosh);
  const [councils, teams, tasks, repositories] = (await until(async () => {
    const lists = await Promise.all(
      ['councils', 'teams', 'tasks', 'repositories'].map((name) => idsOf(`/api/v1/${name}`)),
    );
    return lists.every(({ length }) => length > 0) && lists;
  })) as [string[], string[], string[], string[]];
  return {
    councilID: councils,
    teamID: teams,
    taskID: tasks,
    task_id: tasks,
    entityID: [...councils, ...teams, ...tasks],
    repoID: repositories,
    projectID: repositories,
    repository_id: repositories,
    full_name: [REPOSITORY, 'acme/storefront'],
    agentID: [AGENT_ID],
    agent_id: [AGENT_ID],
  };
}

beforeAll(async () => {
  // Without a runtime, valid requests start no agents on this machine.
  whoosh = await startWhoosh({
    inOneProcess: true,
    env: { WHOOSH_AGENT_RUNTIME: 'none', BACKBEAT_TEMPO_BPM: '60', DEV_AGENTS: '1', DEV_PULSES: '1' },
  });
  const { gateway, tokens } = whoosh.run.file();
  const known = await existingObjects();
  const { data: agent } = await whoosh.rest
    .as(tokens.service)
    .send<{ token: string }>('POST', '/api/v1/agents/register', {
      agent_id: AGENT_ID,
      capabilities: ['fuzz'],
    });
  ({ pids } = whoosh.run.file());
  const document = (await (await fetch(`${gateway}/openapi.json`)).json()) as ApiDocument;
  result = await runFuzz({
    base: gateway,
    document,
    tokens: { ...tokens, agent: agent.token },
    known,
    seed: SEED,
    requestsPerOperation: REQUESTS_PER_OPERATION,
  });
}, 240_000);
afterAll(async () => {
  await whoosh?.[Symbol.asyncDispose]();
});

test('every response is one that the document allows', () => {
  expect(result.problems, `SEED=${SEED}`).toEqual([]);
});

test('valid requests reach the services', () => {
  const isServed = (counts: ReadonlyMap<number, number>) => [...counts.keys()].some((status) => status < 300);
  expect([...result.statuses.values()].filter(isServed).length).toBeGreaterThan(SERVED_OPERATIONS_MIN);
});

test('no request stops a service', async () => {
  expect(whoosh.run.file().pids).toEqual(pids);
  await until(async () => (await fetch(`${whoosh.run.file().gateway}/health/ready`)).ok);
});
