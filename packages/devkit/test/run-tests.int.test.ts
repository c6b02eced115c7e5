import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { reportResults, runTests } from '../src/checks/run-tests.ts';

afterEach(() => void vi.restoreAllMocks().unstubAllEnvs());

/** Each body can read `run`, the number of the run of its file. */
async function runFiles(bodies: Record<string, string>) {
  // The failures of the inner run would look like failures of this one.
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  vi.spyOn(console, 'log').mockReturnValue();
  await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh devkit '));
  const config = join(folder.path, 'vitest.config.mjs');
  const settings = { root: folder.path, test: { name: 'inner', globals: true, maxWorkers: 1 } };
  await writeFile(config, `export default ${JSON.stringify(settings)};`);
  for (const [name, body] of Object.entries(bodies)) {
    const counter = JSON.stringify(join(folder.path, name));
    const count = `import fs from 'node:fs'; fs.appendFileSync(${counter}, 'x'); const run = fs.statSync(${counter}).size;`;
    await writeFile(join(folder.path, `${name}.test.mjs`), `${count}\n${body}`);
  }
  const { passed, note, flaky = [] } = await runTests('inner', { config, env: { CI: 'true' } });
  const runs = Object.keys(bodies).map(async (name) => (await readFile(join(folder.path, name))).length);
  return {
    passed,
    note,
    flaky: flaky.map((file) => basename(file)).toSorted(),
    runs: await Promise.all(runs),
  };
}

test('files that fail once are repeated alone and reported as flaky', async () => {
  const result = await runFiles({
    steady: `test('a', () => {});`,
    once: `test('b', () => expect(run).toBe(2));`,
    unhandled: `test('c', async () => {
      if (run === 1) Promise.reject(new Error('lost'));
      await new Promise((done) => setTimeout(done, 50));
    });`,
  });
  expect(result).toEqual({
    passed: true,
    note: '3 passed',
    flaky: ['once.test.mjs', 'unhandled.test.mjs'],
    runs: [1, 2, 2],
  });
});

test('a file that fails twice fails the run', async () => {
  const result = await runFiles({ steady: `test('a', () => {});`, broken: `throw new Error('no import');` });
  expect(result).toEqual({ passed: false, note: '1 passed, 1 failed', flaky: [], runs: [1, 2] });
});

test('each report adds its flaky files to the list of .ci/run', async () => {
  vi.spyOn(console, 'log').mockReturnValue();
  await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh devkit '));
  const list = join(folder.path, 'flaky');
  vi.stubEnv('TEST_FLAKY_FILE', list);
  for (const flaky of [['a.test.ts', 'b.test.ts'], [], ['c.test.ts']])
    expect(reportResults([{ name: 'unit', passed: true, seconds: 1, note: '3 passed', flaky }])).toBe(0);
  expect(await readFile(list, 'utf8')).toBe('a.test.ts\nb.test.ts\nc.test.ts\n');
});
