/** The statements that run several times a second, on tables that grow. */
import { Secret } from '@whoosh/lifecycle/config';
import { type DB, openDatabase } from '@whoosh/db';
import { newId } from '@whoosh/lifecycle';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { cloneDatabase, quietLog } from '@whoosh/testkit';
import { type Kysely, sql } from 'kysely';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type LastSeen } from '../src/agents/domain/agent.ts';
import { stepAssignment } from '../src/assignments/domain/assignment.ts';
import { AgentStore } from '../src/agents/store.ts';
import { AssignmentStore } from '../src/assignments/store.ts';
import { DeploymentStore } from '../src/deployments/store.ts';
import { begun, newAgent, newDeployment, wantedSeat } from './domain-fixtures.ts';

const AGENTS = 200;
const agentIds = Array.from({ length: AGENTS }, (_, index) => `agent-${index}`);
const resources = new AsyncDisposableStack();
let db: Kysely<DB>;
let agents: AgentStore;
let deployments: DeploymentStore;
let assignments: AssignmentStore;
/** What the stores sent to PostgreSQL. */
const statements: string[] = [];

beforeAll(async () => {
  const database = resources.use(await cloneDatabase());
  const debug = ({ sql: text }: { sql: string }) => void statements.push(text);
  db = openDatabase(
    {
      url: new Secret(database.url),
      maxConns: 8,
      maxIdleConns: 8,
      lifetimeMs: 600_000,
      idleTimeMs: 60_000,
      logLevel: 'debug',
    },
    { service: 'test', log: Object.assign(quietLog(), { debug }), registry: newRegistry('test') },
  );
  resources.defer(() => db.destroy());
  agents = new AgentStore(db);
  deployments = new DeploymentStore(db);
  assignments = new AssignmentStore(db);
  await db.transaction().execute(async (trx) => {
    for (const agentId of agentIds) await agents.insert(trx, newAgent({ id: newId(), agentId }));
  });
});
afterAll(() => resources.disposeAsync());

const lastSeen = (agentId: string, at: number): LastSeen => ({
  agentId,
  activity: 'working',
  claim: { beatIndex: 1, state: 'executing', taskId: 't', beatsLeft: 2, progress: 0.5, at },
});

test('replicas that save the same agents in opposite order do not deadlock', async () => {
  const rounds = Array.from({ length: 40 }, (_, round) => {
    const all = agentIds.map((agentId) => lastSeen(agentId, 10_000 * (round + 1)));
    return agents.saveLastSeen(round % 2 === 0 ? all : all.toReversed());
  });
  const saved = await Promise.all(rounds);
  expect(Math.max(...saved.map(({ length }) => length))).toBeGreaterThan(0);
  await agents.saveLastSeen(agentIds.map((agentId) => lastSeen(agentId, 1_000_000)));
  const rows = await agents.findMany(agentIds);
  expect(rows).toHaveLength(AGENTS);
  for (const row of rows)
    expect(row).toMatchObject({ lastSeen: 1_000_000, activity: 'working', revision: 1 });
});

test('a row that another transaction holds is skipped, and reported as not saved', async () => {
  const at = 2_000_000;
  await db.transaction().execute(async (trx) => {
    await agents.lock(trx, 'agent-0');
    const saved = await agents.saveLastSeen([lastSeen('agent-0', at), lastSeen('agent-1', at)]);
    expect(saved.map(({ agentId }) => agentId)).toEqual(['agent-1']);
  });
  expect(await agents.saveLastSeen([lastSeen('agent-0', at)])).toHaveLength(1);
});

test('times far in the future become the present time, and those of another clock that is ahead stay', async () => {
  await db.transaction().execute(async (trx) => {
    const later = newAgent({ id: newId(), agentId: 'later', at: 9_000_000 });
    await agents.insert(trx, { ...later, lastClaim: lastSeen('later', 9_000_000).claim });
    await agents.insert(trx, newAgent({ id: newId(), agentId: 'ahead', at: 5_300_000 }));
    for (const at of [9_000_000, 5_300_000]) {
      const ids = { id: newId(), ownerId: newId(), agentId: `agent-${at}`, taskId: null };
      const seat = { ...wantedSeat, ...ids, ownerKind: 'pool' } as const;
      await deployments.insert(trx, newDeployment(seat, begun(at)));
    }
  });
  await agents.correctFuture(5_000_000);
  await deployments.correctFuture(5_000_000);
  expect(await agents.find('later')).toMatchObject({
    lastSeen: 5_000_000,
    updatedAt: 5_000_000,
    lastClaim: { at: 5_000_000, state: 'executing' },
  });
  expect(await agents.find('ahead')).toMatchObject({ lastSeen: 5_300_000, updatedAt: 5_300_000 });
  expect(await deployments.unfinished()).toMatchObject([
    { updatedAt: 5_000_000, healthyDeadlineAt: 5_060_000, retryAt: null },
    { updatedAt: 5_300_000, healthyDeadlineAt: 5_360_000, retryAt: null },
  ]);
});

test('tasks that no agent can take do not hide others', async () => {
  const taskId = newId();
  await db.transaction().execute(async (trx) => {
    // Without the task itself: only the assignments matter here.
    await sql`set local session_replication_role = replica`.execute(trx);
    for (const role of ['nobody', 'nobody', 'nobody', 'developer']) {
      const order = { id: newId(), taskId, role, capabilities: [], requestedBy: 'user:ada' };
      const step = stepAssignment(undefined, { type: 'requested', at: 1, order });
      if ('state' in step) await assignments.insert(trx, step.state);
    }
  });
  const open = await assignments.open(2);
  expect(open.map(({ role }) => role)).toEqual(['nobody', 'nobody', 'developer']);
});

test.each<[string, string, () => Promise<unknown>]>([
  ['open assignments', 'idx_assignments_open', () => assignments.open(100)],
  ['unfinished deployments', 'idx_deployments_unfinished', () => deployments.unfinished()],
  ['deployments that wait for a claim', 'idx_deployments_status', () => deployments.awaitingClaim()],
  // Both indexes leave out the removed agents, and on a small table the planner takes either.
  ['silent agents', 'idx_agents_(present|listed)', () => agents.silentSince(['online', 'stale'], 0, 500)],
  ['changed agents', 'idx_agents_updated_at', () => agents.changedSince(0)],
  ['offline agents of healthy deployments', 'idx_deployments_status', () => agents.offlineButDeployed()],
])('%s are found by the index %s', async (_name, index, query) => {
  statements.length = 0;
  await query();
  expect(await planOf(statements.at(-1) ?? '')).toMatch(new RegExp(index));
});

/** The plan that PostgreSQL would use if the table were too large to read as a whole. */
async function planOf(statement: string): Promise<string> {
  const parameters = new Set(statement.match(/\$\d+/g)).size;
  return await db.transaction().execute(async (trx) => {
    await sql`set local enable_seqscan = off`.execute(trx);
    await sql`set local plan_cache_mode = force_generic_plan`.execute(trx);
    await sql`prepare statement as ${sql.raw(statement)}`.execute(trx);
    const values = parameters === 0 ? '' : `(${Array.from({ length: parameters }, () => 'null').join(', ')})`;
    const { rows } = await sql<
      Record<'QUERY PLAN', string>
    >`explain execute statement${sql.raw(values)}`.execute(trx);
    await sql`deallocate statement`.execute(trx);
    return rows.map((row) => row['QUERY PLAN']).join('\n');
  });
}
