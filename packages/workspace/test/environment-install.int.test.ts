import { globSync, mkdtempDisposableSync, readdirSync, readFileSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findTestBubblewrap } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { buildInstall } from '../src/environment/install/build-install.ts';
import { type TrustedInstalls } from '../src/environment/types.ts';
import { openIsolation } from './open-isolation.ts';
import { declared, outputOf, statuses, TestRepository, writeFiles } from './test-repository.ts';

const bubblewrap = await findTestBubblewrap();
const TOKEN = 'npm_s3cr3t/with+signs';

function installing(run: string) {
  return { install: { ...declared(run), key: ['**/lock'] } };
}

/** The titles of the commands that have really run. */
function installsRun({ transcript }: TestRepository): (string | undefined)[] {
  return transcript
    .filter(
      ({ title, status, text }) =>
        title?.startsWith('install') && status !== 'running' && !text?.includes('Restored from the cache'),
    )
    .map(({ title }) => title);
}

/** Runs a trusted install, with a cache of its own when it writes an archive. */
function trusted(repository: TestRepository, secrets: Readonly<Record<string, string>>): TrustedInstalls {
  return {
    request: (requestedKey, archive) => {
      const cache = archive === undefined ? repository.cache() : repository.cache('of-the-run', false);
      return buildInstall({
        ...repository.options({ cache }),
        commit: repository.main,
        secrets,
        archive,
        requestedKey,
      });
    },
  };
}

function entries(repository: TestRepository): string[] {
  const folder = join(repository.folder, 'cache');
  return readdirSync(folder)
    .filter((name) => /^install-\w+$/.test(name))
    .map((name) => join(folder, name));
}

test('parallel and later workspaces share one install, and each gets a copy with its home folder and its hooks', async () => {
  const script = [
    'mkdir -p modules/a ~/go/pkg .husky && cp lock modules/a/version && ln -s "$PWD/modules/a" modules/link',
    'echo module > ~/go/pkg/file && chmod -R a-w ~/go && ln -s ../home/go/pkg/file near',
    'echo hook > .git/hooks/pre-commit && git config core.hooksPath "$PWD/.husky" && echo changed > tracked',
  ].join(' && ');
  await using repository = await TestRepository.create(installing(script), {
    lock: '1\n',
    tracked: 'original\n',
  });
  const [first] = await Promise.all([repository.open(), repository.open()]);
  await outputOf(first, 'echo poison >> modules/a/version');
  repository.main = repository.commit({ 'README.md': 'Not in the key' });
  const later = await repository.open();

  expect(statuses(later)).toEqual(['install: cached']);
  expect(installsRun(repository)).toEqual(['install on the default branch']);
  expect(await outputOf(later, 'cat modules/link/version near .git/hooks/pre-commit tracked')).toBe(
    '1\nmodule\nhook\noriginal',
  );
  expect(await outputOf(later, 'git config core.hooksPath')).toBe(join(later.checkout, '.husky'));
});

test('a restored virtual environment runs the code of its own checkout', async () => {
  const site = `$(.venv/bin/python -c 'import sysconfig; print(sysconfig.get_path("purelib"))')`;
  const script = `python3 -m venv --without-pip .venv && echo "$PWD/src" > "${site}/app.pth" && printf '#!/bin/sh\\nexec "%s" -m app\\n' "$PWD/.venv/bin/python" > .venv/bin/app && chmod +x .venv/bin/app`;
  await using repository = await TestRepository.create(
    { ...installing(script), path: ['.venv/bin'] },
    { lock: '', 'src/app.py': 'print("main")' },
  );
  const workspace = await repository.open({ commit: repository.commit({ 'src/app.py': 'print("branch")' }) });
  expect(statuses(workspace)).toEqual(['install: passed']);
  expect(await outputOf(workspace, 'app')).toBe('branch');
  expect(await outputOf(workspace, '. .venv/bin/activate; echo $VIRTUAL_ENV')).toBe(
    join(workspace.checkout, '.venv'),
  );
});

test('a restore keeps the files that the branch tracks, and what was built from older sources looks older', async () => {
  const script =
    'sleep 1; cp source built; mkdir out; echo install | tee "out/[id].txt" out/other > generated';
  await using repository = await TestRepository.create(installing(script), { lock: '', source: 'main' });
  const commit = repository.commit({ source: 'branch', generated: 'branch\n', 'out/[id].txt': 'branch\n' });
  const workspace = await repository.open({ commit });
  expect(statuses(workspace)).toEqual(['install: passed']);
  expect(await outputOf(workspace, 'cat generated "out/[id].txt" out/other; find source -newer built')).toBe(
    'branch\nbranch\ninstall\nsource',
  );
});

test('a branch with another key gets only the downloads, installs by itself, and does not write the cache', async () => {
  const script =
    'mkdir -p modules ~/.cache; for name in $(cat .deps/lock); do touch modules/$name ~/.cache/$name; done';
  await using repository = await TestRepository.create(installing(script), { '.deps/lock': 'a b' });
  const workspace = await repository.open({ commit: repository.commit({ '.deps/lock': 'a c' }) });
  expect(statuses(workspace)).toEqual(['install: passed']);
  expect(await outputOf(workspace, 'echo $(ls modules) / $(ls ~/.cache)')).toBe('a c / a b c');
  expect(entries(repository)).toHaveLength(1);
  expect(await outputOf(await repository.open(), 'echo $(ls modules)')).toBe('a b');
});

test('a refresh installs again only after a file of the key has changed', async () => {
  await using repository = await TestRepository.create(installing('cp lock installed'), { lock: '1' });
  const workspace = await repository.open();
  await workspace.refresh();
  writeFiles(workspace.checkout, { lock: '2' });
  await workspace.refresh();
  await workspace.refresh();
  expect(await outputOf(workspace, 'cat installed')).toBe('2');
  expect(installsRun(repository)).toEqual(['install on the default branch', 'install']);
});

test.each([true, false])(
  'a secret reaches only the install on the default branch (shared cache: %s)',
  async (isShared) => {
    const script = [
      'test -n "$TOKEN" && mkdir modules && echo private > modules/package',
      'echo "token=$TOKEN" >> ~/.npmrc && printf "user:%s" "$TOKEN" | base64 > modules/login',
      'printf %.8s "$TOKEN" && sleep 0.1 && echo "${TOKEN#????????}"',
    ].join(' && ');
    await using repository = await TestRepository.create(
      { ...installing(script), secrets: ['TOKEN'] },
      { lock: '' },
    );
    const workspace = await repository.open({
      cache: repository.cache('cache', isShared),
      installs: trusted(repository, { TOKEN }),
    });

    expect(workspace.steps).toMatchObject([
      {
        status: 'passed',
        output: expect.stringContaining('do not get them: modules/login, ~/.npmrc.') as string,
      },
    ]);
    expect(await outputOf(workspace, 'ls modules; echo "[$TOKEN]"')).toBe('package\n[]');
    expect(JSON.stringify(repository.transcript)).toContain(String.raw`\n\n***\n`);
    const stored = entries(repository).flatMap((entry) =>
      readdirSync(entry).map((name) => readFileSync(join(entry, name), 'utf8')),
    );
    expect(stored).toHaveLength(3);
    expect(
      [...stored, JSON.stringify(repository.transcript)].filter((text) => text.includes('s3cr3t')),
    ).toEqual([]);
  },
);

test('a branch that adds a package keeps the private ones of the default branch, and gets no secret', async () => {
  const script =
    '[ -e private ] || { test -n "$TOKEN" && touch private; } && cp lock public && echo "[$TOKEN]"';
  await using repository = await TestRepository.create(
    { ...installing(script), secrets: ['TOKEN'] },
    { lock: '1' },
  );
  const workspace = await repository.open({
    installs: trusted(repository, { TOKEN }),
    commit: repository.commit({ lock: '2' }),
  });
  expect(workspace.steps).toMatchObject([{ status: 'passed', output: '[]\n' }]);
  expect(await outputOf(workspace, 'cat public')).toBe('2');
});

test('without a trusted install, a workspace installs by itself unless the install needs secrets', async () => {
  await using repository = await TestRepository.create(
    installing('echo "denied: $TOKEN"; test -z "$TOKEN"'),
    {
      lock: '',
    },
  );
  expect(statuses(await repository.open({ cache: repository.cache('own', false) }))).toEqual([
    'install: passed',
  ]);
  const plan = { ...repository.plan, secrets: ['TOKEN'] };
  expect((await repository.open({ plan })).steps).toMatchObject([
    { status: 'failed', output: expect.stringContaining('No runtime.') as string },
  ]);
  const failed = await buildInstall({
    ...repository.options({ plan }),
    commit: repository.main,
    secrets: { TOKEN },
  });
  expect(failed).toEqual({ state: 'failed', exitCode: 1, output: 'denied: ***\n' });
  expect(entries(repository)).toEqual([]);
});

test('a trusted install does not run for a key that the default branch does not have', async () => {
  await using repository = await TestRepository.create(installing('true'), { lock: '' });
  expect(await trusted(repository, {}).request('0'.repeat(64), undefined)).toMatchObject({
    state: 'unavailable',
  });
  expect(installsRun(repository)).toEqual([]);
});

test('after a damaged entry, the workspace installs by itself and the next workspace builds the entry again', async () => {
  await using repository = await TestRepository.create(installing('seq 9999 > installed'), { lock: '' });
  await repository.open();
  truncateSync(join(entries(repository)[0] ?? '', 'checkout.tar'), 2_000);
  expect(statuses(await repository.open())).toEqual(['install: passed']);
  expect(await outputOf(await repository.open(), 'tail -n 1 installed')).toBe('9999');
});

test('a stale lock file fails the install with its cause, and without the usage text of npm', async () => {
  const install = { ...declared('npm ci --offline --no-audit'), key: ['package.json'] };
  await using repository = await TestRepository.create(
    { install },
    {
      'package.json': '{"dependencies": {"local": "file:local"}}',
      'local/package.json': '{"name": "local", "version": "1.0.0"}',
      'package-lock.json': '{"lockfileVersion": 3, "packages": {"": {}}}',
    },
  );
  const [step] = (await repository.open()).steps;
  expect(step?.output).toContain('Missing: local@1.0.0 from lock file');
  expect(step?.output).not.toContain('--install-strategy');
});

test('a new script uses the cached install, unless an install can run it or more has changed', async () => {
  const install = {
    ...declared('npm install --offline --no-audit --no-package-lock'),
    key: ['**/package.json', 'lock'],
  };
  const files = { 'package.json': '{}', 'a/package.json': '{}', lock: '' };
  await using repository = await TestRepository.create({ install }, files);
  const isRestored = async (changed: Record<string, string | null>) =>
    (
      await repository.open({ commit: repository.commit({ ...files, ...changed }) })
    ).steps[0]?.output.includes('Restored');
  const script = { 'a/package.json': '{"scripts": {"build": "true"}}' };
  const hook = { 'package.json': '{"scripts": {"postinstall": "cd a && npm run build --if-present"}}' };
  expect(await isRestored(script)).toBe(true);
  for (const changed of [
    { ...script, lock: '2' },
    hook,
    { 'a/package.json': '{' },
    { 'a/package.json': null },
  ])
    expect(await isRestored(changed)).toBe(false);
  expect(entries(repository)).toHaveLength(1);
  repository.main = repository.commit({ ...files, ...hook });
  expect(await isRestored({ ...hook, ...script })).toBe(false);
});

test.runIf(bubblewrap).each([true, false])(
  'the folder of a large install is kept without its secrets and tracked files (shared cache: %s)',
  async (isShared) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-install-'));
    await using isolation = await openIsolation(bubblewrap, folder.path);
    const script =
      'head -c 9000000 /dev/zero > a/large && echo "$TOKEN" | tee a/login ~/tmp/login > .git/login';
    await using repository = await TestRepository.create(
      { ...installing(script), secrets: ['TOKEN'] },
      { lock: '', 'a/old': '' },
      isolation,
    );
    const workspace = await repository.open({
      commit: repository.commit({ 'a/old': null }),
      cache: repository.cache('cache', isShared),
      installs: trusted(repository, { TOKEN }),
    });
    expect(await outputOf(workspace, 'ls a; find . ~ -name login')).toBe('large');
    const isLayer = isShared && (await isolation.sandboxOf(workspace.checkout).canMountLayers());
    expect(globSync(`${repository.folder}/cache/install-*/*.tar`)).toHaveLength(isLayer ? 0 : 2);
  },
);

test('untrusted code gets no cached install, also with the files of the default branch', async () => {
  await using repository = await TestRepository.create(installing('mkdir modules'), { lock: '1\n' });
  await repository.open();
  expect(statuses(await repository.open())).toEqual(['install: cached']);
  expect(statuses(await repository.open({ defaultBranch: undefined }))).toEqual(['install: passed']);
});

test('a branch keeps a lock file that the install of the default branch rewrites too, and no other', async () => {
  const script = 'echo tidied >> a/lock && cat a/lock > installed && cp wanted b/lock';
  const files = { 'a/lock': '1\n', 'b/lock': '1\n', wanted: '1\n' };
  await using repository = await TestRepository.create(installing(script), files);
  const branch = await repository.open({ commit: repository.commit({ 'a/lock': '2\n', wanted: '2\n' }) });
  expect(await outputOf(branch, 'cat installed; git diff --name-only')).toBe('2\ntidied\nb/lock');
});
