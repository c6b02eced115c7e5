/** The budgets of model calls, on a real database. */
import { Secret } from '@whoosh/lifecycle/config';
import { CallError, type usage } from '@whoosh/contracts';
import { type DB, openDatabase } from '@whoosh/db';
import { newId } from '@whoosh/lifecycle';
import { Random } from '@whoosh/stdx';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { cloneDatabase, quietLog } from '@whoosh/testkit';
import { type Kysely } from 'kysely';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type BudgetLimits, fromUsd } from '../src/usage/domain/budgets.ts';
import { type Settlement, UsageLedger } from '../src/usage/ledger.ts';
import { readSummary, readUpkeepBudget } from '../src/usage/summary.ts';
import { listTaskCosts } from '../src/usage/task-costs.ts';

const resources = new AsyncDisposableStack();
let db: Kysely<DB>;
const NO_LIMITS: BudgetLimits = {};
const NOW = Date.parse('2026-03-31T23:59:00Z');
const HOUR_MS = 3_600_000;
const TOKENS: usage.TokenCounts = { input: 100, cache_read: 20, cache_write: 3, output: 10 };

beforeAll(async () => {
  const database = resources.use(await cloneDatabase());
  db = openDatabase(
    {
      url: new Secret(database.url),
      maxConns: 10,
      maxIdleConns: 10,
      lifetimeMs: HOUR_MS,
      idleTimeMs: HOUR_MS,
      logLevel: 'none',
    },
    { service: 'test', log: quietLog(), registry: newRegistry('test') },
  );
  resources.defer(() => db.destroy());
});
afterAll(() => resources.disposeAsync());

const newCall = (taskId: string, cost: number, repository = `acme/${taskId}`) => ({
  id: newId(),
  agentId: 'agent-1',
  taskId,
  repository,
  provider: 'anthropic' as const,
  model: 'claude-opus-5',
  cost,
  hasUnknownPrice: false,
  isFree: false,
});

const costing = (cost: number, more: Partial<Settlement> = {}): Settlement => ({
  tokens: TOKENS,
  hasEstimatedTokens: false,
  charge: () => ({ cost, hasUnknownPrice: false }),
  ...more,
});

async function summary(limits: BudgetLimits, taskId: string, now = NOW) {
  const filter = { task_id: taskId, repository: `acme/${taskId}`, by: 'day' } as const;
  const { budgets, ...rest } = await readSummary(db, limits, filter, now);
  return { ...rest, budgets: Object.fromEntries(budgets.map((one) => [one.scope, one])) };
}

describe('50 agents that call models at once', () => {
  test.each([1, 2, 3])(
    'exceed a limit by at most one call each, and every call is counted (seed %i)',
    async (seed) => {
      const limit = fromUsd(2);
      const taskId = newId();
      const ledger = new UsageLedger(db, () => ({ ...NO_LIMITS, task: limit }));
      let served = 0;
      const largestCalls = await Promise.all(
        Array.from({ length: 50 }, async (_, agent) => {
          const random = new Random(seed * 1_000 + agent);
          let largest = 0;
          for (;;) {
            const call = newCall(taskId, random.int(1, 20_000));
            try {
              await ledger.reserve(call, NOW);
            } catch (cause) {
              expect(cause).toMatchObject({ code: 'budget_exhausted' });
              return largest;
            }
            // The real cost is lower or higher than the estimate.
            const cost = random.int(0, 60_000);
            await ledger.settle(call.id, costing(cost), NOW);
            served += cost;
            largest = Math.max(largest, cost);
          }
        }),
      );
      const { cost_usd, budgets } = await summary(NO_LIMITS, taskId);
      expect(fromUsd(cost_usd)).toBe(served);
      expect(budgets['task']).toMatchObject({ reserved_usd: 0, spent_usd: cost_usd });
      expect(budgets['repository']).toMatchObject({ reserved_usd: 0, spent_usd: cost_usd });
      expect(served).toBeGreaterThan(limit * 0.9);
      expect(served).toBeLessThanOrEqual(limit + largestCalls.reduce((sum, one) => sum + one, 0));
    },
  );
});

test('a call that one budget rejects reserves nothing in the others', async () => {
  const taskId = newId();
  const ledger = new UsageLedger(db, () => ({ ...NO_LIMITS, task: 100 }));
  await expect(ledger.reserve(newCall(taskId, 101), NOW)).rejects.toThrow(CallError);
  expect((await summary(NO_LIMITS, taskId)).budgets['repository']?.reserved_usd).toBe(0);
  await ledger.reserve(newCall(taskId, 100), NOW);
  expect((await summary(NO_LIMITS, taskId)).budgets['repository']?.reserved_usd).toBe(0.0001);
});

test.each(['total', 'day', 'repository', 'task'] as const)(
  'with a %s limit of 0, not even a free call is allowed',
  async (scope) => {
    const ledger = new UsageLedger(db, () => ({ ...NO_LIMITS, [scope]: 0 }));
    await expect(ledger.reserve({ ...newCall(newId(), 0), isFree: true }, NOW)).rejects.toThrow(
      `WHOOSH_BUDGET_${scope.toUpperCase()}`,
    );
  },
);

test('councils and steps share the budget of their project, and each council has that of a task', async () => {
  const [briefId, stepId] = [newId(), newId()];
  const limits = { task: 100, project: 250 };
  const ledger = new UsageLedger(db, () => limits);
  const read = (more: BudgetLimits = {}, filter = {}) =>
    readSummary(db, { ...limits, ...more }, { brief_id: briefId, by: 'task', ...filter }, NOW);
  for (const planNumber of [undefined, 2]) {
    const call = { ...newCall(briefId, 100), briefId, planNumber };
    await ledger.reserve(call, NOW);
    await ledger.settle(call.id, costing(90), NOW);
  }
  await expect(ledger.reserve({ ...newCall(briefId, 20), briefId, planNumber: 2 }, NOW)).rejects.toThrow(
    '_TASK',
  );
  expect((await read()).project_budget?.is_used_up).toBe(false);
  await expect(ledger.reserve({ ...newCall(stepId, 80), briefId }, NOW)).rejects.toThrow(
    'WHOOSH_BUDGET_PROJECT',
  );
  const { cost_usd: cost, budgets, project_budget: budget } = await read();
  expect([cost, budgets.map(({ scope }) => scope)]).toEqual([0.00018, ['total', 'day']]);
  expect(budget).toEqual({ spent_usd: 0.00018, reserved_usd: 0, limit_usd: 0.00025, is_used_up: true });
  expect((await read({ project: 260 })).project_budget?.is_used_up).toBe(false);
  expect(await read({}, { task_id: newId() })).not.toHaveProperty('project_budget');
});

test('upkeep has a monthly budget within the others, and each run of a schedule has that of a task', async () => {
  const taskId = newId();
  const limits = { task: 100, upkeep: 250 };
  const ledger = new UsageLedger(db, () => limits);
  for (const upkeepAttempt of [1, 2]) {
    const call = { ...newCall(taskId, 100), upkeepAttempt };
    await ledger.reserve(call, NOW);
    await ledger.settle(call.id, costing(90), NOW);
  }
  const third = () => ({ ...newCall(taskId, 80), upkeepAttempt: 3 });
  await expect(ledger.reserve(third(), NOW)).rejects.toThrow('WHOOSH_BUDGET_UPKEEP');
  await ledger.reserve(newCall(newId(), 80), NOW);
  expect(await readUpkeepBudget(db, limits, NOW)).toEqual({ spent_usd: 0.00018, limit_usd: 0.00025 });
  expect((await summary(limits, taskId)).budgets['repository']?.spent_usd).toBe(0.00018);
  await ledger.reserve(third(), NOW + HOUR_MS);
});

test('repeated requests reserve and settle once', async () => {
  const taskId = newId();
  const ledger = new UsageLedger(db, () => NO_LIMITS);
  const call = newCall(taskId, 1_000);
  const areNew = await Promise.all([ledger.reserve(call, NOW), ledger.reserve(call, NOW)]);
  expect(areNew.filter(Boolean)).toEqual([true]);
  expect((await summary(NO_LIMITS, taskId)).budgets['task']?.reserved_usd).toBe(0.001);
  await Promise.all([ledger.settle(call.id, costing(700), NOW), ledger.settle(call.id, costing(700), NOW)]);
  expect(await summary(NO_LIMITS, taskId)).toMatchObject({
    calls: 1,
    cost_usd: 0.0007,
    tokens: TOKENS,
    items: [{ name: '2026-03-31', calls: 1 }],
    budgets: { task: { spent_usd: 0.0007, reserved_usd: 0 } },
  });
  await expect(ledger.settle(newId(), costing(1), NOW)).rejects.toMatchObject({ code: 'not_found' });
});

test('a call counts in the day and month in which it began', async () => {
  const taskId = newId();
  const ledger = new UsageLedger(db, () => NO_LIMITS);
  const call = newCall(taskId, 1_000);
  await ledger.reserve(call, NOW);
  await ledger.settle(call.id, costing(500), NOW + HOUR_MS);
  const april = await summary(NO_LIMITS, taskId, NOW + HOUR_MS);
  expect(april.budgets['repository']).toMatchObject({ period: '2026-04', spent_usd: 0 });
  expect(april.budgets['task']).toMatchObject({ spent_usd: 0.0005 });
  expect((await summary(NO_LIMITS, taskId)).budgets['repository']).toMatchObject({ spent_usd: 0.0005 });
});

test('a reservation that was never settled counts in full', async () => {
  const taskId = newId();
  const ledger = new UsageLedger(db, () => NO_LIMITS);
  const call = newCall(taskId, 1_000);
  await ledger.reserve(call, NOW);
  while ((await ledger.expire(NOW, NOW + HOUR_MS)) > 0);
  expect((await summary(NO_LIMITS, taskId)).budgets['task']).toMatchObject({ reserved_usd: 0.001 });
  while ((await ledger.expire(NOW + 1, NOW + HOUR_MS)) > 0);
  expect((await summary(NO_LIMITS, taskId)).budgets['task']).toMatchObject({
    spent_usd: 0.001,
    reserved_usd: 0,
  });
  expect(await summary(NO_LIMITS, taskId)).toMatchObject({ estimated_calls: 1, estimated_usd: 0.001 });
  // A settlement that arrives later changes nothing.
  expect(await ledger.settle(call.id, costing(5), NOW)).toBe(1_000);
});

test('a budget stays used up when its calls are deleted', async () => {
  const taskId = newId();
  const ledger = new UsageLedger(db, () => ({ task: 100 }));
  const call = newCall(taskId, 100);
  await ledger.reserve(call, NOW);
  await ledger.settle(call.id, costing(100), NOW);
  const later = NOW + 100 * 24 * HOUR_MS;
  await ledger.deleteBefore(later - HOUR_MS, later);
  expect((await summary(NO_LIMITS, taskId)).calls).toBe(0);
  await expect(ledger.reserve(newCall(taskId, 1), later)).rejects.toMatchObject({ code: 'budget_exhausted' });
});

test('a free call passes a budget that is exceeded', async () => {
  const taskId = newId();
  const ledger = new UsageLedger(db, () => ({ task: 100 }));
  const call = newCall(taskId, 100);
  await ledger.reserve(call, NOW);
  await ledger.settle(call.id, costing(150), NOW);
  await expect(ledger.reserve(newCall(taskId, 0), NOW)).rejects.toMatchObject({ code: 'budget_exhausted' });
  const free = { ...newCall(taskId, 0), isFree: true };
  expect(await ledger.reserve(free, NOW)).toBe(true);
  await ledger.settle(free.id, costing(0), NOW);
  expect(await summary(NO_LIMITS, taskId)).toMatchObject({ calls: 2, cost_usd: 0.00015 });
});

test('a call that was not served does not count, is recognised when it is repeated, and is deleted soon', async () => {
  const taskId = newId();
  const ledger = new UsageLedger(db, () => NO_LIMITS);
  const [refused, free] = [newCall(taskId, 1_000), newCall(taskId, 0)];
  for (const call of [refused, free]) await ledger.reserve(call, NOW);
  const tokens = { input: 0, cache_read: 0, cache_write: 0, output: 0 };
  await ledger.settle(refused.id, costing(0, { tokens }), NOW);
  await ledger.settle(free.id, costing(0), NOW);
  expect(await summary(NO_LIMITS, taskId)).toMatchObject({
    calls: 1,
    budgets: { task: { spent_usd: 0, reserved_usd: 0 } },
  });
  await ledger.deleteBefore(0, NOW + HOUR_MS);
  expect(await ledger.reserve(refused, NOW + HOUR_MS)).toBe(false);
  await ledger.deleteBefore(0, NOW + 3 * HOUR_MS);
  const rows = await db.selectFrom('model_calls').select('id').where('task_id', '=', taskId).execute();
  expect(rows).toEqual([{ id: free.id }]);
});

test('the costs of tasks come day by day, and the day of an unsettled call stays open', async () => {
  const ledger = new UsageLedger(db, () => NO_LIMITS);
  const [taskId, first] = [newId(), Date.parse('2001-05-01T23:00:00Z')];
  const spend = async (cost: number, at: number, more?: Partial<Settlement>) => {
    const call = newCall(taskId, cost);
    await ledger.reserve(call, at);
    if (more) await ledger.settle(call.id, costing(cost, more), at);
  };
  await spend(10, first, {});
  await spend(5, first + 1, { hasEstimatedTokens: true });
  await spend(7, first + 72 * HOUR_MS);
  const page = await listTaskCosts(db, {}, { now: NOW, historyMs: HOUR_MS });
  const agent = { first_call_at: '2001-05-01T23:00:00.000Z', profile: null, cost: 15, estimated_cost: 5 };
  expect(page).toEqual({
    day: '2001-05-01',
    items: [{ task_id: taskId, agents: [agent] }],
    next: { day: '2001-05-04' },
    open_day: '2001-05-04',
    kept_since: '2026-03-31T22:59:00.000Z',
  });
  const rest = { from: { day: page.day, after_task: taskId } };
  expect((await listTaskCosts(db, rest, { now: NOW, historyMs: HOUR_MS })).items).toEqual([]);
});
