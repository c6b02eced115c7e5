import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, test } from 'vitest';
import { reservePort } from '../src/environment/services/ports.ts';
import { noSandbox } from '../src/isolation/isolation.ts';
import { LOOPBACK_ADDRESSES, planOfFile } from './server-plans.ts';
import { outputOf, statuses, TestRepository } from './test-repository.ts';

const INSTALL_TIMEOUT_MS = 300_000;

test(
  'at a fixed port, checks have data of their own, the agent gets its data back, and other work waits',
  { timeout: INSTALL_TIMEOUT_MS },
  async () => {
    using reserved = await reservePort();
    const { port } = reserved;
    const count = (host = 'localhost') => `redis-cli -h ${host} -p ${port} incr visits`;
    await using repository = await TestRepository.create(
      planOfFile({ services: { cache: { server: 'redis', port } }, setup: count() }),
    );
    const agent = await repository.open();
    expect(await outputOf(agent, count())).toBe('2');
    for (const host of LOOPBACK_ADDRESSES) {
      await using checks = await repository.open();
      expect(await outputOf(checks, count(host))).toBe('2');
    }

    const impatient = await repository.open({ isolation: noSandbox(), timeoutMs: 1_000 });
    expect(impatient.steps.at(-1)?.output).toContain('another run of WHOOSH');
    const waiting = Promise.withResolvers<void>();
    const other = repository.open({
      isolation: noSandbox(),
      report: ({ notes }) => void (notes.startsWith('waits for port') && waiting.resolve()),
    });
    await waiting.promise;
    expect(await outputOf(agent, count())).toBe('3');
    await agent[Symbol.asyncDispose]();
    expect(await outputOf(await other, count())).toBe('2');
  },
);

test(
  'at a fixed port, the resumed workspace gets the connections',
  { timeout: INSTALL_TIMEOUT_MS },
  async () => {
    using reserved = await reservePort();
    const { port } = reserved;
    const count = `redis-cli -p ${port} incr visits`;
    await using repository = await TestRepository.create(
      planOfFile({ services: { cache: { server: 'redis', port } }, setup: count }),
    );
    const [first, second] = [await repository.open(), await repository.open()];
    const restore = await first.saveData();
    expect(await outputOf(second, count)).toBe('2');
    first.resume();
    expect(await outputOf(first, count)).toBe('2');
    expect(await restore?.()).toBe(true);
    expect(await outputOf(first, count)).toBe('2');
    second.resume();
    expect(await outputOf(second, count)).toBe('3');
  },
);

test('data counts as restored without services, and is not saved for a service with its own command', async () => {
  await using repository = await TestRepository.create({});
  const restore = await (await repository.open()).saveData();
  expect(await restore?.()).toBe(true);
  const plan = { ...repository.plan, services: [{ name: 'own', run: 'sleep 600', ready: 'true' }] };
  expect(await (await repository.open({ plan })).saveData()).toBeUndefined();
});

test.each(LOOPBACK_ADDRESSES)('no command runs while another program has the port at %s', async (host) => {
  using reserved = await reservePort();
  const { port } = reserved;
  await using foreign = createServer((socket) => socket.destroy()).listen(port, host);
  await once(foreign, 'listening');
  await using repository = await TestRepository.create(
    planOfFile({ services: { db: { server: 'postgres', port } }, install: 'true', setup: 'true' }),
  );
  const workspace = await repository.open();
  expect(statuses(workspace)).toEqual(['service db: failed']);
  expect(workspace.steps[0]?.output).toContain(`at port ${port}, which another program of this machine has`);
});
