/** Renovate, and a script that does the same in this one case. Renovate takes minutes to install, so only `make chaos` runs it. */
import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { installPackages } from '@whoosh/servers';
import { GITEA_PASSWORD, GiteaPerson } from '@whoosh/testkit';
import { type Scene } from './scene.ts';

export const BOT_BRANCH = 'renovate/greet-2.x';
const PACKAGES = ['renovate@44.121.2', `node-${process.platform}-${process.arch}@24.11.1`];

/** One run of the bot: it opens its pull request, rebases it, or closes it when the base has the update. */
export type UpdateBot = (scene: Scene, token: string) => Promise<void>;

/** Returns its token. */
export async function addBot({ whoosh, repository }: Scene): Promise<string> {
  const { gitea, gitea_password: password } = whoosh.run.file();
  const as = (login: string, secret = '') =>
    new GiteaPerson(gitea, { authorization: `Basic ${btoa(`${login}:${secret}`)}` });
  const user = {
    username: 'renovate',
    full_name: 'Renovate',
    email: 'renovate@example.com',
    password: GITEA_PASSWORD,
  };
  await as('operator', password).send('POST', '/admin/users', { ...user, must_change_password: false });
  await repository.api('PUT', '/collaborators/renovate', { permission: 'write' });
  const wanted = { name: 'bot', scopes: ['all'] };
  return (
    await as('renovate', GITEA_PASSWORD).send<{ sha1: string }>('POST', '/users/renovate/tokens', wanted)
  ).sha1;
}

export const renovate: UpdateBot = async ({ whoosh, repository }, token) => {
  const modules = join(await installPackages('renovate', PACKAGES), '..');
  const home = join(whoosh.directory, 'renovate');
  const config = {
    platform: 'gitea',
    endpoint: whoosh.run.file().gitea,
    token,
    repositories: [repository.fullName],
    baseDir: home,
    binarySource: 'global',
    onboarding: false,
    requireConfig: 'optional',
    enabledManagers: ['npm'],
    // Nothing may leave this machine.
    fetchChangeLogs: 'off',
    rebaseWhen: 'behind-base-branch',
    automerge: true,
    platformAutomerge: false,
  };
  await mkdir(home, { recursive: true });
  await writeFile(join(home, 'config.json'), JSON.stringify(config));
  const env = { PATH: process.env['PATH'], HOME: home, RENOVATE_CONFIG_FILE: join(home, 'config.json') };
  const node = join(modules, `node-${process.platform}-${process.arch}/bin/node`);
  await promisify(execFile)(node, [join(modules, '.bin/renovate')], { env, cwd: home }).catch(
    (cause: { stdout: string }) => {
      throw new Error(`Renovate has failed:\n${cause.stdout}`, { cause });
    },
  );
};

export const scriptedBot: UpdateBot = async ({ whoosh, repository }, token) => {
  const bot = new GiteaPerson(whoosh.run.file().gitea, { authorization: `token ${token}` });
  if (
    (await repository.sh('git checkout -q main; git pull -q origin main; cat package.json')).includes(
      '"2.0.0"',
    )
  )
    return void (await bot.editIssue(repository.fullName, 1, { state: 'closed' }));
  await repository.sh(`git checkout -qB ${BOT_BRANCH}; npm install --silent --package-lock-only --save-exact greet@2
    git commit -qam 'Update dependency greet to v2' --author 'Renovate <renovate@example.com>'
    git push -qf ${repository.url.replace(/dev:\w+@/, `renovate:${token}@`)} HEAD; git checkout -q main`);
  if ((await bot.pulls(repository.fullName)).length === 0)
    await bot.createPull(repository.fullName, {
      head: BOT_BRANCH,
      title: 'Update dependency greet to v2',
      body: 'Notes.',
    });
};
