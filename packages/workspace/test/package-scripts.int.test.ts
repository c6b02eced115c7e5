/** Real package managers with a private registry, whose packages have scripts. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { endOfOutput } from '../src/environment/domain/end-of-output.ts';
import { readLoginFiles } from '../src/environment/install/logins.ts';
import { readCommitRules } from '../src/environment/read-plan.ts';
import { outputOf, statuses, TestRepository, writeFiles } from './test-repository.ts';

const TOKEN = 'made-up-token';

async function openShop(packageManager?: string) {
  const resources = new AsyncDisposableStack();
  onTestFinished(() => resources.disposeAsync());
  const { path: home } = resources.use(mkdtempDisposableSync(join(tmpdir(), 'whoosh-scripts-')));
  const note = (name: string): string => `echo ${name} >>${home}/runs`;
  const scripts: Record<string, string> = {
    native: `${note('native')}; (env; cat ~/.npmrc) | grep -c 'made-up-[t]oken' >tokens; true`,
    generator: `${note('generator')}; cp "$INIT_CWD/schema" .`,
  };
  const archives = new Map<string, Buffer>();
  const registry = resources.use(
    createServer(({ url = '', headers }, response) => {
      if (headers.authorization !== `Bearer ${TOKEN}`) return void response.writeHead(401).end('{}');
      const name = url.includes('native') ? 'native' : 'generator';
      const manifest = { name: `@acme/${name}`, version: '1.0.0', scripts: { postinstall: scripts[name] } };
      writeFiles(home, { 'package/package.json': JSON.stringify(manifest) });
      const archive = execFileSync('tar', ['-czC', home, 'package']);
      const served = archives.getOrInsert(name, archive);
      const versions = {
        '1.0.0': {
          ...manifest,
          dist: { shasum: hash('sha1', served), tarball: `http://${headers.host}/${name}.tgz` },
        },
      };
      const index = JSON.stringify({ name: manifest.name, 'dist-tags': { latest: '1.0.0' }, versions });
      response.end(url.endsWith('.tgz') ? served : index);
    }),
  );
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  const host = `//127.0.0.1:${(registry.address() as AddressInfo).port}/`;
  writeFiles(home, { '.npmrc': `@acme:registry=http:${host}\r\n${host}:_authToken=\${ACME_TOKEN}\r\n` });
  vi.stubEnv('HOME', home).stubEnv('ACME_TOKEN', TOKEN);
  resources.defer(() => void vi.unstubAllEnvs());
  const dependencies = { '@acme/native': '1.0.0', '@acme/generator': '1.0.0' };
  const manifest = JSON.stringify({ packageManager, dependencies, scripts: { postinstall: note('own') } });
  const repository = resources.use(
    await TestRepository.create({}, { 'package.json': manifest, schema: 'old' }),
  );
  const rules = await readCommitRules(repository.options().repository, repository.main);
  if (typeof rules === 'string') throw new Error(rules);
  return {
    repository,
    plan: rules.plan,
    runs: () => readFileSync(join(home, 'runs'), 'utf8').trim().split('\n'),
  };
}

test.each(['npm@11.19.1', 'pnpm@9.15.9', 'yarn@1.22.22'])(
  '%s runs the script of a dependency once and without the login, and those that use the repository in each checkout',
  { timeout: 180_000 },
  async (manager) => {
    const { repository, plan, runs } = await openShop(manager);
    const logins = { files: readLoginFiles(), variables: { ACME_TOKEN: TOKEN } };
    // For root, Yarn has one cache for the whole machine.
    const variables = { YARN_CACHE_FOLDER: '{home}/.cache/yarn' };
    const options = { plan, variables, logins, installs: undefined };
    expect(statuses(await repository.open(options))).toEqual(['install: passed', 'setup: passed']);
    const workspace = await repository.open({ ...options, commit: repository.commit({ schema: 'new' }) });
    expect(await outputOf(workspace, 'cd node_modules/@acme; cat native/tokens generator/schema')).toBe(
      '0\nnew',
    );
    expect(runs().toSorted()).toEqual(['generator', 'generator', 'native', 'own', 'own']);
    expect(await outputOf(workspace, `grep -rl ${TOKEN} ~ . '${repository.folder}/cache' || true`)).toBe('');
  },
);

test('an install without the login names the file that has it, and the flag', async () => {
  const { repository, plan } = await openShop();
  const { steps } = await repository.open({ plan: { ...plan, setup: undefined }, installs: undefined });
  expect(endOfOutput(steps[0]?.output ?? '')).toContain(
    'left out the logins in ~/.npmrc. `whoosh prove --logins`',
  );
});
