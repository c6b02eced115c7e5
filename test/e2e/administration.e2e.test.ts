/** What an administrator does in a first week, without a restart: an organisation, a budget, a key, agents, tokens and a chat. */
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { startTestProvider, type TestProvider, until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runWhoosh } from '../main-workflow/command-line.ts';
import { WITHOUT_ACTIONS } from '../main-workflow/gitea.ts';
import { type RunningWhoosh, startWhoosh } from '../main-workflow/running-whoosh.ts';
import { SCRIPT_AGENT, UserRepository } from '../main-workflow/user-repository.ts';

const KEY = 'sk-the-new-key-of-the-team-1234567890';
const WAIT = { timeoutMs: 120_000, everyMs: 500 };
const CALL_MODEL = `curl -fsS "$OPENAI_BASE_URL/chat/completions" -H "Authorization: Bearer $OPENAI_API_KEY" -H 'Content-Type: application/json' -d '{"model": "gpt-4.1", "max_tokens": 9, "messages": [{"role": "user", "content": "Hi"}]}'`;

const messages: string[] = [];
const chat = createServer((request, response) => {
  void json(request).then((body) => response.end(String(messages.push((body as { text: string }).text))));
});
let provider: TestProvider;
let whoosh: RunningWhoosh;
let shop: UserRepository;

const run = (line: string, input?: string) => runWhoosh(whoosh.directory, line.split(' '), input);
const outOf = async (line: string, input?: string) => {
  const { code, out, errors } = await run(line, input);
  if (code !== 0) throw new Error(`whoosh ${line}: ${errors}`);
  return out;
};
const commentWith = (issue: number, text: string) =>
  until(
    async () =>
      (await whoosh.gitea.comments(shop.fullName, issue)).find(({ body }) => body.includes(text))?.body,
    {
      ...WAIT,
      describe: text,
    },
  );

beforeAll(async () => {
  provider = await startTestProvider({ key: KEY, answer: () => ({ text: 'Hello' }) });
  await new Promise<void>((resolve) => chat.listen(0, '127.0.0.1', resolve));
  const { WHOOSH_AGENT_COMMAND: command, ...quiet } = SCRIPT_AGENT;
  const agents = ['usual', 'other'].map((id) => ({
    id,
    command,
    provider: 'openai',
    variables: { NAME: id },
  }));
  whoosh = await startWhoosh({
    inOneProcess: true,
    env: {
      ...quiet,
      WHOOSH_AGENTS: JSON.stringify({ agents }),
      WHOOSH_OPENAI_BASE_URL: `${provider.url}/v1`,
      WHOOSH_OPENAI_API_KEY: 'sk-the-key-of-the-start-1234567890',
      WHOOSH_AGENT: 'usual',
      WHOOSH_CHANGEABLE: 'WHOOSH_OPENAI_API_KEY',
      WHOOSH_BUDGET_DAY: '40',
      WHOOSH_RECEIVERS: `team=slack+http://127.0.0.1:${(chat.address() as AddressInfo).port}/hook`,
    },
  });
  await outOf(`connect ${whoosh.run.file().gateway}`, whoosh.run.file().tokens.admin);
  shop = await (await UserRepository.create(whoosh, 'shop', { 'README.md': '# Shop\n' })).watch();
});

afterAll(async () => {
  await whoosh[Symbol.asyncDispose]();
  await provider[Symbol.asyncDispose]();
  chat.close();
});

test.concurrent('a pattern shows what would start, adds its repositories, and takes a later one', async () => {
  const api = await UserRepository.create(whoosh, 'app-api', {
    'package.json': '{"scripts": {"test": "node --test"}}',
  });
  await api.api('POST', '/labels', { name: 'bzzz-task', color: '#00aabb' });
  const issue = await api.order('true', 'Would cost money');
  const preview = await until(async () => {
    const { code, out } = await run('repos add dev/app-*');
    return out.includes('Would cost money') && { code, out };
  }, WAIT);
  expect(preview).toEqual({
    code: 2,
    out: expect.stringContaining('1 labelled issue would start paid work'),
  });
  expect(await outOf('repos')).not.toContain('app-api');

  await api.api('PATCH', `/issues/${issue}`, { state: 'closed' });
  expect(await outOf('repos add dev/app-* --yes --follow')).toMatch(/Added dev\/app-api\. Checks: .*test/);
  await whoosh.gitea.send('POST', '/user/repos', { name: 'app-web', auto_init: true });
  await whoosh.gitea.send('PATCH', '/repos/dev/app-web', WITHOUT_ACTIONS);
  await whoosh.gitea.send('PUT', '/repos/dev/app-web/collaborators/operator', { permission: 'write' });
  const isAdded = async () =>
    JSON.stringify(await whoosh.rest.get('/api/v1/repositories')).includes('app-web');
  await until(isAdded, { ...WAIT, everyMs: 2_000 });
});

test.concurrent('work that a budget and then a key have stopped goes on after each change, and the chat hears of it', async () => {
  await outOf('settings set budget-task 0');
  const issue = await shop.order(`${CALL_MODEL} > "by-$NAME"`, 'Greet @channel');
  const heard = () => messages.filter((text) => text.includes(`dev/shop#${issue} `));
  await commentWith(issue, '`whoosh settings set WHOOSH_BUDGET_TASK');
  await until(() => heard().length === 1, WAIT);

  expect(await outOf('settings set budget-task 2')).toContain('The work on 1 task goes on.');
  await until(() => heard().length === 2, WAIT);
  expect(await run('settings set openai-api-key', 'sk-wrong')).toMatchObject({
    errors: expect.stringContaining('rejects this key'),
  });
  expect(await outOf('settings set openai-api-key', KEY)).toContain('The work on 1 task goes on.');
  await until(() => heard().length === 3, WAIT);
  const pull = await shop.pullOf(issue);
  expect(await shop.api('GET', `/pulls/${pull.number}/files`)).toMatchObject([{ filename: 'by-usual' }]);
  expect(heard().map((text) => text.split(':')[0])).toEqual(['Failed', 'Failed', 'Ready for review']);
  expect(heard()[2]).toMatch(new RegExp(`Greet @\u2060channel\n.*/pulls/${pull.number}$`));

  const stored = await whoosh.database.query("select encode(sealed, 'escape') from monitor_key_changes");
  const shown = [
    await outOf('settings --json'),
    await outOf('settings history'),
    JSON.stringify(stored.rows),
  ];
  expect(shown[1]).toMatch(
    /WHOOSH_OPENAI_API_KEY +\(hidden\)\n.*WHOOSH_BUDGET_TASK +2\n.*WHOOSH_BUDGET_TASK +0/,
  );
  expect([stored.rowCount, shown.join().includes(KEY)]).toEqual([1, false]);
  expect((await run('settings set budget-day 9')).errors).toContain(
    'The environment of WHOOSH sets WHOOSH_BUDGET_DAY',
  );
  await outOf('receivers test team');
});

test.concurrent('a label or a line chooses the agent, and a label with an unknown name gets the list', async () => {
  for (const name of ['agent:other', 'agent:codex'])
    await shop.api('POST', '/labels', { name, color: '#00aabb' });
  const open = async (line: string, ...labels: string[]) => {
    const body = `${line}\n\n\`\`\`sh\necho > "by-$NAME"\n\`\`\``;
    return (await whoosh.gitea.open(shop.fullName, { title: 'Sign', body, labels: ['bzzz-task', ...labels] }))
      .number;
  };
  const [unknown, labelled, asked] = [
    await open('', 'agent:codex'),
    await open('', 'agent:other'),
    await open('@whoosh use other'),
  ];
  expect(await commentWith(unknown, 'No agent has the name `codex`')).toContain(
    '`agent:other`, `agent:usual`',
  );
  for (const issue of [labelled, asked])
    expect(await shop.api('GET', `/pulls/${(await shop.pullOf(issue)).number}/files`)).toMatchObject([
      { filename: 'by-other' },
    ]);
});

test.concurrent('one token is revoked by its id and one by its value, and the others stay', async () => {
  const create = async (user: string) =>
    (await outOf(`token create --user ${user} --repository ${shop.fullName}`)).trim();
  const tokens = [await create('one'), await create('two'), whoosh.run.file().tokens.user];
  const [id] = /^\w{12}(?= +one )/m.exec(await outOf('token list')) ?? [];
  await outOf(`token revoke ${id}`);
  await outOf('token revoke', tokens[2]);
  const statusOf = async (token: string) =>
    (
      await fetch(`${whoosh.run.file().gateway}/api/v1/tasks`, {
        headers: { authorization: `Bearer ${token}` },
      })
    ).status;
  expect(await Promise.all(tokens.map(statusOf))).toEqual([401, 200, 401]);
  expect(await outOf('token list')).toMatch(/ one +revoked by /);
});
