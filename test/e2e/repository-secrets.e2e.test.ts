/** Runs without a coding agent in a whole WHOOSH: an install that needs the token of a private registry, and trials of the setup. */
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { jetstreamManager } from '@nats-io/jetstream';
import { type environments, type repositories } from '@whoosh/contracts';
import { compiledProgram, until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { filesBelow } from '../main-workflow/agent-processes.ts';
import { pullRequestReady, taskOf } from '../main-workflow/main-workflow.ts';
import { type RunningWhoosh, startWhoosh } from '../main-workflow/running-whoosh.ts';
import { WITHOUT_REVIEWER } from '../main-workflow/user-repository.ts';

const REPOSITORY = 'dev/private';
const TOKEN = 'the-token-of-the-private-registry';
const AGENT_HOST = compiledProgram(join(import.meta.dirname, '../../services/agent-host/src/main.ts'));
const LONG_MS = 240_000;
const folder = mkdtempSync(join(tmpdir(), 'whoosh-secrets-'));

/** The requests of installs, and the variables that other programs have reported. */
const downloads: { version: string; isAllowed: boolean }[] = [];
const environmentsSeen = new Map<string, string>();
let answerAfter: Promise<unknown> = Promise.resolve();
const registry = createServer((request, response) => {
  const [, kind = '', name = ''] = (request.url ?? '').split('/');
  const isAllowed = request.headers.authorization === `Bearer ${TOKEN}`;
  if (kind === 'package') downloads.push({ version: name, isAllowed });
  request.on('data', (chunk) => environmentsSeen.set(name, `${environmentsSeen.get(name) ?? ''}${chunk}`));
  request.on('end', () => {
    void answerAfter.then(() =>
      response.writeHead(kind !== 'package' || isAllowed ? 200 : 401).end(`version ${name}`),
    );
  });
});

const files = (url: string) => ({
  '.whoosh.yaml': `install: {run: node install.mjs, key: [deps.lock]}
setup: node report.mjs setup
checks: [node report.mjs check, test -s vendor/package]
secrets: [REGISTRY_TOKEN]
`,
  '.gitignore': 'vendor\n',
  'deps.lock': '1',
  'install.mjs': `import fs from 'node:fs';
const token = process.env.REGISTRY_TOKEN;
const response = await fetch('${url}/package/' + fs.readFileSync('deps.lock', 'utf8'), { headers: { authorization: 'Bearer ' + token } });
console.log('The registry answers ' + response.status + ' to ' + token);
if (!response.ok) process.exit(1);
fs.mkdirSync('vendor', { recursive: true });
fs.writeFileSync('vendor/package', await response.text());
`,
  'report.mjs': `await fetch('${url}/environment/' + process.argv[2], { method: 'POST', body: JSON.stringify(process.env) });\n`,
});

const AGENT = `#!/bin/sh
answer() { printf '\`\`\`json\\n{"outcome": "%s", "title": "Do it", "summary": "It is done."}\\n\`\`\`\\n' "$1"; exit; }
node report.mjs agent
if grep -q 'Change the lock file' "$1"; then printf 99 > deps.lock; else cp vendor/package used.txt; fi
answer done
`;

/** While the file `apart` exists, each agent host has a work folder of its own, as in a container. */
const HOST = `import { existsSync } from 'node:fs';
if (existsSync(${JSON.stringify(join(folder, 'apart'))})) {
  process.env.WHOOSH_AGENT_CACHE_SHARED = 'false';
  process.env.WHOOSH_AGENT_ISOLATED = 'true';
  process.env.WHOOSH_WORK_DIR += '/' + process.env.CHORUS_AGENT_ID;
}
await import(${JSON.stringify(AGENT_HOST)});
`;

let whoosh: RunningWhoosh;
let id: string;

beforeAll(async () => {
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  await writeFile(join(folder, 'agent'), AGENT, { mode: 0o700 });
  await writeFile(join(folder, 'host.mjs'), HOST);
  whoosh = await startWhoosh({
    inOneProcess: true,
    env: {
      DEV_AGENTS: '0',
      DEV_PULSES: '1',
      ...WITHOUT_REVIEWER,
      WHOOSH_AGENT_COMMAND: `${join(folder, 'agent')} {prompt_file}`,
      WHOOSH_AGENT_HOST_PROGRAM: join(folder, 'host.mjs'),
    },
  });
  id = await addRepository('private', files(`http://127.0.0.1:${(registry.address() as AddressInfo).port}`));
}, 400_000);

afterAll(async () => {
  await whoosh?.[Symbol.asyncDispose]();
  registry.closeAllConnections();
  registry.close();
  await rm(folder, { recursive: true, force: true });
});

async function addRepository(name: string, content?: Record<string, string>): Promise<string> {
  await whoosh.gitea.send('POST', '/user/repos', {
    name,
    default_branch: 'main',
    auto_init: content !== undefined,
  });
  if (content !== undefined) await commit(`dev/${name}`, content);
  const added = await until(
    async () =>
      (
        await whoosh.rest.send<repositories.RepositoryView>('POST', '/api/v1/repositories', {
          full_name: `dev/${name}`,
        })
      ).data,
    { timeoutMs: 90_000, everyMs: 500, describe: `${name} is added` },
  );
  const read = () => whoosh.rest.get<repositories.RepositoryView>(`/api/v1/repositories/${added.id}`);
  await until(async () => (await read()).sync_status === 'active', { timeoutMs: 60_000, everyMs: 200 });
  return added.id;
}

async function commit(repository: string, content: Record<string, string>): Promise<void> {
  const known = await whoosh.gitea.send<{ path: string; sha: string }[]>(
    'GET',
    `/repos/${repository}/contents`,
  );
  const changes = Object.entries(content).map(([path, text]) => {
    const sha = known.find((file) => file.path === path)?.sha;
    return { path, sha, operation: sha ? 'update' : 'create', content: Buffer.from(text).toString('base64') };
  });
  await whoosh.gitea.send('POST', `/repos/${repository}/contents`, {
    message: 'Change files',
    files: changes,
  });
}

async function trySetup(repositoryId = id): Promise<environments.RunView> {
  const run = await whoosh.rest.post<environments.RunView>(`/api/v1/repositories/${repositoryId}/setup`, {});
  const ended = async () => {
    const { data } = await whoosh.rest.send<environments.RunView | undefined>(
      'GET',
      `/api/v1/runs/${run.id}`,
    );
    return data?.ended_at != null && data;
  };
  return await until(ended, { timeoutMs: LONG_MS, everyMs: 250, describe: 'the end of the run' });
}

const storeSecret = (value: string) =>
  whoosh.rest.send('PUT', `/api/v1/repositories/${id}/secrets/REGISTRY_TOKEN`, { value });
const openIssue = async (title: string) =>
  (await whoosh.gitea.open(REPOSITORY, { title, body: 'Do what the title says.', labels: ['bzzz-task'] }))
    .number;
const allowed = (version: string) =>
  downloads.filter((one) => one.version === version && one.isAllowed).length;

async function usedBy(issue: number): Promise<string> {
  const { branch } = await pullRequestReady(whoosh, issue, undefined, REPOSITORY);
  const file = await whoosh.gitea.send<{ content: string }>(
    'GET',
    `/repos/${REPOSITORY}/contents/used.txt?ref=${branch}`,
  );
  return Buffer.from(file.content, 'base64').toString();
}

test(
  'a trial of the setup names the command that stores a missing secret, and masks a wrong one',
  async () => {
    const missing = await trySetup();
    expect(missing).toMatchObject({
      status: 'failed',
      report: { checks: [{ status: 'could_not_run' }, { status: 'could_not_run' }] },
    });
    expect(missing.report?.steps.at(-1)?.output).toContain(
      'whoosh repos secrets set dev/private REGISTRY_TOKEN',
    );
    expect(downloads).toEqual([]);

    await storeSecret('a-token-that-has-expired');
    const wrong = await trySetup();
    expect(wrong.report?.steps.at(-1)).toMatchObject({ name: 'install', status: 'failed', exit_code: 1 });
    expect(wrong.report?.steps.at(-1)?.output).toContain('answers 401 to ***');
  },
  LONG_MS,
);

test(
  'two tasks share one install with the secret, and a third task runs none',
  async () => {
    await storeSecret(TOKEN);
    const issues = [await openIssue('Use the package'), await openIssue('Use the package too')];
    for (const issue of issues) expect(await usedBy(issue)).toBe('version 1');
    expect(allowed('1')).toBe(1);
    const before = downloads.length;
    expect(await usedBy(await openIssue('Use the package again'))).toBe('version 1');
    expect(downloads).toHaveLength(before);
  },
  LONG_MS,
);

test(
  'a task that changes the key file installs without the secret',
  async () => {
    const issue = await openIssue('Change the lock file');
    await until(async () => (await taskOf(whoosh, issue, REPOSITORY))?.result != null, {
      timeoutMs: LONG_MS,
      everyMs: 250,
    });
    expect(downloads).toContainEqual({ version: '99', isAllowed: false });
    expect(allowed('99')).toBe(0);
    await whoosh.gitea.edit(REPOSITORY, issue, { state: 'closed' });
  },
  LONG_MS,
);

test(
  'hosts that share no folder get the install as an archive, also when the services are killed during it',
  async () => {
    await writeFile(join(folder, 'apart'), '');
    await commit(REPOSITORY, { 'deps.lock': '2' });
    const { promise, resolve } = Promise.withResolvers<void>();
    answerAfter = promise;
    const trying = trySetup().catch(() =>
      until(() => trySetup().catch(() => undefined), { timeoutMs: LONG_MS, everyMs: 500 }),
    );
    await until(() => allowed('2') > 0, { timeoutMs: LONG_MS });
    whoosh.kill('services');
    resolve();
    expect(await trying).toMatchObject({
      status: 'passed',
      report: { checks: [{ status: 'passed' }, { status: 'passed' }] },
    });
    expect(await usedBy(await openIssue('Use the new package'))).toBe('version 2');
    expect(downloads.filter(({ version }) => version === '2')).toHaveLength(1);
    await rm(join(folder, 'apart'));
  },
  LONG_MS,
);

test(
  'a trial of the setup needs no profile and no file, and proposes one',
  async () => {
    await writeFile(join(folder, 'host.mjs'), `delete process.env.WHOOSH_AGENT_PROFILE;\n${HOST}`);
    const { status, report } = await trySetup(
      await addRepository('plain', { Makefile: 'test:\n\techo tested\n' }),
    );
    expect(status).toBe('passed');
    expect(report).toMatchObject({
      has_rules_file: false,
      proposed_file: expect.stringContaining('make') as string,
    });
    expect(report?.checks.at(-1)?.output).toContain('tested');
    const partly = await trySetup(
      await addRepository('partly', { 'web/Makefile': 'test:\n\ttrue\n', 'api/Gemfile': '# gems\n' }),
    );
    expect(partly.report?.notices).toContainEqual(expect.stringContaining('No check covers `api`'));
    expect(partly.report?.proposed_file).not.toContain('checks');
  },
  LONG_MS,
);

test(
  'a setup run in a container repairs the workflow, whose install runs apart and without the secret',
  async () => {
    await writeFile(join(folder, 'apart'), '');
    const steps = ['npm install --offline --no-package-lock', 'absent-program', 'mkdir data', 'npm test'].map(
      (run) => ({
        run,
      }),
    );
    const app = await addRepository('app', {
      '.whoosh.yaml': 'secrets: [REGISTRY_TOKEN]',
      'package.json': JSON.stringify({
        scripts: { postinstall: 'test -z "$REGISTRY_TOKEN"', test: 'test -d data' },
        dependencies: { part: 'file:part' },
      }),
      'part/package.json': '{"name": "part", "version": "1.0.0"}',
      '.github/workflows/ci.yml': JSON.stringify({
        on: 'push',
        jobs: { test: { 'runs-on': 'ubuntu-latest', steps } },
      }),
    });
    await whoosh.rest.send('PUT', `/api/v1/repositories/${app}/secrets/REGISTRY_TOKEN`, { value: TOKEN });
    const { status, report } = await trySetup(app);
    expect([status, report?.plan?.uses]).toEqual(['passed', 'workflow']);
    expect(report?.plan?.repairs).toMatchObject([{ kind: 'without_line', from: 'absent-program' }]);
    expect(report?.steps.find(({ name }) => name === 'install')?.output).toContain('Restored from the cache');
    for (const table of ['repository_plan_choices', 'base_results'])
      expect(
        (await whoosh.database.query(`select 1 from ${table} where repository_id = $1`, [app])).rowCount,
      ).toBe(1);
  },
  LONG_MS,
);

test(
  'an invalid file, an empty repository and a host that dies end a run with the reason',
  async () => {
    const invalid = await trySetup(await addRepository('invalid', { '.whoosh.yaml': 'checks: 3\n' }));
    expect(invalid).toMatchObject({
      status: 'failed',
      reason: expect.stringContaining('is invalid: ') as string,
    });
    const empty = await trySetup(await addRepository('empty'));
    expect(empty).toMatchObject({
      status: 'failed',
      reason: expect.stringContaining('has no commit') as string,
    });
    await writeFile(join(folder, 'host.mjs'), 'process.exit(3);');
    expect(await trySetup()).toMatchObject({
      status: 'failed',
      reason: expect.stringContaining('ended 2 times') as string,
    });
  },
  LONG_MS,
);

test(
  'no agent, setup, check, file, log, table or stream has the secret, and no run is left',
  async () => {
    expect([...environmentsSeen.keys()].toSorted()).toEqual(['agent', 'check', 'setup']);
    const places = [...environmentsSeen].filter(([, text]) => text.includes(TOKEN)).map(([name]) => name);
    for (const name of ['work', 'logs', 'agents'])
      for await (const { path, content } of filesBelow(join(whoosh.directory, name)))
        if (content.includes(TOKEN)) places.push(path);
    const { rows: tables } = await whoosh.database.query<{ tablename: string }>(
      "select tablename from pg_tables where schemaname = 'public'",
    );
    for (const { tablename } of tables) {
      const found = await whoosh.database.query(`select 1 from ${tablename} as row where row::text like $1`, [
        `%${TOKEN}%`,
      ]);
      if (found.rowCount !== 0) places.push(tablename);
    }
    const { streams } = await jetstreamManager(whoosh.nats);
    for (const name of ['WHOOSH_EVENTS', 'WHOOSH_TRANSCRIPTS']) {
      const { state } = await streams.info(name);
      for (let seq = Math.max(1, state.first_seq); seq <= state.last_seq; seq += 1)
        if ((await streams.getMessage(name, { seq }))?.string().includes(TOKEN)) places.push(name);
    }
    expect(places).toEqual([]);

    const left = "select 1 from deployments where owner_kind = 'run' and status <> 'removed'";
    await until(async () => (await whoosh.database.query(left)).rowCount === 0, {
      timeoutMs: 60_000,
      everyMs: 250,
    });
    expect((await readdir(join(whoosh.directory, 'work'))).filter((name) => name.startsWith('run.'))).toEqual(
      [],
    );
  },
  LONG_MS,
);
