/** What the orchestrator returns for `repository_ids`, on a real database. */
import { type Bus } from '@whoosh/bus';
import { environments, repositories } from '@whoosh/contracts';
import { Secret } from '@whoosh/lifecycle/config';
import { type DB, openDatabase } from '@whoosh/db';
import { newId } from '@whoosh/lifecycle';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { RepositoryIds } from '@whoosh/outbox/entities';
import { cloneDatabase, quietLog } from '@whoosh/testkit';
import { type Kysely, sql } from 'kysely';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AgentStore } from '../src/agents/store.ts';
import { DeploymentStore } from '../src/deployments/store.ts';
import { findEntities } from '../src/history/find-entities.ts';
import { listAgentRepositories } from '../src/seats/list-agent-repositories.ts';
import { UsageLedger } from '../src/usage/ledger.ts';
import { readSummary } from '../src/usage/summary.ts';
import { ownersInMonitor } from '../src/usage/visible-budgets.ts';
import { newAgent, newDeployment, noDeployment, wantedSeat } from './domain-fixtures.ts';

const NOW = Date.parse('2026-03-10T12:00:00Z');
/** The task of a repository has the same id. */
const [OWN, FOREIGN] = [newId(), newId()];
const resources = new AsyncDisposableStack();
let db: Kysely<DB>;

beforeAll(async () => {
  const { url } = resources.use(await cloneDatabase());
  const pool = { maxConns: 4, maxIdleConns: 4, lifetimeMs: 600_000, idleTimeMs: 60_000 };
  db = openDatabase(
    { url: new Secret(url), ...pool, logLevel: 'none' },
    { service: 'test', log: quietLog(), registry: newRegistry('test') },
  );
  resources.defer(() => db.destroy());
  for (const [index, id] of [OWN, FOREIGN].entries()) {
    await sql`insert into repositories (id, gitea_id, full_name, owner, name, url, sync_status, created_at, updated_at)
      values (${id}, ${index + 1}, ${`acme/${id}`}, 'acme', 'name', '', 'active', now(), now())`.execute(db);
    await sql`insert into tasks (id, repository_id, source_type, external_id, title, body_sha256, kind, issue_state, status, content_revision, created_at, updated_at)
      values (${id}, ${id}, 'gitea', ${String(index)}, '', '', 'work', 'open', 'open', '', now(), now())`.execute(
      db,
    );
  }
});
afterAll(() => resources.disposeAsync());

/** The monitor, whose tasks have the id of their repository. */
const monitor = {
  call: (contract: unknown, { id }: { id: string }) =>
    Promise.resolve(
      contract === repositories.listRepositoryNames
        ? { items: [OWN, FOREIGN].map((each) => ({ id: each, full_name: `acme/${each}` })) }
        : { repository_id: contract === environments.getRun ? OWN : id },
    ),
} as unknown as Bus;
const fillRepositories = () =>
  new RepositoryIds({
    db,
    bus: monitor,
    log: quietLog(),
    tables: ['deployments', 'assignments', 'model_calls'],
  }).fill();

async function deploy(agentId: string, owner: Partial<typeof wantedSeat>): Promise<void> {
  const want = { ...wantedSeat, id: newId(), ownerId: newId(), taskId: null, agentId, ...owner };
  const origin = { ...noDeployment, source: 'deployed', deploymentId: want.id, generation: 1 } as const;
  await db.transaction().execute(async (trx) => {
    await new DeploymentStore(db).insert(trx, newDeployment(want));
    await new AgentStore(db).insert(trx, newAgent({ id: newId(), agentId, origin }));
  });
}

test('deployments and agents belong to the repository of their task or run, and a pool to none', async () => {
  const run = newId();
  await deploy('own', { taskId: OWN });
  await deploy('run', { ownerKind: 'run', ownerId: run });
  await deploy('foreign', { taskId: FOREIGN });
  await deploy('pool', { ownerKind: 'pool' });
  await sql`insert into assignments (id, task_id, capabilities, status, agent_id, epoch, reason, requested_by, revision, created_at, updated_at)
    values (${newId()}, ${OWN}, '{}', 'completed', 'pool', 1, '', 'ada', 1, now(), now())`.execute(db);

  // These rows are like those of an earlier release.
  expect(await new AgentStore(db).count([OWN, FOREIGN])).toBe(0);
  expect(await fillRepositories()).toBe(true);

  const filter = { limit: 2, repositoryIds: [OWN] };
  for (const page of [await new DeploymentStore(db).list(filter), await new AgentStore(db).list(filter)])
    expect([page.items.map(({ agentId }) => agentId), page.nextCursor]).toEqual([['run', 'own'], null]);
  expect([await new AgentStore(db).count([OWN]), await new AgentStore(db).count([])]).toEqual([2, 0]);
  expect(await findEntities(db)(FOREIGN, [OWN])).toEqual([]);
  expect(await findEntities(db)(FOREIGN, [FOREIGN])).toHaveLength(2);

  const read = (agentId: string) => listAgentRepositories(db)({ agent_id: agentId });
  expect(await Promise.all(['own', 'run', 'pool', 'unknown'].map(read))).toEqual([
    { deployed_for: OWN, assigned_to: [] },
    { deployed_for: OWN, assigned_to: [] },
    { deployed_for: null, assigned_to: [OWN] },
    { deployed_for: null, assigned_to: [] },
  ]);
});

async function spend(taskId: string, repository: string, usd: number): Promise<void> {
  const ledger = new UsageLedger(db, () => ({}));
  const charge = { cost: usd * 1_000_000, hasUnknownPrice: true };
  const call = { id: newId(), agentId: 'a', taskId, briefId: taskId, repository, model: `model-${usd}` };
  await ledger.reserve({ ...call, ...charge, provider: 'anthropic', isFree: false }, NOW);
  const tokens = { input: 1, cache_read: 0, cache_write: 0, output: 1 };
  await ledger.settle(call.id, { tokens, hasEstimatedTokens: false, charge: () => charge }, NOW);
}

test('costs follow a renamed repository, and budgets that others spend from are left out', async () => {
  const name = `acme/${OWN}`;
  const read = (filter: object) =>
    readSummary(db, {}, { by: 'task', repository_ids: [OWN], ...filter }, NOW, ownersInMonitor(monitor));
  const budgets = async (filter: object) => {
    const summary = await read(filter);
    return [...summary.budgets.map(({ scope }) => scope), ...(summary.project_budget ? ['project'] : [])];
  };
  await spend(OWN, 'acme/earlier-name', 1);
  await spend(OWN, name, 2);
  await spend(FOREIGN, `acme/${FOREIGN}`, 4);
  expect(await budgets({ task_id: OWN, repository: name })).toEqual(['repository', 'task']);
  expect(await budgets({ brief_id: OWN })).toEqual(['project']);
  expect(await budgets({ task_id: FOREIGN, repository: `acme/${FOREIGN}` })).toEqual([]);
  expect(await budgets({ brief_id: FOREIGN })).toEqual([]);

  // The other repository had this name earlier in the month.
  await spend(FOREIGN, name, 8);
  expect(await budgets({ repository: name })).toEqual([]);
  expect(await read({})).toMatchObject({
    cost_usd: 3,
    items: [{ name: OWN }],
    unknown_prices: [{ model: 'model-2' }, { model: 'model-1' }],
  });
});
