import { expect, test } from 'vitest';
import { simulateCi } from './simulate-ci.ts';

const ALWAYS = ['test', 'test-slow', 'test-page'];
const PARTS = 10;
const BEFORE_ROWS = [...ALWAYS, 'test-operations'];
const LIMIT_SECONDS = 89 * 60;
const COMMITS = ['1', '2', '3', '4', '5', '6', '7', '8'];

test('without a base, a fast host runs all parts, in an order that depends only on the commit', async () => {
  const orders = () =>
    Promise.all(COMMITS.map(async (commit) => (await simulateCi({ commit, slowness: () => 0.7 })).started));
  const first = await orders();
  expect(await orders()).toEqual(first);
  for (const started of first) expect(started).toHaveLength(PARTS);
  expect(new Set(first.map((started) => started[BEFORE_ROWS.length])).size).toBeGreaterThan(2);
});

test.each([1.15, 1.3, 1.45, 1.55, 1.7])(
  'a host that needs %s times as long, and then slows down, ends in time and names what it has left out',
  async (factor) => {
    const slowness = (part: string) => factor * (ALWAYS.includes(part) ? 1 : 1.4);
    for (const commit of COMMITS) {
      const { code, started, seconds, summary } = await simulateCi({ commit, slowness });
      expect([code, started.slice(0, ALWAYS.length)]).toEqual([0, ALWAYS]);
      expect(seconds).toBeLessThan(LIMIT_SECONDS);
      expect(summary.match(/make test-.*: NOT RUN/g)).toHaveLength(PARTS - started.length);
    }
  },
);

test('a short part runs although a long one before it does not fit', async () => {
  for (const commit of COMMITS)
    expect((await simulateCi({ commit, slowness: () => 1.4 })).started).toEqual([...BEFORE_ROWS, 'test-k8s']);
});

test.each([
  ['test', 1],
  ['test-bench', 1],
  ['test-k8s', 69],
])('when %s ends with code %i, the other parts run and the run fails', async (part, exitCode) => {
  const { code, started, summary } = await simulateCi({
    exitCodes: { [part]: exitCode },
    slowness: () => 0.7,
  });
  expect([code, started.length]).toEqual([1, PARTS]);
  expect(summary).toContain(`make ${part}: FAILED`);
});

test('a part that hangs fails the run at the limit', async () => {
  expect(await simulateCi({ slowness: (part) => (part === 'test-install' ? 100 : 1) })).toMatchObject({
    code: 1,
    seconds: LIMIT_SECONDS,
    summary: expect.stringContaining('make test-install: FAILED (out of time)'),
  });
});

test('--all runs every part on any host, and an unknown option runs none', async () => {
  const { code, started } = await simulateCi({ args: ['--all'], slowness: () => 3 });
  expect([code, started.length]).toEqual([0, PARTS]);
  expect(await simulateCi({ args: ['--al'] })).toMatchObject({ code: 2, started: [] });
});

test('where only one long part of a row fits, it is the one whose files have changed', async () => {
  const slowness = () => 1.16;
  const changed = ['docs/tutorials/first-pull-request.md', 'deploy/prometheus/alerts.yml'];
  for (const commit of COMMITS) {
    const { code, started, summary } = await simulateCi({ commit, slowness, changed });
    expect([code, started[BEFORE_ROWS.length]]).toEqual([0, 'test-observability']);
    expect(summary).toMatch(/test-install: ok.*changed files: 1/);
    expect(summary).toMatch(/test-bench: NOT RUN.*changed files: 0/);
  }
});

test('the summary lists the flaky files of all parts, and they do not fail the run', async () => {
  const flaky = { test: 'b.test.ts', 'test-k8s': 'FAILED.test.ts', 'test-install': 'c.test.ts' };
  const { code, summary } = await simulateCi({ flaky, slowness: () => 0.5 });
  expect(code).toBe(0);
  expect(summary.match(/(?<=FLAKY ).*/g)?.toSorted()).toEqual(Object.values(flaky).toSorted());
  expect((await simulateCi({})).summary).not.toContain('repeated');
});

test.each([
  ['packages/launcher/src/compose/settings.ts', 'test-compose', 'test-swarm'],
  ['services/docker-proxy/src/main.ts', 'test-swarm', 'test-compose'],
])('where only one Docker Engine fits, a change of %s gives it to %s', async (file, chosen, other) => {
  for (const commit of COMMITS) {
    const { code, summary } = await simulateCi({ commit, changed: [file] });
    expect(code).toBe(0);
    expect(summary).toMatch(new RegExp(`${chosen}.*: ok[^]*${other}.*: NOT RUN`));
  }
});
