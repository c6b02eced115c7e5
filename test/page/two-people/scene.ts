/** Ada has work in a private repository, and Ben in a public one. Every text of Ada's work has a marker word. */
import { randomUUID } from 'node:crypto';
import { GiteaPerson, until } from '@whoosh/testkit';
import { BRIEF, TASK, TASK_FILE } from '../../main-workflow/gitea.ts';
import { councilBecomes, pullRequestReady, REPOSITORY } from '../../main-workflow/main-workflow.ts';
import { type Rest } from '../../main-workflow/rest.ts';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';

export const MARKER = 'zebrafish';
export const PRIVATE = `acme/${MARKER}`;
export const PUBLIC = REPOSITORY;
export const PASSWORD = 'a password of the test';
export const PUBLIC_TITLE = TASK.title;

export type EntityName =
  | 'repository'
  | 'task'
  | 'brief'
  | 'council'
  | 'artifact'
  | 'team'
  | 'deployment'
  | 'agent'
  | 'run';
export type Ids = Readonly<Record<EntityName, string>>;

export interface RepositoryIds {
  readonly private: string;
  readonly public: string;
}

export function operatorOf(whoosh: RunningWhoosh): GiteaPerson {
  const { gitea, gitea_password: password } = whoosh.run.file();
  return new GiteaPerson(gitea, { authorization: `Basic ${btoa(`operator:${password}`)}` });
}

/** Repeats the request with the same key, because a slow machine can answer before the result is known. */
async function create<Data>(rest: Rest, path: string, body: object): Promise<Data> {
  const key = { 'idempotency-key': randomUUID() };
  let error: string | undefined;
  const isCreated = async () => {
    const answer = await rest.send<Data>('POST', path, body, key);
    ({ error } = answer);
    return answer.status === 201 && answer;
  };
  return (
    await until(isCreated, { timeoutMs: 90_000, everyMs: 500, describe: () => `POST ${path} (${error})` })
  ).data;
}

/** Creates both people and the private repository in Gitea, and adds both repositories to WHOOSH. */
export async function prepareRepositories(whoosh: RunningWhoosh): Promise<RepositoryIds> {
  const operator = operatorOf(whoosh);
  for (const username of ['ada', 'ben']) {
    const user = { username, email: `${username}@example.com`, password: PASSWORD };
    await operator.send('POST', '/admin/users', { ...user, must_change_password: false });
  }
  await operator.send('POST', '/orgs/acme/repos', { name: MARKER, private: true, auto_init: true });
  await operator.addCollaborator(PRIVATE, 'ada');
  await operator.addCollaborator(PUBLIC, 'ben');
  const add = async (name: string) =>
    (await create<{ id: string }>(whoosh.rest, '/api/v1/repositories', { full_name: name })).id;
  return { private: await add(PRIVATE), public: await add(PUBLIC) };
}

/** Both people start their work themselves. Returns the ids of Ada's, and the id of Ben's task. */
export async function doWork(whoosh: RunningWhoosh, ids: RepositoryIds, ada: Rest, ben: Rest) {
  const start = async (person: Rest, id: string, issue: object) =>
    (await create<{ number: number }>(person, `/api/v1/repositories/${id}/issues`, issue)).number;
  const brief = await start(ada, ids.private, {
    kind: 'brief',
    title: `Design Brief: ${MARKER} portal`,
    body: `${BRIEF.body}\n${MARKER}`,
  });
  const task = await start(ada, ids.private, {
    kind: 'work',
    title: `Fix the ${MARKER} total`,
    body: TASK.body.replace(TASK_FILE, `src/${MARKER}.ts`),
  });
  const merged = await start(ada, ids.private, {
    kind: 'work',
    title: `Fix the ${MARKER} sum`,
    body: TASK.body,
  });
  const bens = await start(ben, ids.public, { kind: 'work', title: PUBLIC_TITLE, body: TASK.body });
  const other = { source_type: 'tracker', external_id: '1', title: `A ${MARKER} task from another source` };
  await whoosh.rest.as(whoosh.run.file().tokens.service).post('/api/v1/tasks/ingest', other);

  const own = await pullRequestReady(whoosh, task, 180_000, PRIVATE);
  const { pull_request: pull } = await pullRequestReady(whoosh, merged, 180_000, PRIVATE);
  await operatorOf(whoosh).merge(PRIVATE, pull.number);
  const publicTask = await pullRequestReady(whoosh, bens);
  const council = await councilBecomes(whoosh, brief, 'completed', 180_000, PRIVATE);
  const run = await startLongRun(whoosh, ids.private);
  await addQueueEntry(whoosh, own.id);
  await bookCost(whoosh, own.id, PRIVATE, `${MARKER}-model`, 7);
  await bookCost(whoosh, publicTask.id, PUBLIC, 'public-model', 2);
  for (const path of ['/api/v1/insights', '/api/v1/upkeep']) {
    const isNamed = async () => JSON.stringify(await whoosh.rest.get(path)).includes(PRIVATE);
    await until(isNamed, { timeoutMs: 60_000, everyMs: 500, describe: `${path} names the repository` });
  }
  const { rows } = await whoosh.database.query<{ id: string; agent_id: string }>(
    "select id, agent_id from deployments where task_id = $1 and role = 'executor'",
    [own.id],
  );
  const secret: Ids = {
    repository: ids.private,
    task: own.id,
    brief: council.task_id,
    council: council.id,
    artifact: council.artifacts[0]?.id ?? '',
    team: own.assigned_team_id ?? '',
    deployment: rows[0]?.id ?? '',
    agent: rows[0]?.agent_id ?? '',
    run,
  };
  return { secret, publicTask: publicTask.id };
}

/** The list of agents has only those that run. The agent of this run waits in a check until the test ends. */
async function startLongRun(whoosh: RunningWhoosh, repositoryId: string): Promise<string> {
  const files = { Makefile: 'test:\n\tsleep 500\n', '.whoosh.yaml': 'upkeep: {red_branch: report}\n' };
  await operatorOf(whoosh).commit(PRIVATE, { branch: 'main', files });
  const { id } = await whoosh.rest.post<{ id: string }>(`/api/v1/repositories/${repositoryId}/setup`, {});
  const query = 'select 1 from agents join deployments on deployments.id = deployment_id where owner_id = $1';
  const hasAgent = async () => (await whoosh.database.query(query, [id])).rowCount === 1;
  await until(hasAgent, { timeoutMs: 60_000, everyMs: 250, describe: 'the agent of the run has registered' });
  return id;
}

async function addQueueEntry(whoosh: RunningWhoosh, taskId: string): Promise<void> {
  await whoosh.database.query(
    `insert into merge_queue (task_id, attempt, repository_id, base_branch, pull_request, state, admitted_by, admitted_at,
       admission_number, admissions, spent, commits, feedback, tries, revision, changed_at)
     select id, attempt, repository_id, 'main', 3, 'removed', 'ada', now(), 1, '[]', '[]', $2, 0, 0, 1, now() from tasks where id = $1`,
    [taskId, JSON.stringify(['a'.repeat(40)])],
  );
}

/** The built-in agent calls no model. */
async function bookCost(
  whoosh: RunningWhoosh,
  taskId: string,
  repository: string,
  model: string,
  usd: number,
) {
  await whoosh.database.query(
    `insert into model_calls (id, agent_id, task_id, repository, provider, model, status, reserved_cost, cost, input_tokens,
       has_unknown_price, reserved_at, settled_at, repository_id)
     values ($1, 'agent', $2, $3, 'anthropic', $4, 'settled', $5, $5, 10, true, now(), now(), (select repository_id from tasks where id = $2))`,
    [randomUUID(), taskId, repository, model, usd * 1_000_000],
  );
}

/** The marker, and the id or name of everything that WHOOSH has stored for the private repository. */
export async function readSecrets(whoosh: RunningWhoosh, repositoryId: string): Promise<string[]> {
  const { rows } = await whoosh.database.query<{ id: string }>(
    `with own_tasks as (select id from tasks where repository_id = $1),
       own_runs as (select id from environment_runs where repository_id = $1),
       own_councils as (select id from councils where task_id in (table own_tasks)),
       own_deployments as (
         select id, agent_id from deployments where task_id in (table own_tasks) or owner_id in (table own_runs))
     select id::text from (
       table own_tasks union table own_runs union table own_councils
       union select id from own_deployments
       union select id from teams where task_id in (table own_tasks)
       union select id from council_artifacts where council_id in (table own_councils)
       union select id from agents where agent_id in (select agent_id from own_deployments)
     ) ids
     union select agent_id from own_deployments`,
    [repositoryId],
  );
  return [MARKER, repositoryId, ...rows.map(({ id }) => id)];
}
