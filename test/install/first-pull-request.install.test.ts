/** From `npm install` to the first pull request on a Gitea that WHOOSH did not start. */
import { execFile } from 'node:child_process';
import { globSync } from 'node:fs';
import { copyFile, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { type DevFile } from '@whoosh/launcher';
import { freePort, repositoryRoot } from '@whoosh/servers';
import { packProduct } from '@whoosh/devkit/pack';
import { openTestGitea, type TestGitea } from '@whoosh/testkit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createUserAccount, type UserAccount } from './user-account.ts';

const execute = promisify(execFile);
const TITLE = 'Add a greeting';
const INSTRUCTIONS = 'Create `hello.txt`:\n\n```\nHello from the package\n```\n';

const resources = new AsyncDisposableStack();
let user: UserAccount;
let gitea: TestGitea;
let tokenFile = '';
let tarball = '';
let gitAddress = '';

beforeAll(async () => {
  user = resources.use(await createUserAccount());
  gitea = resources.use(await openTestGitea());
  await gitea.createUser('ada');
  await gitea.createUser('bot');
  tokenFile = join(user.home, 'gitea token');
  await writeFile(tokenFile, `${await gitea.createToken('bot')}\n`);
  await writeFile(join(user.home, 'task.md'), INSTRUCTIONS);
  await using packed = await mkdtempDisposable(join(tmpdir(), 'whoosh-pack-'));
  tarball = join(user.home, 'whoosh.tgz');
  await copyFile(await packProduct(packed.path), tarball);
  gitAddress = `git+${pathToFileURL(await commitWorkingTree(join(user.home, 'whoosh.git'))).href}`;
  await user.give(user.home);
});
afterAll(() => resources.disposeAsync());

/** A new repository with the files of this checkout, so that the test also covers changes that are not committed. */
async function commitWorkingTree(folder: string): Promise<string> {
  await execute('git', ['init', '--quiet', '--bare', folder]);
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@localhost', '-c', 'commit.gpgsign=false'];
  const git = (...args: string[]) =>
    execute('git', ['--git-dir', folder, '--work-tree', '.', ...identity, ...args], { cwd: repositoryRoot });
  await git('add', '--all');
  await git('commit', '--quiet', '--message', 'WHOOSH');
  return folder;
}

type Whoosh = (...args: string[]) => Promise<string>;

/** The second and the third command. */
async function openFirstPullRequest(whoosh: Whoosh, repository: string): Promise<void> {
  await gitea.createRepository(repository, { private: true });
  await gitea.admin.addCollaborator(repository, 'bot', 'admin');
  const connection = ['--gitea', gitea.url, '--gitea-token-file', tokenFile];
  const listen = ['--listen', `127.0.0.1:${await freePort()}`];
  await whoosh('up', '--detach', ...listen, ...connection, '--agent', 'builtin', '--repository', repository);
  const output = await whoosh('task', 'new', TITLE, '--body-file', join(user.home, 'task.md'), '--follow');
  const pulls = await gitea.admin.list<{ html_url: string; head: { sha: string } }>(
    `/repos/${repository}/pulls`,
  );
  expect(pulls).toHaveLength(1);
  expect(output).toContain(pulls[0]?.html_url);
  const path = `/repos/${repository}/contents/hello.txt?ref=${pulls[0]?.head.sha}`;
  const { content } = await gitea.admin.send<{ content: string }>('GET', path);
  expect(atob(content)).toBe('Hello from the package\n');
}

describe('from the git address', () => {
  const project = 'from git';
  const whoosh: Whoosh = (...args) =>
    user.run(project, 'env', 'WHOOSH_HOME=data', 'npx', '--no', 'whoosh', ...args);
  afterAll(() => whoosh('down').catch(() => undefined));

  test('three commands in an empty folder open a pull request', async () => {
    await user.run(project, 'npm', 'install', gitAddress);
    await openFirstPullRequest(whoosh, 'ada/from-git');
  });

  test("the project's scripts keep the user's Node", async () => {
    const own = await user.run(project, 'node', '--version');
    expect(await user.run(project, 'npm', 'exec', '--call', 'node --version')).toBe(own);
  });
});

describe('from the tarball', () => {
  const project = 'from tarball';
  const whoosh: Whoosh = (...args) => user.run(project, 'npx', '--no', 'whoosh', ...args);
  const installed = () => join(user.home, project, 'node_modules', 'whoosh');
  const devFile = () =>
    globSync(['.local/share/whoosh/dev.json', 'Library/*/whoosh/dev.json'], { cwd: user.home }).map((file) =>
      join(user.home, file),
    )[0] ?? '';
  // The tarball has no dependencies, so it needs no registry.
  beforeAll(async () => {
    await user.run(project, 'npm', 'install', '--offline', '--ignore-scripts', '--omit=optional', tarball);
    await user.run(project, 'chmod', '-R', 'a-w', 'node_modules');
  });
  afterAll(() => whoosh('down').catch(() => undefined));

  test('three commands in an empty folder open a pull request, without scripts and with a read-only package', async () => {
    await openFirstPullRequest(whoosh, 'ada/from-tarball');
  });

  test('the package has compiled code, its licences, and nothing of the tests', async () => {
    const files = globSync('**/*', { cwd: installed() });
    expect(files.filter((file) => /\.tsx?$|\.test\.|devkit|testkit|secrets\//.test(file))).toEqual([]);
    const licences = await readFile(join(installed(), 'dist', 'THIRD-PARTY-LICENSES.txt'), 'utf8');
    for (const name of ['express', 'preact', 'swagger-ui-dist']) expect(licences).toContain(`\n${name} `);
  });

  test.each(['agent-sim', 'docker-proxy', 'egress'])(
    '%s, which this run does not start, loads',
    async (service) => {
      const program = join(installed(), 'dist', 'services', service, 'src', 'main.js');
      const ended = execute(process.execPath, [program], { env: { LOG_LEVEL: 'none' } });
      await expect(ended).rejects.toMatchObject({ stderr: expect.stringContaining('LOG_LEVEL') as string });
    },
  );

  test('the gateway serves the page and the API documentation', async () => {
    const { gateway } = JSON.parse(await readFile(devFile(), 'utf8')) as DevFile;
    const page = await (await fetch(gateway)).text();
    const script = /src="\.\/(assets\/[^"]+\.js)"/.exec(page)?.[1];
    for (const path of [
      script,
      'docs/swagger-ui-bundle.js',
      'docs/swagger-ui.css',
      'docs/favicon-32x32.png',
    ]) {
      const response = await fetch(`${gateway}/${path}`);
      await response.body?.cancel();
      expect([path, response.status]).toEqual([path, 200]);
    }
  });

  test("the example in the SDK's README stores its claims", async () => {
    const sdk = join(repositoryRoot, 'packages', 'backbeat-sdk');
    const [, example = ''] = /```js\n(.*?)```/s.exec(await readFile(join(sdk, 'README.md'), 'utf8')) ?? [];
    const running = execute(process.execPath, ['--input-type=module', '-', devFile()], {
      cwd: sdk,
      timeout: 120_000,
    });
    running.child.stdin?.end(example);
    expect((await running).stdout).toMatch(/^beat \d+, \w+\nboth claims are stored\n$/);
  });

  test('the services share one process, which returns after a crash', async () => {
    const readPids = async () => (JSON.parse(await readFile(devFile(), 'utf8')) as DevFile).pids;
    const { monitor = Number.NaN, gateway } = await readPids();
    expect(gateway).toBe(monitor);
    process.kill(monitor, 'SIGKILL');
    await expect.poll(async () => (await readPids())['monitor'], { timeout: 120_000 }).not.toBe(monitor);
    expect(await whoosh('ps')).toMatch(/^monitor +\d+ +ready/m);
  });

  test('the task is back after backup, loss of the data, and restore', async () => {
    expect(await whoosh('logs', 'monitor', '--tail', '1000')).toContain('service started');
    const data = dirname(devFile());
    await whoosh('backup', 'my backup');
    await whoosh('down');
    await expect(whoosh('task', 'list')).rejects.toThrow('whoosh up');
    await user.run('.', 'rm', '-r', join(data, 'postgres'));
    await whoosh('restore', 'my backup', '--force');
    await whoosh('up', '--detach');
    expect(await whoosh('task', 'list')).toContain(TITLE);
  });
});
