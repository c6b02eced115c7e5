/** Rounds with a real Chromium. `test/page/preview.browser.test.ts` follows the screenshots into a pull request. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { browserPath } from '@whoosh/testkit';
import { landlockProblem } from '@whoosh/workspace/isolation';
import { expect, test } from 'vitest';
import { DONE, type PlayOptions, playRound, TASK } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

const START = `${process.execPath} server.js`;
const RULES = `checks: ['true']\npreview: {start: ${START}}\n`;
const PICTURES = { desktop: expect.any(String) as string, phone: expect.any(String) as string };
const TOP = [{ device: 'desktop', width: 1280, after: expect.any(String) as string }];

function serverOf(pages: Record<string, string>): string {
  return `require('node:http').createServer(({ url }, response) => {
  const page = ${JSON.stringify(pages)}[url];
  if (page?.startsWith('http')) return response.writeHead(302, { location: page }).end();
  response.writeHead(page ? 200 : 404, { 'content-type': 'text/html' }).end(page ?? 'Not found');
}).listen(process.env.PORT, '127.0.0.1');`;
}

async function play(
  base: Record<string, string>,
  files: Record<string, string>,
  pages: string[],
  { env, task }: Pick<PlayOptions, 'env'> & { task?: object } = {},
) {
  await using gateway = await TestGateway.start(
    { ...TASK, takes_preview: true, ...task },
    { '.whoosh.yaml': RULES, ...base },
  );
  const options = { hasOwnProcess: true, env: { CHROMIUM_BIN: browserPath() ?? '', ...env } };
  const result = await playRound(gateway, [{ files, says: { ...DONE, pages } }], options);
  expect(result).toMatchObject({ outcome: 'done', checks: [{ status: 'passed' }] });
  return result;
}

async function listen() {
  const seen = { connections: 0 };
  const server = createServer((socket) => {
    seen.connections += 1;
    socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return Object.assign(server, { seen, port: (server.address() as AddressInfo).port });
}

test('a first application gets pictures, and even without a sandbox its pages reach no other server', async () => {
  await using other = await listen();
  const host = `127.0.0.1:${other.port}`;
  const server = serverOf({
    '/': `<body style="height: 9000px">Shop<img src="http://${host}/a"><iframe src="http://${host}/b"></iframe><script>new WebSocket('ws://${host}'); alert('Hello')</script>`,
    '/away': `http://${host}/`,
  });
  const { preview, prompts } = await play({}, { 'server.js': server }, ['/', '/away', `//${host}`]);
  expect(prompts[0]).toMatch(/\$CHROME_BIN.*server\.js.*"pages"/s);
  expect(preview).toMatchObject({
    base_problem: { text: 'It has no application yet.' },
    pages: [
      { after: { ...PICTURES, is_cut: true }, errors: [] },
      { after: { problem: `It redirects to another server, ${host}.` } },
    ],
    left_out: [`//${host}`],
    blocked: [host],
  });
  expect(other.seen.connections).toBe(0);
});

test('the page of an earlier round is taken again, and has no picture on a base that lacks it', async () => {
  const earlier = { commit: 'a'.repeat(40), pages: [{ path: '/cart', after: {}, errors: [] }] };
  const round = {
    round: 1,
    outcome: 'done',
    head: null,
    summary: 'Done.',
    checks: [],
    findings: [],
    submitted_at: new Date().toISOString(),
  };
  const { preview } = await play(
    { 'server.js': serverOf({}) },
    { 'server.js': serverOf({ '/cart': 'Cart' }) },
    [],
    {
      task: { rounds: [{ ...round, preview: earlier }] },
      env: (await landlockProblem()) ? {} : { WHOOSH_AGENT_RUNTIME: 'swarm', WHOOSH_DOCKER_SANDBOX: 'on' },
    },
  );
  expect(preview?.pages).toEqual([
    {
      path: '/cart',
      before: { problem: 'The page does not exist (404).' },
      after: PICTURES,
      errors: [],
      crops: TOP,
    },
  ]);
});

test.each([
  ['a start that fails', 'throw new Error("no database")', {}, /exit code 1 without listening.*no database/s],
  ['a missing browser', serverOf({}), { CHROMIUM_BIN: 'none' }, /no Chromium.*whoosh doctor/],
  ['a broken browser', serverOf({}), { CHROMIUM_BIN: 'false' }, /Chromium has failed.*has ended \(1\)/],
])('%s is named, and the change is done', async (_, server, env, reason) => {
  const { preview } = await play({}, { 'server.js': server }, ['/'], { env });
  expect(JSON.stringify(preview?.problem)).toMatch(reason);
});

test('a trial shows the application before and after the project', async () => {
  const folder = 'docs/kickoff/1-shop';
  const brief = { number: 1, title: 'Shop', body: '' };
  const link = {
    brief_id: '018f0000-0000-7000-8000-0000000000b1',
    brief_attempt: 1,
    step: 2,
    kind: 'trial' as const,
  };
  await using gateway = await TestGateway.start(
    { ...TASK, takes_preview: true },
    { '.whoosh.yaml': RULES, 'server.js': serverOf({ '/': '<h1>Shop</h1>' }) },
  );
  gateway.task = {
    ...gateway.task,
    request: { goal: 'answer', gesture: 'label', by: null },
    project: { ...link, brief, folder, decisions: '', criteria: [], own_criteria: [], steps: [] },
  };
  gateway.commit('main', { [`${folder}/plan.md`]: 'Likes' });
  const base = gateway.git('rev-parse', 'main');
  gateway.commit('main', { 'server.js': serverOf({ '/': '<h1>Shop</h1>3 likes' }) });
  gateway.commit('main', { [`${folder}/plan.md`]: 'Amended' });
  const { preview } = await playRound(gateway, [{ says: { summary: 'Tried.', criteria: [], gaps: [] } }], {
    hasOwnProcess: true,
    env: { CHROMIUM_BIN: browserPath() ?? '' },
  });
  expect(preview).toMatchObject({
    base,
    pages: [{ before: PICTURES, after: PICTURES, difference: 'shown' }],
  });
});

test('another program on the fixed port gets no pictures', async () => {
  await using other = await listen();
  const rules = RULES.replace('}', `, port: ${other.port}}`);
  const { preview } = await play({ '.whoosh.yaml': rules }, { 'server.js': serverOf({}) }, ['/']);
  expect(preview?.problem?.text).toContain(`Another program uses port ${other.port}`);
});

test('a check with Playwright needs no download, and a change without pages gets no preview', async () => {
  const playwright = join(import.meta.dirname, '../../../node_modules/playwright-core');
  const base = {
    '.whoosh.yaml': `setup: mkdir -p node_modules && ln -sf ${playwright} node_modules/\n${RULES.replace("'true'", `${process.execPath} check.mjs`)}`,
    'check.mjs': `import { chromium } from 'playwright-core';
const browser = await chromium.launch();
if ((await (await browser.newPage()).evaluate('1 + 1')) !== 2) process.exitCode = 1;
await browser.close();`,
  };
  expect((await play(base, { 'notes.md': 'Notes' }, [])).preview).toBeUndefined();
});

test('a setup may write the preview, and shows its command and its pictures', async () => {
  const base = {
    '.whoosh.yaml': 'checks: []\n',
    'server.js': serverOf({ '/': 'Shop' }),
    'a.test.js': 'require("node:test")("works", () => {});\n',
  };
  const files = { '.whoosh.yaml': RULES.replace("'true'", `${process.execPath} --test`) };
  const { preview, setup } = await play(base, files, [], {
    task: { request: { goal: 'change', is_setup: true, gesture: 'mention', by: 'dev' } },
    env: { WHOOSH_AGENT_ISOLATED: 'true' },
  });
  expect(setup?.commands).toContain(`# preview\n${START}`);
  expect(preview?.pages).toEqual([{ path: '/', after: PICTURES, errors: [], crops: TOP }]);
});
