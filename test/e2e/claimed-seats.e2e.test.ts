/** Two running agents claim the open seats of a team, get their assignments one after the other, and finish the task together. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type assignments, type ReplyOf, type teams, type work } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { addRepository, REPOSITORY, teamBecomes } from '../main-workflow/main-workflow.ts';
import { type Rest } from '../main-workflow/rest.ts';
import { startWhoosh, type RunningWhoosh } from '../main-workflow/running-whoosh.ts';

const HEARTBEAT_MS = 2_000;
const ISSUE = {
  title: 'Add an export in TypeScript',
  body: 'Deploy it with Docker and document it in the README. Rows come from Postgres.',
  labels: ['bzzz-task'],
} as const;

let whoosh: RunningWhoosh;

beforeAll(async () => {
  const cook = { id: 'cook', agent: 'builtin', capabilities: ['cooking'] };
  whoosh = await startWhoosh({
    inOneProcess: true,
    env: {
      BACKBEAT_TEMPO_BPM: '60',
      DEV_AGENTS: '0',
      DEV_PULSES: '1',
      // No agent that WHOOSH could start is suitable, so the seats stay open.
      WHOOSH_AGENTS: JSON.stringify({ agents: [cook] }),
      WHOOSH_COMPOSER_DEFAULT_STRATEGY: 'balanced_standard',
    },
  });
  await addRepository(whoosh);
}, 240_000);
afterAll(async () => {
  await whoosh?.[Symbol.asyncDispose]();
});

/** An agent of an operator. It sends heartbeats over REST until the test ends. */
async function register(id: string, capabilities: string[]): Promise<Disposable & { readonly rest: Rest }> {
  const service = whoosh.rest.as(whoosh.run.file().tokens.service);
  const { token } = await service.post<{ token: string }>('/api/v1/agents/register', {
    agent_id: id,
    capabilities,
  });
  const rest = whoosh.rest.as(token);
  const beat = () => rest.send('PUT', `/api/v1/agents/${id}/status`, { status: 'online', activity: 'idle' });
  const timer = setInterval(() => void beat().catch(() => undefined), HEARTBEAT_MS);
  return { rest, [Symbol.dispose]: () => clearInterval(timer) };
}

/** Accepts the assignment that the agent gets, and returns a client with its token. */
async function acceptAssignment(agent: Rest): Promise<{ role: string; worker: Rest; token: string }> {
  type Items = ReplyOf<typeof assignments.listAssignments>;
  const offered = await until(
    async () => (await agent.get<Items>('/api/v1/assignments?status=offered')).items[0],
    {
      timeoutMs: 60_000,
      everyMs: 250,
      describe: 'an assignment for the agent',
    },
  );
  const { id, epoch, seat } = offered;
  const { token = '' } = await agent.post<ReplyOf<typeof assignments.acceptAssignment>>(
    `/api/v1/assignments/${id}/accept`,
    { epoch },
  );
  expect(await agent.get(`/api/v1/assignments/${id}`)).toMatchObject({ status: 'accepted' });
  return { role: seat?.role ?? '', worker: whoosh.rest.as(token), token };
}

/** Pushes one commit through the gateway, as an agent does. Returns its id. */
async function push(branch: string, token: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-clone-'));
  const login = `http.extraHeader=Authorization: Basic ${btoa(`agent:${token}`)}`;
  const git = async (...args: string[]) =>
    (await promisify(execFile)('git', ['-C', folder, '-c', login, ...args])).stdout.trim();
  try {
    await git('clone', '--quiet', `${whoosh.run.file().gateway}/git/${REPOSITORY}.git`, '.');
    await git('checkout', '--quiet', '-b', branch);
    await writeFile(join(folder, 'export.ts'), 'export const rows = [];\n');
    await git('add', '.');
    await git(
      '-c',
      'user.name=ada',
      '-c',
      'user.email=ada@example.com',
      'commit',
      '--quiet',
      '-m',
      'Add export',
    );
    await git('push', '--quiet', 'origin', branch);
    return await git('rev-parse', 'HEAD');
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

test('each agent that has claimed a seat gets its assignment', async () => {
  using ada = await register('ada', ['typescript']);
  using ben = await register('ben', ['testing', 'docker', 'docs']);
  const { number } = await whoosh.gitea.open(REPOSITORY, ISSUE);
  const { id, task_id: taskId } = await teamBecomes(whoosh, number, ['waiting']);
  const claim = (agent: Rest, agentId: string, role: string) =>
    agent.send<teams.TeamView>('POST', `/api/v1/teams/${id}/claims`, { agent_id: agentId, role });
  const seats = async () =>
    (await whoosh.rest.get<teams.TeamView>(`/api/v1/teams/${id}`)).members.map((one) => one.agent_id);

  expect(await claim(ada.rest, 'ada', 'executor')).toMatchObject({
    status: 200,
    data: { status: 'waiting' },
  });
  expect(await seats()).toEqual(['ada', null]);
  expect(await claim(ben.rest, 'ben', 'executor')).toMatchObject({ status: 409, code: 'taken' });
  expect(await claim(ben.rest, 'ben', 'reviewer')).toMatchObject({
    status: 200,
    data: { status: 'composed' },
  });
  expect(await seats()).toEqual(['ada', 'ben']);

  // The route of existing agents claims the same seat.
  const [project] = (await whoosh.rest.get<{ items: { id: string }[] }>('/api/v1/projects')).items;
  const path = `/api/v1/projects/${project?.id}/tasks/${number}/claim`;
  expect(await ada.rest.send('POST', path, {})).toMatchObject({ status: 200, data: { id } });

  const first = await acceptAssignment(ada.rest);
  expect(first.role).toBe('executor');
  await teamBecomes(whoosh, number, ['working'], 30_000);
  const { attempt, branch } = await first.worker.get<work.TaskWork>(`/api/v1/tasks/${taskId}/work`);
  const head = await push(branch, first.token);
  const result = { attempt, head, feedback: 0 };
  await first.worker.post(`/api/v1/tasks/${taskId}/results`, {
    ...result,
    round: 1,
    outcome: 'done',
    agent: 'ada',
    summary: 'Added the export.',
  });

  const second = await acceptAssignment(ben.rest);
  expect(second.role).toBe('reviewer');
  await second.worker.post(`/api/v1/tasks/${taskId}/reviews`, {
    ...result,
    round: 2,
    outcome: 'approved',
    agent: 'ben',
    summary: 'It works.',
  });
  const done = await teamBecomes(whoosh, number, ['in_review'], 60_000);
  expect(done.members).toMatchObject([{ agent_id: 'ada' }, { agent_id: 'ben' }]);

  expect(await whoosh.rest.send('POST', `/api/v1/tasks/${taskId}/cancel`, {})).toMatchObject({ status: 202 });
  await teamBecomes(whoosh, number, ['cancelled'], 30_000);
}, 240_000);
