/** A round in the sandbox can use a service, a browser and a git server. `make test` takes only the git server. */
import { execFileSync } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { machineVariables } from '@whoosh/ecosystems';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { DONE, TASK } from '../play-round.ts';
import { scriptedProfile, startHost } from '../start-host.ts';
import { TestGateway } from '../test-gateway.ts';
import { serve } from './test-network.ts';
import { bubblewrap } from './user-machine.ts';

const ROUND_MS_MAX = 9 * 60_000;
const CHROMIUM = `${process.env['CHROMIUM_BIN'] ?? 'chromium-headless-shell'} --no-sandbox --disable-gpu --disable-background-networking --disable-component-update`;

interface Repository {
  files: Record<string, string>;
  /** What the agent runs. */
  turn: string;
  check: RegExp;
  screenshots?: string[];
}

const REPOSITORIES: Record<string, Repository> = {
  'a PostgreSQL service': {
    files: {
      '.whoosh.yaml': `tools: [postgresql=17]
services:
  db:
    run: initdb -D {data} && exec postgres -D {data} -p {port} -k {data}
    ready: pg_isready -h 127.0.0.1 -p {port}
env: {PGHOST: 127.0.0.1, PGPORT: '{db.port}'}
checks: [psql postgres -c 'select 1']
`,
    },
    turn: `psql postgres -c 'select 1'`,
    check: /psql/,
  },
  'a page that the agent opens in Chromium': {
    files: { 'index.html': '<h1>Hello</h1>\n', '.whoosh.yaml': 'checks: [grep Hello index.html]\n' },
    turn: `python3 -m http.server 8000 --bind 127.0.0.1 >/dev/null 2>&1 &
curl -s --retry 20 --retry-connrefused --retry-delay 1 http://127.0.0.1:8000/ &&
${CHROMIUM} --screenshot="$TMPDIR/screenshots/page.png" http://127.0.0.1:8000/`,
    check: /grep/,
    screenshots: ['page.png'],
  },
};

async function play(files: Record<string, string>, turn: string, env: Record<string, string> = {}) {
  await using gateway = await TestGateway.start(TASK, files);
  const scripted = scriptedProfile([{ run: `${turn} && echo new > new.txt`, says: DONE }]);
  // On a machine with a package cache, the registries have an internal address.
  const registries = await lookup('registry.npmjs.org', { all: true, family: 4 });
  await using host = await startHost(gateway, {
    natsUrl: 'nats://127.0.0.1:1',
    profile: { ...scripted, sandbox: { paths: [dirname(scripted.command[1] ?? '')] } },
    env: {
      ...machineVariables(process.env),
      HOME: homedir(),
      WHOOSH_SANDBOX: 'on',
      WHOOSH_SANDBOX_PROGRAM: bubblewrap ?? '',
      WHOOSH_AGENT_EGRESS_NETWORKS: [
        ...registries.map(({ address }) => `${address}/32`),
        '127.0.0.1/32',
      ].join(','),
      ...env,
    },
  });
  return await until(() => gateway.results[0], { timeoutMs: ROUND_MS_MAX, describe: () => host.log() });
}

const chosen = process.env['TEST_SUITE'] === 'quick' ? [] : Object.entries(REPOSITORIES);

test.each(chosen)('%s passes its check', async (_, { files, turn, check, screenshots = [] }) => {
  const result = await play(files, turn);
  expect(result).toMatchObject({ outcome: 'done' });
  expect(result.checks.filter(({ status }) => status !== 'passed')).toEqual([]);
  expect(result.checks.map(({ name }) => name).join()).toMatch(check);
  expect(result.screenshots?.map(({ name }) => name) ?? []).toEqual(screenshots);
});

test('npm installs a dependency from an allowed git server', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-dependency-'));
  const source = join(folder.path, 'source');
  mkdirSync(source);
  writeFileSync(join(source, 'package.json'), '{"name": "is-number", "version": "1.0.0"}');
  writeFileSync(join(source, 'index.js'), 'module.exports = () => true;');
  const commit =
    'git init -q && git add . && git -c user.name=a -c user.email=a@localhost commit -qm a && git update-server-info';
  execFileSync('sh', ['-c', commit], { cwd: source });
  const port = await serve(
    createServer(({ url = '' }, response) => {
      const path = join(source, '.git', new URL(url, 'http://git').pathname.replace('/a.git', ''));
      Promise.try(() => readFileSync(path)).then(
        (content) => response.end(content),
        () => response.writeHead(404).end(),
      );
    }),
  );
  const files = {
    '.gitignore': 'node_modules\n',
    'package.json': JSON.stringify({
      scripts: { test: 'node --test' },
      dependencies: { 'is-number': `git+http://127.0.0.1:${port}/a.git` },
    }),
    'a.test.js': `require('node:test')('one', () => require('assert')(require('is-number')(1)));\n`,
    // Otherwise git would take this address for the loopback of the sandbox.
    '.whoosh.yaml': 'env: {NO_PROXY: none, no_proxy: none}\n',
  };
  const result = await play(files, ':', { WHOOSH_AGENT_EGRESS_ALLOW: `127.0.0.1:${port}` });
  expect(result).toMatchObject({ outcome: 'done', checks: [{ status: 'passed' }] });
});
