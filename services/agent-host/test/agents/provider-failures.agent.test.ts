/** Real coding agents meet limits and errors of their provider. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Answer,
  type ProviderCall,
  startTestProvider,
  type TestAgentName,
  until,
} from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { limitAfterOutput } from '../limit-after-output.ts';
import { startHost } from '../start-host.ts';
import { TestGateway } from '../test-gateway.ts';
import { AGENTS, DONE, hostOptions, PATIENT, TASK, writesHello } from './real-agents.ts';

/** Runs the task. `failure` answers instead of the model when it returns something. */
async function startWork(
  name: TestAgentName,
  failure: (call: ProviderCall, hasWritten: boolean) => Answer | undefined,
) {
  await using resources = new AsyncDisposableStack();
  const works = writesHello(name);
  const hasWritten = () => existsSync(join(host.folder, 'checkout/hello.txt'));
  const provider = resources.use(
    await startTestProvider({ answer: (call) => failure(call, hasWritten()) ?? works(call) }),
  );
  const gateway = resources.use(await TestGateway.start(TASK));
  gateway.modelUrl = provider.url;
  const host: Awaited<ReturnType<typeof startHost>> = resources.use(
    await startHost(gateway, await hostOptions(name)),
  );
  const all = resources.move();
  return {
    provider,
    gateway,
    hasWritten,
    result: async (orElse = () => false) => {
      await until(() => gateway.results.length > 0 || orElse(), { ...PATIENT, describe: () => host.log() });
      return gateway.results[0];
    },
    [Symbol.asyncDispose]: () => all.disposeAsync(),
  };
}

test.each(AGENTS)('%s survives an overload, rate limits and a broken stream', async (name) => {
  const early: Answer[] = [
    { failure: 'overloaded' },
    { failure: 'rate_limit_in_stream', retryAfterSeconds: 1 },
  ];
  const late: ((call: ProviderCall) => Answer)[] = [
    () => ({ failure: 'rate_limit', retryAfterSeconds: 1 }),
    limitAfterOutput,
    () => ({ failure: 'broken_stream' }),
  ];
  await using work = await startWork(name, (call, hasWritten) =>
    hasWritten ? late.shift()?.(call) : early.shift(),
  );
  expect(await work.result()).toMatchObject(DONE);
  expect([early, late, work.provider.rejections]).toEqual([[], [], []]);
  expect(work.gateway.read(work.gateway.task.branch, 'hello.txt')).toBe('hello\n');
});

test.each(AGENTS)('%s waits for the end of a daily limit, and says so', async (name) => {
  await using work = await startWork(name, () => ({ failure: 'daily_limit', retryAfterSeconds: 7_200 }));
  const hasPaused = () => work.gateway.transcript.some(({ text }) => text?.includes('Then it continues.'));
  expect(await work.result(hasPaused)).toBeUndefined();
  expect(work.gateway.waits).toMatchObject([{ reason: expect.stringContaining('429') as string }]);
});

test.each(AGENTS)(
  'when the credit ends, the result of %s has the reason, and its work is kept',
  async (name) => {
    await using work = await startWork(name, (_, hasWritten) =>
      hasWritten ? { failure: 'no_credit' } : undefined,
    );
    expect(await work.result()).toMatchObject({
      outcome: 'failed',
      summary: expect.stringMatching(/^The model provider answered 4\d\d: .*(?:credit|quota)/) as string,
    });
    expect(work.gateway.read(work.gateway.task.branch, 'hello.txt')).toBe('hello\n');
  },
);

test.each(AGENTS)('when the budget ends, the result of %s says so, and its work is kept', async (name) => {
  await using work = await startWork(name, () => undefined);
  work.gateway.isBudgetExhausted = work.hasWritten;
  expect(await work.result()).toMatchObject({
    outcome: 'failed',
    summary: expect.stringMatching(/^The budget .*is used up/) as string,
  });
  expect(work.gateway.read(work.gateway.task.branch, 'hello.txt')).toBe('hello\n');
});

test.each(AGENTS)('a rejected key of %s is a result with a reason', async (name) => {
  await using work = await startWork(name, () => ({ failure: 'bad_key' }));
  expect(await work.result()).toMatchObject({
    outcome: 'failed',
    summary: expect.stringMatching(/^The model provider answered 40\d: .*key/i) as string,
  });
});
