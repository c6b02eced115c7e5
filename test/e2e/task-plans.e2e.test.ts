/** Plans and reproductions in a whole run: a real Gitea, pi in its sandbox, and the test provider. */
import { execFile } from 'node:child_process';
import { delimiter } from 'node:path';
import { promisify } from 'node:util';
import { installCodingAgent, startTestProvider, type TestProvider, until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { addRepository, pullRequestReady, REPOSITORY } from '../main-workflow/main-workflow.ts';
import { type RunningWhoosh, startWhoosh } from '../main-workflow/running-whoosh.ts';

const KEY = 'sk-the-key-of-this-test-1234567890';
const API = `/repos/${REPOSITORY}`;
const [BROKEN, FIXED] = ['exports.abs = (n) => n;\n', 'exports.abs = (n) => Math.abs(n);\n'];
const answer = (result: object) => ({ text: `\`\`\`json\n${JSON.stringify(result)}\n\`\`\`` });
const writeTest = (name: string, from: number, to: number) => ({
  shell: `mkdir -p test && echo "require('node:test')('${name}', () => require('node:assert').equal(require('../lib.js').abs(${from}), ${to}));" > test/${name}.test.js`,
});

let provider: TestProvider;
let whoosh: RunningWhoosh;

beforeAll(async () => {
  provider = await startTestProvider({
    key: KEY,
    answer({ prompt, hasNewResult }) {
      if (prompt.includes('You write a short plan')) {
        const file = prompt.includes('Call it hi.txt') ? 'hi.txt' : 'hello.txt';
        return answer({
          outcome: 'answer',
          summary: `It is ${file} now.`,
          plan: { approach: `Write ${file}.`, files: [file], test: 'None.' },
        });
      }
      if (hasNewResult) return answer({ outcome: 'done', title: 'Do it', summary: 'It is done.' });
      if (prompt.includes('# The accepted plan'))
        return {
          shell: `echo hello | tee more.txt > ${/Write (\S+)\./.exec(prompt.split('# The accepted plan')[1] ?? '')?.[1]}`,
        };
      if (prompt.includes('# The reproduction')) return { shell: `printf '${FIXED}' > lib.js` };
      return prompt.includes('Zero') ? writeTest('zero', 0, 0) : writeTest('minus', -1, 1);
    },
  });
  whoosh = await startWhoosh({
    inOneProcess: true,
    env: {
      DEV_AGENTS: '0',
      DEV_PULSES: '1',
      PATH: [await installCodingAgent('pi'), process.env['PATH']].join(delimiter),
      WHOOSH_SANDBOX: 'on',
      WHOOSH_AGENT: 'pi',
      WHOOSH_OPENAI_BASE_URL: `${provider.url}/v1`,
      WHOOSH_OPENAI_API_KEY: KEY,
    },
  });
  await commit({ '.whoosh.yaml': 'review: never\nchecks: [node --test]\n', 'lib.js': FIXED });
  await addRepository(whoosh);
}, 400_000);

afterAll(async () => {
  await whoosh?.[Symbol.asyncDispose]();
  await provider?.[Symbol.asyncDispose]();
});

async function commit(files: Record<string, string>): Promise<void> {
  const present = await whoosh.gitea.send<{ path: string; sha: string }[]>('GET', `${API}/contents`);
  const changes = Object.entries(files).map(([path, text]) => {
    const sha = present.find((file) => file.path === path)?.sha;
    return { operation: sha === undefined ? 'create' : 'update', path, sha, content: btoa(text) };
  });
  await whoosh.gitea.send('POST', `${API}/contents`, { files: changes });
}

const open = async (title: string) =>
  (await whoosh.gitea.open(REPOSITORY, { title, body: 'See the title.', labels: [] })).number;
const say = (number: number, body: string) =>
  whoosh.gitea.send('POST', `${API}/issues/${number}/comments`, { body });
const bodies = async (number: number) =>
  (await whoosh.gitea.comments(REPOSITORY, number)).map(({ body }) => body);
async function untilSaid(number: number, start: string): Promise<string> {
  let all: string[] = [];
  const find = async () => (all = await bodies(number)).find((body) => body.startsWith(start));
  return await until(find, {
    timeoutMs: 240_000,
    everyMs: 500,
    describe: () => `${start} in ${all.join('\n---\n')}`,
  });
}
async function pullOf(number: number): Promise<string> {
  const { pull_request: pull } = await pullRequestReady(whoosh, number);
  return (await whoosh.gitea.send<{ body: string }>('GET', `${API}/pulls/${pull.number}`)).body;
}

test('a plan, a reply and go lead to a pull request that names its difference', async () => {
  const number = await open('Greet the reader');
  await say(number, '@whoosh plan');
  await untilSaid(number, '**Plan**');
  await say(number, 'Call it hi.txt');
  await untilSaid(number, '**The plan above is revised**');
  expect((await bodies(number)).filter((body) => body.startsWith('**Plan**'))).toEqual([
    expect.stringContaining('Write hi.txt.'),
  ]);
  await say(number, '@whoosh go');
  expect(await pullOf(number)).toContain('| Plan | **Not in the plan:** `more.txt` |');
});

test('a regression is found among 30 commits, and its fix has that test as its proof', async () => {
  const script = `git clone -q "$0" history; cd history; git tag v1.4
    git config user.name dev; git config user.email dev@example.com
    for at in $(seq 30); do
      echo $at > count.txt; git add count.txt
      [ $at != 19 ] || printf '${BROKEN}' > lib.js
      git commit -qam "Count to $at"
    done
    git push -q --tags origin HEAD; git rev-parse HEAD~11`;
  const { stdout: bad } = await promisify(execFile)(
    'sh',
    ['-ec', script, whoosh.gitea.cloneUrl(REPOSITORY)],
    {
      cwd: whoosh.directory,
      env: { ...process.env, GIT_CONFIG_GLOBAL: '/dev/null' },
    },
  );
  const number = await open('Negative numbers keep their sign');
  await say(number, '@whoosh reproduce since v1.4');
  expect(await untilSaid(number, '**Reproduced.**')).toMatch(
    new RegExp(`-1 == 1[^]*first bad commit[^]*${bad.trim()}`),
  );
  await say(number, '@whoosh go');
  expect(await pullOf(number)).toMatch(/Fails before and passes now[^\n]*minus/);
});

test('a false report is not reproduced', async () => {
  const number = await open('Zero becomes one');
  await say(number, '@whoosh reproduce');
  expect(await untilSaid(number, '**Not reproduced.**')).toMatch(/passes in all 5 runs[^\n]*zero/);
});
