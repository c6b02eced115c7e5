/** The price of a model call, from its reservation to the summary. */
import { type Bus } from '@whoosh/bus';
import { type Principal, type RequestOf, usage } from '@whoosh/contracts';
import { newId } from '@whoosh/lifecycle';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startComposition } from './composition.ts';
import { startTestEnvironment } from './test-environment.ts';

const principal: Principal = { kind: 'agent', id: 'agent-1', role: 'agent' };
const TOKENS = { input: 0, cache_read: 0, cache_write: 0, output: 10_000 };
const LOCAL = { name: 'local', url: 'http://127.0.0.1:11434/v1' };
const OPENROUTER = { name: 'router', url: 'https://openrouter.ai/api/v1' };
const resources = new AsyncDisposableStack();
let bus: Bus;

beforeAll(async () => {
  const environment = resources.use(await startTestEnvironment());
  resources.use(await startComposition(environment, { prices: 'local: { mine: free }' }));
  bus = await environment.newBus('gateway');
});
afterAll(() => resources.disposeAsync());

async function book(
  taskId: string,
  called: Pick<RequestOf<typeof usage.reserveUsage>, 'model' | 'endpoint'>,
  report: Partial<RequestOf<typeof usage.settleUsage>> = {},
): Promise<number> {
  const id = newId();
  const call = { id, task_id: taskId, repository: null, provider: 'openai', tokens: TOKENS } as const;
  await bus.call(usage.reserveUsage, { ...call, ...called }, { principal });
  return (await bus.call(usage.settleUsage, { id, tokens: TOKENS, ...report }, { principal })).cost_usd;
}

test('the summary marks unknown prices and estimated tokens, and names the models without a price', async () => {
  const taskId = newId();
  expect([
    await book(taskId, { model: 'qwen/qwen3-coder', endpoint: OPENROUTER }),
    await book(taskId, { model: 'mine', endpoint: LOCAL }),
    await book(taskId, { model: 'production' }, { served_model: 'gpt-6.1-sol' }),
    await book(taskId, { model: 'new', endpoint: OPENROUTER }, { reported_usd: 0.002 }),
    await book(taskId, { model: 'gpt-6.1-sol' }, { is_estimate: true }),
    await book(taskId, { model: 'other', endpoint: LOCAL }),
    await book(taskId, { model: 'refused', endpoint: LOCAL }, { tokens: { ...TOKENS, output: 0 } }),
  ]).toEqual([0.01, 0, 0.1, 0.002, 0.1, 0.05, 0]);
  const summary = await bus.call(usage.usageSummary, { task_id: taskId, by: 'task' });
  const sums = { calls: 6, cost_usd: 0.262, estimated_calls: 2, estimated_usd: 0.15 };
  const fix: unknown = expect.stringContaining('local: { "other": free }');
  expect(summary).toMatchObject({
    ...sums,
    items: [sums],
    unknown_prices: [{ endpoint: 'local', model: 'other', calls: 1, cost_usd: 0.05, fix }],
  });
  expect(summary.budgets.find(({ scope }) => scope === 'task')?.spent_usd).toBe(0.262);
});

test('the summary counts more tokens than one call can have', async () => {
  const taskId = newId();
  const tokens = { ...TOKENS, cache_read: 1_000_000_000 };
  for (let call = 0; call < 2; call += 1) await book(taskId, { model: 'mine', endpoint: LOCAL }, { tokens });
  const summary = await bus.call(usage.usageSummary, { task_id: taskId, by: 'model' });
  expect(summary.tokens.cache_read).toBe(2_000_000_000);
});

test('the price of a model can be looked up without a call', async () => {
  const find = (model: string) => bus.call(usage.findPrice, { provider: 'openai', model, endpoint: LOCAL });
  expect(await find('gpt-6.1-sol')).toEqual({ source: 'listed' });
  expect(await find('mine')).toEqual({ source: 'free' });
  const fix: unknown = expect.stringContaining('WHOOSH_MODEL_PRICES');
  expect(await find('gpt-oss-20b')).toEqual({ source: 'unknown', fix });
});
