/** Setups that are about screenshots. `test/e2e/setup.e2e.test.ts` has one that makes tests run. */
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { browserPath } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { DONE, playRound, TASK } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

const NODE = process.execPath;
const APPLICATION = {
  'index.html': 'Shop',
  'server.js': `require('node:http').createServer(({ url }, response) => {
  response.writeHead(url === '/' ? 200 : 500, { 'content-type': 'text/html' }).end('Shop');
}).listen(process.env.PORT, '127.0.0.1');`,
};
const TESTS = { 'a.test.js': 'require("node:test")("works", () => {});\n' };
const SCREENSHOT = { path: '/', after: { desktop: expect.any(String) as string } };

async function play(
  base: Record<string, string>,
  turns: Record<string, string>[],
  { hints, browser = browserPath() ?? '' }: { hints?: string; browser?: string } = {},
) {
  const request = { goal: 'change', is_setup: true, gesture: 'label', by: 'dev', hints } as const;
  await using gateway = await TestGateway.start({ ...TASK, takes_preview: true, request }, base);
  const env = { CHROMIUM_BIN: browser, WHOOSH_AGENT_ISOLATED: 'true', WHOOSH_AGENT_CACHE_SHARED: 'true' };
  const steps = turns.map((files) => ({ files, says: DONE }));
  const result = await playRound(gateway, steps, { hasOwnProcess: true, env });
  return { ...result, changed: result.head === null ? [] : result.files() };
}

test('beside passing tests, the agent corrects its preview, keeps one seed script, and nothing is installed again', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'installs-'));
  const log = join(folder.path, 'log');
  const rules = `install: {run: echo ran >> ${log}, key: [index.html]}\nchecks: [${NODE} --test]\n`;
  const file = (seed: string, more: string) => `${rules}preview: {seed: ${NODE} ${seed}, ${more}}\n`;
  const result = await play({ ...APPLICATION, ...TESTS, '.whoosh.yaml': rules }, [
    {
      '.whoosh.yaml': file('old.js', 'start: echo no database; exit 3'),
      'old.js': '',
      'index.html': 'Other',
    },
    {
      '.whoosh.yaml': file('seed.js', `start: ${NODE} server.js, pages: [/broken]`),
      'seed.js': '// Orders\n',
    },
    { '.whoosh.yaml': file('seed.js', `start: ${NODE} server.js`) },
  ]);
  expect(result).toMatchObject({
    outcome: 'done',
    changed: ['.whoosh.yaml', 'seed.js'],
    checks: [{ status: 'passed' }],
    preview: { pages: [SCREENSHOT] },
    setup: {
      commands: [`# preview\n${NODE} server.js`, `# seed\n${NODE} seed.js`],
      keeps_checks: true,
      seed_script: { path: 'seed.js', text: '// Orders\n' },
    },
    prompts: [
      expect.stringMatching(/tests run already.*has no `preview`/s),
      expect.stringMatching(/exit code 3.*no database.*index\.html/s),
      expect.stringMatching(/\/broken.*500/),
    ],
  });
  expect(await readFile(log, 'utf8')).toBe('ran\n');
});

test('an application without tests gets a preview and no check, and its new install runs once', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'installs-'));
  const log = join(folder.path, 'log');
  const rules = `install: {run: echo ran >> ${log}, key: [index.html]}\npreview: {start: ${NODE} server.js}\n`;
  const result = await play(APPLICATION, [
    { '.whoosh.yaml': `${rules}checks: ['true']\n` },
    { '.whoosh.yaml': rules },
  ]);
  expect(result).toMatchObject({
    outcome: 'done',
    checks: [],
    has_checks: false,
    notices: [],
    preview: { pages: [SCREENSHOT] },
    prompts: [expect.stringContaining('finds no tests'), expect.stringContaining('has refused')],
  });
  expect(await readFile(log, 'utf8')).toBe('ran\n');
});

test('detected checks stay, and a preview that the agent cannot repair is a warning', async () => {
  const manifest = JSON.stringify({ scripts: { test: 'node --test' } });
  const result = await play(
    { ...TESTS, 'package.json': manifest },
    [{ '.whoosh.yaml': 'preview: {start: exit 3}\n' }, {}],
    { hints: 'screenshots' },
  );
  expect(result).toMatchObject({
    outcome: 'done',
    checks: [{ status: 'passed', tests: { passed: 1 } }],
    setup: { keeps_checks: true },
  });
  expect(result.notices?.[0]).toContain('there is no screenshot');
});

test('without Chromium, no agent is called for screenshots', async () => {
  const base = { ...TESTS, '.whoosh.yaml': `checks: [${NODE} --test]\n` };
  expect(await play(base, [], { hints: 'screenshots', browser: 'none' })).toMatchObject({
    outcome: 'no_change',
    summary: expect.stringContaining('no Chromium') as string,
    prompts: [],
  });
});
