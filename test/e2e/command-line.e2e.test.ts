/** A person who has only the command `whoosh`: from an own Gitea server to a reviewed pull request. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { giteaProblems } from '@whoosh/launcher';
import { runWhoosh } from '../main-workflow/command-line.ts';
import { Gitea } from '../main-workflow/gitea.ts';
import { REPOSITORY } from '../main-workflow/main-workflow.ts';
import { addModelCall } from '../main-workflow/model-call.ts';
import { type OwnGitea, startOwnGitea } from '../main-workflow/own-gitea.ts';
import { startWhoosh, type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { WITHOUT_REVIEWER } from '../main-workflow/user-repository.ts';

let gitea: OwnGitea;
let suite: RunningWhoosh;

beforeAll(async () => {
  gitea = await startOwnGitea();
  const run = {
    BACKBEAT_TEMPO_BPM: '60',
    DEV_AGENTS: '1',
    DEV_PULSES: '1',
    ...WITHOUT_REVIEWER,
    WHOOSH_COMPOSER_ENABLE_LLM_CLASSIFICATION: 'true',
    // No server listens on this port.
    WHOOSH_COMPOSER_LLM_URL: 'http://127.0.0.1:1',
  };
  suite = await startWhoosh({
    inOneProcess: true,
    env: { ...run, DEV_SAMPLE: 'false', WHOOSH_AGENT: 'builtin' },
  });
}, 240_000);
afterAll(async () => {
  await suite?.[Symbol.asyncDispose]();
  await gitea?.[Symbol.asyncDispose]();
});

const whoosh = (args: readonly string[], input?: string | Buffer) => runWhoosh(suite.directory, args, input);

test('connects, and rejects a wrong token without saving it', async () => {
  const { gateway, tokens } = suite.run.file();
  expect(await whoosh(['status'])).toMatchObject({
    code: 2,
    errors: expect.stringContaining('whoosh connect'),
  });
  expect(await whoosh(['connect', gateway], 'wrong')).toMatchObject({ code: 4 });
  expect(await whoosh(['token'])).toMatchObject({ code: 2 });
  expect(await whoosh(['connect', gateway], tokens.admin)).toMatchObject({ code: 0 });
  expect((await whoosh(['token'])).out).toMatch(/role +admin/);
});

test('connects Gitea, and keeps the connection when a new token is wrong', async () => {
  expect((await whoosh(['gitea'])).out).toContain('whoosh gitea connect ADDRESS');
  const connected = await whoosh(['gitea', 'connect', gitea.url], await gitea.createToken());
  expect(connected).toMatchObject({ code: 0, out: expect.stringMatching(/^user +operator$/m) });
  expect(await whoosh(['gitea', 'connect', gitea.url], 'wrong')).toMatchObject({
    code: 4,
    errors: expect.stringContaining('Gitea rejected the token'),
  });
  expect(await whoosh(['gitea'])).toEqual(connected);
});

test('names a right that the Gitea token lacks before an agent needs it', async () => {
  const connect = async (...scopes: string[]) =>
    whoosh(['gitea', 'connect', gitea.url], await gitea.createToken(scopes));
  await connect('read:user', 'write:issue');
  const text = 'The token lacks the scope write:repository.';
  expect(await giteaProblems(suite.run.file())).toEqual([expect.stringContaining(text)]);
  const found = await whoosh(['doctor']);
  expect([found.code, found.out]).toEqual([1, expect.stringMatching(/^PROBLEM +Gitea +.*write:repository/m)]);
  expect(await connect('all')).toMatchObject({ code: 0 });
  expect(await giteaProblems(suite.run.file())).toEqual([]);
});

test('adds a repository, orders a task and follows it to the pull request', async () => {
  expect(await whoosh(['repos', 'add', REPOSITORY])).toMatchObject({
    code: 0,
    errors: expect.stringContaining('reading issues'),
  });
  const body = 'Add the file `hello.md`:\n```\nHello!\n```\n';
  const order = ['task', 'new', 'Add a greeting', '--repo', REPOSITORY, '--body-file', '-', '--follow'];
  const { code, out, errors } = await whoosh(order, body);
  expect([code, errors]).toEqual([0, expect.stringContaining('  … ')]);
  expect(out).toMatch(/^\d\d:\d\d:\d\d +.* pushed /m);
  expect(out + errors).not.toMatch(/deployment|[0-9a-f]{8}-[0-9a-f]{4}-/i);
  expect(out).toMatch(/The pull request waits for your review: http\S+\/pulls\/\d+\n$/);
}, 180_000);

test('finds the task, and shows it with the transcript of its agent', async () => {
  expect((await whoosh(['task', 'list', '--search', 'nothing'])).out).toBe('None matches.\n');
  const found = await whoosh(['task', 'list', '--search', 'GREETING', '--state', 'in_review']);
  const [issue = ''] = /^acme\/orders#\d+/m.exec(found.out) ?? [];
  expect((await whoosh(['task', 'show', issue])).out).toMatch(/is ready\.[^]*^elapsed +\d+[^]* pushed /m);
  expect(JSON.parse((await whoosh(['--json', 'task', 'show', issue])).out)).toMatchObject({
    status: 'in_review',
    evidence: { checks: { items: expect.any(Array) as unknown } },
  });
  const logs = await whoosh(['task', 'logs', issue]);
  expect([logs.code, logs.out]).toEqual([
    0,
    expect.stringMatching(/^── executor \(builtin\), round 1 ──\n[^]*hello\.md/),
  ]);
  const lines = (await whoosh(['task', 'logs', issue, '--json'])).out.trim().split('\n');
  expect(lines.map((line) => JSON.parse(line) as unknown)).toContainEqual(
    expect.objectContaining({ role: 'executor', kind: 'diff' }),
  );
});

test('tells the history of the task, and why its team was chosen', async () => {
  const [task] = JSON.parse((await whoosh(['task', '--json'])).out) as {
    url: string;
    pull_request: { url: string };
  }[];
  const explained = (await whoosh(['explain', task?.pull_request.url ?? ''])).out;
  for (const sentence of [
    /The task is open: seen as work\./,
    /The team is composed: executor: builtin\b/,
    /is running: its agent runs/,
  ])
    expect(explained).toMatch(sentence);
  expect((await whoosh(['teams', 'why', task?.url ?? ''])).out).toMatch(/^executor: builtin, score \d+ %/m);
});

test.each([
  ['repos', /^acme\/orders +active/m],
  ['councils', /^There is none yet/],
  ['teams', /in review +acme\/orders#\d+: Add a greeting$/m],
  ['agents', /^AGENT +STATE +PROMISE$/m],
  ['reports', /^\d+–\d+ +\d+/m],
  ['tempo', /^tempo +60 BPM$/m],
  ['dead-letters', /^There is none/],
])('lists %s', async (command, expected) => {
  expect(await whoosh([command])).toMatchObject({ code: 0, out: expect.stringMatching(expected) });
});

test('orders a brief, and reads what its council has written', async () => {
  const order = ['brief', 'new', 'Customer portal', '--body-file', '-', '--follow'];
  const { code, out } = await whoosh(order, '## Goal\n\nCustomers see their orders.\n');
  expect([code, out]).toEqual([0, expect.stringContaining('/issues/')]);
  const [brief] = JSON.parse((await whoosh(['brief', '--json'])).out) as { url: string }[];
  const read = ['councils', 'read', brief?.url ?? ''];
  expect((await whoosh([...read, 'scaffold-plan'])).out).toMatch(/^steps:\n.*Customer portal/s);
  expect((await whoosh(read)).out.match(/^=== .*, version 1: /gm)).toHaveLength(4);
  expect(await whoosh([...read, 'poem'])).toMatchObject({
    code: 5,
    errors: expect.stringContaining('It has kickoff-manifest, '),
  });
}, 180_000);

test('stores a secret from standard input only, and lists and deletes it', async () => {
  const set = ['repos', 'secrets', 'set', REPOSITORY, 'NPM_TOKEN'];
  const asArgument = await whoosh([...set, 'npm_0123']);
  expect([asArgument.code, asArgument.errors]).toEqual([2, expect.not.stringContaining('npm_0123')]);
  expect(await whoosh(set, 'npm_0123\n')).toMatchObject({ code: 0 });
  expect((await whoosh(['repos', 'secrets', REPOSITORY])).out).toMatch(/^NPM_TOKEN +\S+ +stored$/m);
  expect(await whoosh(['repos', 'secrets', 'delete', REPOSITORY, '..'])).toMatchObject({ code: 2 });
  const remove = ['repos', 'secrets', 'delete', REPOSITORY, 'NPM_TOKEN'];
  expect([(await whoosh(remove)).code, (await whoosh(remove)).code]).toEqual([0, 5]);
});

test('tells that the language model does not answer', async () => {
  expect(await whoosh(['llm', 'check'])).toMatchObject({
    code: 1,
    out: expect.stringMatching(
      /^classification +llama3\.1:8b +its server (cannot be reached|did not answer)/m,
    ),
  });
});

test('sends a message to the agent, stops the work, and finds no problem', async () => {
  const number = JSON.parse((await whoosh(['task', '--json'])).out)[0].number as number;
  const reply = ['task', 'reply', `#${number}`];
  expect(await whoosh(reply)).toMatchObject({ code: 2 });
  expect(await whoosh([...reply, '--body-file', '-'], 'Greet twice.\n')).toMatchObject({
    code: 0,
    out: expect.stringContaining('Stored for the agent'),
  });
  expect((await whoosh(['task', 'plan', `#${number}`])).errors).toMatch(/stop (it|the work) first/i);
  expect(await whoosh(['task', 'stop', `#${number}`])).toMatchObject({ code: 0 });
  expect((await whoosh(['task', 'follow', String(number)])).code).toBe(1);
  expect((await whoosh([...reply, 'Hello?'])).errors).toContain('The task is cancelled');
  const { code, out } = await whoosh(['doctor']);
  expect([code, out]).toEqual([0, expect.stringMatching(/^ok +coding agent +builtin$/m)]);
});

test('a person with one repository retries the task, follows its agent, and sees the insights', async () => {
  const request = { user: 'ann', repositories: [REPOSITORY], may_write: true };
  const { token } = await suite.rest.post<{ token: string }>('/api/v1/tokens', request);
  await writeFile(join(suite.directory, 'ann'), token);
  const ann = (...args: string[]) => whoosh(['--token-file', 'ann', ...args]);
  const [{ number }] = JSON.parse((await ann('task', '--json')).out) as [{ number: number }];
  await addModelCall(suite, number);
  expect((await ann('task', 'retry', `#${number}`)).out).toContain('Started attempt 2.');
  const { code, out } = await ann('task', 'logs', `#${number}`, '--follow');
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(/^── executor \(builtin\), attempt 2[^]*waits for your review/),
  ]);
  await addModelCall(suite, number);
  const path = `/repos/${REPOSITORY}/pulls/${/(\d+)\n$/.exec(out)?.[1]}/merge`;
  const developer = new Gitea(gitea.url, await gitea.createToken());
  // Gitea refuses a merge while it looks for conflicts.
  await until(
    () =>
      developer.send('POST', path, { Do: 'merge' }).then(
        () => true,
        () => false,
      ),
    { everyMs: 500 },
  );
  await expect
    .poll(async () => (await ann('insights', '--by', 'profile')).out, { timeout: 30_000, interval: 1_000 })
    .toMatch(/^builtin +1 +1 +50 % +100 % +\d+ (s|min) +\$0\.50$/m);
  expect(await ann('status')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^shown +only .* of acme\/orders$/m),
  });
  expect(await ann('doctor')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/not checked +services, /),
  });
  expect(await ann('task', 'show', 'acme/secret#1')).toMatchObject({
    code: 5,
    errors: expect.stringContaining('that you may read'),
  });
  for (const command of ['repos', 'brief', 'councils', 'teams', 'agents', 'reports', 'tempo'])
    expect([command, (await ann(command)).code]).toEqual([command, 0]);
}, 180_000);

test('tries the setup with a secret, exits as its check does, and opens the pull request with the file', async () => {
  const files = {
    Makefile: 'test:\n\ttest -f installed\n',
    '.whoosh.yaml': 'secrets: [PIN]\ninstall: echo "got $PIN" && test "$PIN" = 01234567 && touch installed\n',
  };
  const api = new Gitea(gitea.url, await gitea.createToken());
  const countPulls = async () =>
    (await api.send<unknown[]>('GET', `/repos/${REPOSITORY}/pulls?state=all`)).length;
  await api.send('POST', `/repos/${REPOSITORY}/contents`, {
    files: Object.entries(files).map(([path, text]) => ({ operation: 'create', path, content: btoa(text) })),
  });
  const set = ['repos', 'secrets', 'set', REPOSITORY, 'PIN'];
  await whoosh(set, 'a-wrong-value\n');
  const failed = await whoosh(['repos', 'setup', REPOSITORY]);
  expect(failed).toMatchObject({ code: 1, out: expect.stringMatching(/failed +install:[^]*\| got /) });
  expect(failed.out + failed.errors).not.toContain('a-wrong-value');

  await whoosh(set, Buffer.from('\ufeff01234567\r\n', 'utf16le'));
  const pullsBefore = await countPulls();
  const passed = await whoosh(['repos', 'setup', REPOSITORY, '--pull-request']);
  // When Gitea is slow, the command repeats its request, and then finds the pull request of the first one.
  expect(passed).toMatchObject({
    code: 0,
    out: expect.stringMatching(/checks have passed\.\nPull request #\d+ (?:already )?proposes/),
  });
  const again = await whoosh(['repos', 'setup', REPOSITORY, '--last', '--pull-request', '--json']);
  expect(JSON.parse(again.out)).toMatchObject({ status: 'passed', pull_request: { is_new: false } });
  expect(await countPulls()).toBe(pullsBefore + 1);
  const cancelled = await whoosh(['repos', 'setup', REPOSITORY, '--cancel']);
  expect(cancelled).toMatchObject({ code: 1, errors: expect.stringContaining('has no open setup run') });
}, 120_000);

test('the doctor needs an administrator', async () => {
  await writeFile(join(suite.directory, 'user-token'), suite.run.file().tokens.user);
  expect(await whoosh(['--token-file', 'user-token', 'doctor'])).toMatchObject({ code: 4 });
});
