import { randomUUID } from 'node:crypto';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { agents, councils, repositories, tasks, usage } from '@whoosh/contracts';
import { agentView, cloudEventOf } from '@whoosh/contracts/testing';
import { sha256Hex } from '@whoosh/stdx';
import { until } from '@whoosh/testkit';
import { REPO, untilInGitea } from './running-monitor.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

const COUNCIL = '018f0000-0000-7000-8000-0000000000c1';
const TIME = '2026-01-01T00:00:00Z';
const PLAN = `# Plan

## Steps

1. Write \`a.md\`.

   \`\`\`md
   # A for @dev
   \`\`\`
2. Write \`b.md\`.
`;
const CONTENTS = { scaffold_plan: PLAN, kickoff_manifest: '{}', gate_tests: 'Feature: a' };

let on: WorkEnvironment;
let profiles: agents.AgentView[];
beforeEach(async () => {
  on = await openWorkEnvironment();
  const { bus } = on.environment;
  profiles = [agentView({ agent_id: 'profile:builtin', source: 'profile' })];
  bus.serve(agents.listAgents, async () => ({ items: profiles, next_cursor: null, discovered_count: 0 }));
  const tokens = { input: 1, cache_read: 0, cache_write: 0, output: 1 };
  const spent = { calls: 1, tokens, cost_usd: 0.25, items: [], budgets: [] };
  bus.serve(usage.usageSummary, async () => spent);
  bus.serve(councils.getCouncil, async () => councilOf(await brief()));
  bus.serve(councils.getArtifact, async ({ artifact_id: id }) => {
    const found = artifacts().find((artifact) => artifact.id === id)!;
    return { ...found, content: CONTENTS[found.kind as keyof typeof CONTENTS] };
  });
});
afterEach(async () => {
  await on[Symbol.asyncDispose]();
});

function artifacts(): councils.ArtifactView[] {
  return Object.entries(CONTENTS).map(([kind, content], at) => ({
    id: `018f0000-0000-7000-8000-0000000000a${at}`,
    council_id: COUNCIL,
    kind: kind as councils.ArtifactView['kind'],
    version: 1,
    media_type: 'text/markdown',
    sha256: sha256Hex(content),
    bytes: content.length,
    path: `docs/${kind}.md`,
    ucxl_address: 'ucxl://a',
    author_agent_id: 'lead-1',
    author_role: 'eng-lead',
    ratified: true,
    votes_yes: 1,
    votes_no: 0,
    created_at: TIME,
  }));
}

const councilOf = (task: tasks.TaskView): councils.CouncilView => ({
  id: COUNCIL,
  council_id: COUNCIL,
  task_id: task.id,
  attempt: task.attempt,
  project_name: REPO,
  title: task.title,
  core_agents: [],
  optional_agents: [],
  strategy: 'kickoff',
  status: 'completed',
  reason: null,
  round: null,
  artifacts: artifacts(),
  seat_deadline_at: TIME,
  revision: 9,
  created_at: TIME,
  updated_at: TIME,
});
const taskOf = async (number: number) =>
  (await on.environment.bus.call(tasks.listTasks, { limit: 50 })).items.find(
    (task) => task.number === number,
  );
const brief = async () => (await taskOf(1))!;
const issues = () => on.environment.dev.issues(REPO);
const comments = () => on.comments(1);
const labelled = async () =>
  (await issues()).filter(({ labels }) => labels.some(({ name }) => name === 'bzzz-task'));

async function completeCouncil(beforeItsEnd = () => {}): Promise<void> {
  const issue = { title: 'Design Brief: Links', labels: ['chorus-entrypoint'] };
  await on.environment.dev.createIssue(REPO, issue);
  await until(async () => (await taskOf(1))?.kind === 'brief', { describe: 'the brief' });
  const task = await brief();
  const { sql, bus } = on.environment;
  await sql.query(
    "insert into councils (id, task_id, attempt, project_name, title, strategy, status, seat_deadline_at, created_at, updated_at) values ($1, $2, 1, 'p', 't', 'k', 'completed', now(), now(), now())",
    [COUNCIL, task.id],
  );
  beforeItsEnd();
  const change = { from: 'active', to: 'completed', reason: 'test', by: 'test' };
  const data = { ...councilOf(task), change };
  const event = cloudEventOf(councils.councilCompleted, { id: randomUUID(), subject: COUNCIL, data });
  await bus.publishToStream(councils.councilCompleted.subject.at({ id: COUNCIL }), event, { id: event.id });
}

test('a merged plan becomes issues, and each one starts when the one before it is closed', async () => {
  await completeCouncil();
  await untilInGitea(async () => (await comments()).some((body) => body.includes('has the plan')));
  const [pull] = await on.pulls();
  expect(pull).toMatchObject({ title: 'Plan for Links', state: 'open' });
  expect((await brief()).pull_request).toMatchObject({ number: pull!.number, state: 'open' });
  expect(pull!.body).toContain('1. Write a.md\n2. Write b.md');
  expect(pull!.body).toContain('Cost: $0.25');
  const files = await on.as<{ filename: string }[]>('dev', 'GET', `/pulls/${pull!.number}/files`);
  expect(files.map(({ filename }) => filename).toSorted()).toEqual([
    'docs/kickoff/1-links/gate-tests.md',
    'docs/kickoff/1-links/kickoff-manifest.md',
    'docs/kickoff/1-links/scaffold-plan.md',
  ]);
  // The response to the first issue is lost.
  const path = `/repos/${REPO}/issues`;
  on.environment.proxy.setFaults({ path, method: 'POST', status: 500, takesEffect: true, times: 1 });
  await on.environment.dev.merge(REPO, pull!.number);
  await until(async () => (await on.environment.sql.query('select 1 from kickoff_steps')).rowCount === 2);
  await untilInGitea(async () => {
    await on.environment.sql.query('update kickoffs set due_at = now()');
    return (await labelled()).length === 1;
  });
  expect((await brief()).pull_request).toMatchObject({ number: pull!.number, state: 'merged' });
  const [, first, second, ...more] = await issues();
  expect(more).toEqual([]);
  expect([first!.title, second!.title]).toEqual(['Write a.md', 'Write b.md']);
  expect(first!.body).toContain('```md\n# A for @dev\n```');
  await until(async () => (await taskOf(first!.number))?.kind === 'work', { describe: 'the first step' });

  await on.as('dev', 'PATCH', `/issues/${first!.number}`, { state: 'closed' });
  await until(async () => (await taskOf(second!.number))?.kind === 'work', { describe: 'the second step' });
  await on.as('dev', 'PATCH', `/issues/${second!.number}`, { state: 'closed' });
  await untilInGitea(async () => (await comments()).some((body) => body.includes('2 of 2 steps are done')));
  expect((await comments()).filter((body) => body.includes('steps are done'))).toHaveLength(1);
  expect(await issues()).toHaveLength(3);
  expect(await on.pulls()).toHaveLength(1);
});

test("without a coding agent, the council's documents stay in WHOOSH, also when one is added later", async () => {
  const { sql, proxy, bus } = on.environment;
  const hasEnded = async () =>
    (await sql.query('select 1 from kickoffs where due_at is null and pull_request is null')).rowCount === 1;
  const later = profiles;
  profiles = [];
  await completeCouncil(() => proxy.setFaults({ path: '/*', status: 503 }));
  await until(hasEnded, { describe: 'the comparison' });
  profiles = later;
  proxy.setFaults();
  const [repository] = (await bus.call(repositories.listRepositories, { limit: 1 })).items;
  const { id } = repository!;
  await bus.call(repositories.syncRepository, { id, full: true });
  const isScanned = async () => (await bus.call(repositories.getRepository, { id })).scan === null;
  await until(isScanned, { describe: 'the scan' });
  expect(await hasEnded()).toBe(true);
  expect(await on.pulls()).toEqual([]);
  await expect(on.as('dev', 'GET', '/branches/whoosh/1-kickoff')).rejects.toThrow('404');
});

test('a comment says why Gitea refuses the pull request, which is opened later', async () => {
  const path = `/repos/${REPO}/contents`;
  on.environment.proxy.setFaults({ path, method: 'POST', status: 404 });
  await completeCouncil();
  await untilInGitea(async () => {
    await on.environment.sql.query('update kickoffs set due_at = now()');
    return (await comments()).some((body) => body.includes('No pull request for the plan yet'));
  });
  on.environment.proxy.setFaults();
  await on.environment.sql.query('update kickoffs set due_at = now()');
  await untilInGitea(async () => (await comments()).some((body) => body.includes('has the plan')));
  expect(await on.pulls()).toHaveLength(1);
});
