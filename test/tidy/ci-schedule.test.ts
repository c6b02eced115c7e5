import { expect, test } from 'vitest';
import { simulateCi } from './simulate-ci.ts';

const PARTS = 9;
const LIMIT_SECONDS = 89 * 60;
const MISSED = /^The change can affect parts that have not run.*make -k (.*)\n/;

test('all parts fit on the usual host, and without a selection each counts as affected', async () => {
  const { code, started, summary } = await simulateCi({});
  expect([code, started[0], started.length]).toEqual([0, 'test', PARTS]);
  expect(summary).toContain('each part counts as affected');
  expect(summary).not.toMatch(/unaffected|not run/i);
});

test.each([1.3, 1.7, 2.2, 3])(
  'a host that needs %s times as long, and then slows down, ends in time and first names what it has left out',
  async (factor) => {
    const { code, started, seconds, summary } = await simulateCi({
      slowness: (part) => factor * (part === 'test' ? 1 : 1.4),
    });
    expect([code, seconds < LIMIT_SECONDS]).toEqual([0, true]);
    const missed = MISSED.exec(summary)?.[1]?.split(' ') ?? [];
    expect(new Set([...started, ...missed]).size).toBe(PARTS);
    expect(summary.match(/NOT RUN/g)).toHaveLength(PARTS - started.length);
  },
);

test.each(['test-containers', 'test-operations', 'test-bench'])(
  'on a slow host, the affected part %s runs first, and unaffected ones fill the time',
  async (part) => {
    const { code, started, summary } = await simulateCi({ slowness: () => 2, affected: [part] });
    expect([code, started.slice(0, 2)]).toEqual([0, ['test', part]]);
    expect(summary).toMatch(/: ok.*, unaffected\)/);
    expect(summary).toMatch(/NOT RUN.*\(unaffected\)/);
    expect(summary).not.toMatch(MISSED);
  },
);

test('a short part runs although a long one before it does not fit', async () => {
  const { started } = await simulateCi({ slowness: () => 4 });
  expect([started.includes('test-slow'), started.includes('test-page')]).toEqual([false, true]);
});

test.each([
  ['test', 1],
  ['test-bench', 1],
  ['test-k8s', 69],
])('when %s ends with code %i, the other parts run and the run fails', async (part, exitCode) => {
  const { code, started, summary } = await simulateCi({ exitCodes: { [part]: exitCode } });
  expect([code, started.length]).toEqual([1, PARTS]);
  expect(summary).toContain(`make ${part}: FAILED`);
});

test('the errors of failed parts are repeated at the end, although much output has followed them', async () => {
  const { errors } = await simulateCi({ exitCodes: { test: 1, 'test-install': 1, 'test-k8s': 69 } });
  expect(errors).toMatch(/make test\nAssertionError: in test\n1\n/);
  expect(errors).toMatch(/make test-install\nAssertionError: in test-install\n/);
  expect(errors).toMatch(/make test-k8s\nran test-k8s/);
  expect(errors).not.toContain('\n1000\n');
  expect((await simulateCi({})).errors).toBe('');
});

test('a part that hangs fails the run at the limit', async () => {
  expect(await simulateCi({ slowness: (part) => (part === 'test-install' ? 100 : 1) })).toMatchObject({
    code: 1,
    seconds: LIMIT_SECONDS,
    summary: expect.stringContaining('make test-install: FAILED (out of time)'),
  });
});

test('--all runs every part on any host, and an unknown option runs none', async () => {
  const { code, started } = await simulateCi({ args: ['--all'], slowness: () => 3, affected: ['test-k8s'] });
  expect([code, started.length]).toEqual([0, PARTS]);
  expect(await simulateCi({ args: ['--al'] })).toMatchObject({ code: 2, started: [] });
});

test('the summary lists the flaky files of all parts, and they do not fail the run', async () => {
  const flaky = { test: 'b.test.ts', 'test-k8s': 'FAILED.test.ts', 'test-install': 'c.test.ts' };
  const { code, summary } = await simulateCi({ flaky });
  expect(code).toBe(0);
  expect(summary.match(/(?<=FLAKY ).*/g)?.toSorted()).toEqual(Object.values(flaky).toSorted());
  expect((await simulateCi({})).summary).not.toContain('repeated');
});
