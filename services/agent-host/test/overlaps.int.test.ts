/** The hosts, NATS and reverb are real. The tests of monitor and orchestrator cover what the gateway answers here. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestPulse } from '@whoosh/backbeat-sdk/testing';
import { connectBus } from '@whoosh/bus';
import { backbeat, claimedWork } from '@whoosh/contracts';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { quietLog, startNats, startServiceProcess, until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { DONE } from './play-round.ts';
import { scriptedProfile, startHost } from './start-host.ts';
import { type Step } from './step.ts';
import { TestGateway } from './test-gateway.ts';

const PATIENT = { timeoutMs: 90_000 };
const KEY = 'key-of-the-repository';
const FILES = {
  'src/cart.ts': 'cart\n',
  'gone.md': 'old\n',
  '.gitignore': 'dist/\n',
  '.whoosh.yaml': 'setup: echo generated > by-setup.txt\n',
};

const resources = new AsyncDisposableStack();
const newest = new Map<string, backbeat.StatusClaim>();
const reports: backbeat.BarReport[] = [];
let natsUrl = '';

beforeAll(async () => {
  natsUrl = resources.use(await startNats()).url;
  const telemetry = { log: quietLog(), registry: newRegistry('test') };
  const bus = resources.use(
    await connectBus({ servers: natsUrl, service: 'test', profile: 'service', ...telemetry }),
  );
  const main = join(import.meta.dirname, '../../reverb/src/main.ts');
  resources.use(
    await startServiceProcess(main, {
      BACKBEAT_CLUSTER: 'c',
      BACKBEAT_NATS: natsUrl,
      BACKBEAT_ADMIN_PORT: '0',
    }),
  );
  const { connection } = bus;
  connection.subscribe('backbeat.c.claim.*', {
    callback: (_, message) => {
      const claim = backbeat.StatusClaim.parse(message.json());
      newest.set(claim.agent_id, claim);
    },
  });
  connection.subscribe('backbeat.c.report', {
    callback: (_, message) => void reports.push(backbeat.BarReport.parse(message.json())),
  });
  resources.use(new TestPulse({ connection, clusterId: 'c', tempoBpm: 240 })).start();
});
afterAll(() => resources.disposeAsync());

const filesOf = (agentId: string) => claimedWork.readWorkMetadata(newest.get(agentId)?.metadata)?.files ?? [];
const openTask = (number: number, secondsLeft: number | null, files = FILES) =>
  TestGateway.start(
    { number, title: 'Change the cart', body: '', claims: { repository: KEY, seconds_left: secondsLeft } },
    files,
  );
const start = (gateway: TestGateway, steps: readonly Step[]) =>
  startHost(gateway, {
    natsUrl,
    profile: scriptedProfile(steps),
    env: { CHORUS_AGENT_ID: `agent-${gateway.task.number}` },
  });

test('an overlap is in the next BarReport without a name, and the later agent is told in its turn', async () => {
  await using tax = await openTask(3, 0);
  await using first = await start(tax, [
    {
      plan: ['completed', 'in_progress', 'pending', 'pending'],
      files: { 'src/cart.ts': 'tax\n', 'gone.md': null, 'dist/out.js': '' },
      run: 'git commit -qam tax && echo rates > src/rates.ts',
      hangs: true,
      says: DONE,
    },
  ]);
  await until(() => filesOf('agent-3').includes('src/rates.ts'), { ...PATIENT, describe: first.log });
  expect(newest.get('agent-3')).toMatchObject({
    state: 'executing',
    progress: 0.25,
    beats_left: 0,
    metadata: {
      files: ['gone.md', 'src/cart.ts', 'src/rates.ts'],
      step: 'agent',
      quiet_seconds: expect.any(Number) as number,
    },
  });

  await using coupon = await openTask(4, null);
  coupon.overlaps = () => {
    const files = filesOf('agent-4').filter((path) => filesOf('agent-3').includes(path));
    return files.length === 0 ? [] : [{ task_id: tax.task.task_id, number: 3, title: 'Add the tax', files }];
  };
  await using later = await start(coupon, [
    { files: { 'src/cart.ts': 'coupon\n', 'src/coupon.ts': '' }, steering: 'accepted', says: DONE },
  ]);
  const [result] = await until(() => coupon.results.length > 0 && coupon.results, {
    ...PATIENT,
    describe: later.log,
  });
  expect(result?.outcome).toBe('done');
  const told = readFileSync(join(later.folder, 'home/steered'), 'utf8');
  expect(told).toContain('Issue #3: Add the tax\nShared files:\n- src/cart.ts\n</');
  expect(later.prompts()).toHaveLength(1);
  await until(() => coupon.transcript.some(({ kind, text }) => kind === 'prompt' && text === told), PATIENT);
  expect(coupon.transcript.filter(({ text }) => text.includes('also changes `src/cart.ts`'))).toHaveLength(1);

  const issues = () => reports.flatMap((report) => report.issues);
  const overlap = await until(
    () => issues().find(({ category }) => category === 'overlapping_work'),
    PATIENT,
  );
  expect(overlap).toMatchObject({
    count: 2,
    description: expect.stringMatching(/\(1 file\): agent-3, agent-4$/) as string,
  });
  expect(issues()).toContainEqual(expect.objectContaining({ category: 'late_agents', count: 1 }));
  expect(JSON.stringify(reports)).not.toMatch(new RegExp(`cart|src|shop|${KEY}`));
});

test('an agent without steering is told with its next prompt, and merged files are not its own', async () => {
  await using gateway = await openTask(5, null, {
    ...FILES,
    '.whoosh.yaml': 'checks: [test ! -f broken.ts]\n',
  });
  gateway.overlaps = () => [
    { task_id: gateway.task.task_id, number: 3, title: 'Add the tax', files: ['broken.ts'] },
  ];
  await using host = await start(gateway, [
    { files: { 'broken.ts': '' }, run: 'until [ -f "$HOME/go" ]; do sleep 0.1; done', says: DONE },
    { files: { 'repair.ts': '' }, hangs: true, says: DONE },
  ]);
  const patient = { ...PATIENT, describe: host.log };
  await until(() => host.log().includes('other agents change the same files'), patient);
  gateway.commit('main', { 'theirs.ts': '' });
  writeFileSync(join(host.folder, 'home/go'), '');
  await until(() => filesOf('agent-5').includes('repair.ts'), patient);
  expect(existsSync(join(host.folder, 'checkout/theirs.ts'))).toBe(true);
  expect(filesOf('agent-5')).toEqual(['broken.ts', 'repair.ts']);
  expect(host.prompts().map((prompt) => prompt.includes('Issue #3: Add the tax'))).toEqual([false, true]);
  expect(newest.get('agent-5')).not.toHaveProperty('beats_left');
  expect(newest.get('agent-5')).not.toHaveProperty('progress');
});
