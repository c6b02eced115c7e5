import { execFileSync } from 'node:child_process';
import { chownSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { generateKey } from 'openpgp';
import { git as contract } from '@whoosh/contracts';
import { openGitea } from '@whoosh/forge/gitea';
import { openTestGitea, quietLog, type TestGitea } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openSigner, type Signer } from '../src/git/signer.ts';
import { agentToken, serveAgentWork } from './agent-work.ts';
import { gitAt } from './run-git.ts';
import { runGateway } from './running-gateway.ts';

const BOT = { name: 'bot', email: 'bot@example.com' };
const folder = mkdtempSync(join(tmpdir(), 'whoosh-signing-'));
const git = gitAt(folder);
let gitea: TestGitea;
let giteaToken: string;

function sshKey(name: string, ...options: string[]) {
  const path = join(folder, name);
  execFileSync('ssh-keygen', ['-q', '-N', '', '-f', path, ...options]);
  return { path, privateKey: readFileSync(path, 'utf8'), publicKey: readFileSync(`${path}.pub`, 'utf8') };
}

beforeAll(async () => {
  // Gitea merges into a branch that requires signatures only when it can sign the merge.
  const { path } = sshKey('server', '-t', 'ed25519');
  const signing = { SIGNING_FORMAT: 'ssh', SIGNING_KEY: `${path}.pub`, MERGES: 'commitssigned' };
  const signer = { SIGNING_NAME: 'Gitea', SIGNING_EMAIL: 'gitea@example.com' };
  gitea = await openTestGitea({ 'repository.signing': { ...signing, ...signer } });
  const { uid, gid } = statSync(gitea.databaseFile);
  for (const each of [folder, path]) chownSync(each, uid, gid);
  await gitea.createUser('bot');
  giteaToken = await gitea.createToken('bot');
});
afterAll(async () => {
  await gitea[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

async function openRelay(signer: Signer | undefined, repository = 'bot/orders', author = BOT) {
  const run = await runGateway({
    gitea: { baseUrl: gitea.url, token: giteaToken },
    ...(signer && { signer }),
  });
  const work = await serveAgentWork(run);
  work.task = { ...work.task, repository };
  work.git = { repository_id: work.task.id, default_branch: 'main', server_urls: [`${gitea.url}/`], author };
  const agent = await agentToken();
  const headers = { authorization: `Basic ${btoa(`agent:${agent}`)}` };
  const sign = (body: string, name = repository) =>
    run.fetch(`/git/${name}.git/sign`, { method: 'POST', headers, body });
  return { run, work, agent, sign, [Symbol.asyncDispose]: () => run[Symbol.asyncDispose]() };
}

const commitText = (tree: string, parent: string, { name, email } = BOT) =>
  `tree ${tree}\nparent ${parent}\nauthor ${name} <${email}> 1700000000 +0000\ncommitter ${name} <${email}> 1700000000 +0000\n\nAdd Größe\n`;

/** Opens a pull request with a commit that the gateway has signed, for a branch that requires signatures. */
async function openSignedPull(signer: Signer, repository: string) {
  const { id } = await gitea.createRepository(repository);
  await gitea.admin.createLabel(repository, 'work');
  const issue = await gitea.admin.createIssue(repository, { title: 'Work', labels: ['work'] });
  const connection = { current: { baseUrl: gitea.url, token: { reveal: () => giteaToken } } };
  const forge = openGitea({ connection, retriesMax: 0, retryDelayMs: 1, debugUrls: false, log: quietLog() });
  const author = await forge.repository(id).findOwnAuthor(issue.number);
  await gitea.admin.protect(repository, 'main', { enable_push: true, require_signed_commits: true });
  await using relay = await openRelay(signer, repository, author);
  const checkout = mkdtempSync(join(folder, 'checkout-'));
  const run = async (...words: string[]) => (await git(checkout, relay.agent, ...words)).output.trim();
  await run('clone', `${relay.run.url}/git/${repository}.git`, '.');
  writeFileSync(join(checkout, 'new.txt'), 'new');
  await run('add', '.');
  const text = commitText(await run('write-tree'), await run('rev-parse', 'HEAD'), author);
  const signature = (await relay.sign(text)).text.trimEnd().replaceAll('\n', '\n ');
  writeFileSync(join(checkout, 'commit'), text.replace('\n\n', `\ngpgsig ${signature}\n\n`));
  const head = relay.work.task.branch!;
  await run(
    'push',
    'origin',
    `${await run('hash-object', '-w', '-t', 'commit', 'commit')}:refs/heads/${head}`,
  );
  const { number } = await gitea.as('bot').createPull(repository, { head, title: 'Signed' });
  const { key } = await relay.run.other.call(contract.getSigningKey, {});
  const read = async () => ({
    hasKey: await forge.hasSigningKey(key!),
    states: (await forge.repository(id).pulls.listSignatures(number)).map(({ state }) => state),
  });
  return { read, merge: () => gitea.admin.merge(repository, number) };
}

/** The steps of the page "SSH / GPG Keys" in the settings of an account. */
async function addSshKey({ path, publicKey }: ReturnType<typeof sshKey>): Promise<void> {
  const key = { title: path.slice(-20), key: publicKey };
  const { fingerprint } = await gitea.as('bot').send<{ fingerprint: string }>('POST', '/user/keys', key);
  const headers = { authorization: `token ${giteaToken}` };
  const input = await (await fetch(`${gitea.url}/api/v1/user/gpg_key_token`, { headers })).text();
  const signature = execFileSync('ssh-keygen', ['-q', '-Y', 'sign', '-n', 'gitea', '-f', path], {
    input,
  }).toString();
  const fields = { type: 'verify_ssh', title: 'none', content: publicKey, fingerprint, signature };
  await gitea.submitForm('bot', '/user/settings/keys', fields);
}

test('Gitea verifies and merges a commit once the account has the SSH key, also with a hidden address', async () => {
  const key = sshKey('hidden', '-t', 'ed25519');
  const signer = await openSigner(`\uFEFF${key.privateKey.replaceAll('\n', '\r\n')}`);
  await gitea.as('bot').send('PATCH', '/user/settings', { hide_email: true });
  const pull = await openSignedPull(signer, 'bot/ssh');
  expect(await pull.read()).toEqual({ hasKey: false, states: ['unverified'] });
  await addSshKey(key);
  expect(await pull.read()).toEqual({ hasKey: true, states: ['verified'] });
  await pull.merge();
  expect(await gitea.admin.send('GET', '/repos/bot/ssh/contents/new.txt')).toMatchObject({ size: 3 });
});

test('Gitea verifies a commit that an OpenPGP key has signed', async () => {
  const { privateKey, publicKey } = await generateKey({ userIDs: [BOT] });
  await gitea.as('bot').send('PATCH', '/user/settings', { hide_email: false });
  const pull = await openSignedPull(await openSigner(privateKey), 'bot/pgp');
  expect(await pull.read()).toEqual({ hasKey: false, states: ['unverified'] });
  await gitea.as('bot').send('POST', '/user/gpg_keys', { armored_public_key: publicKey });
  expect(await pull.read()).toEqual({ hasKey: true, states: ['verified'] });
});

test.each(['rsa 2048', 'ecdsa 256', 'ecdsa 384', 'ecdsa 521'])(
  'OpenSSH accepts a signature of %s',
  async (kind) => {
    const [type = '', bits = ''] = kind.split(' ');
    const { path, privateKey } = sshKey(kind, '-t', type, '-b', bits);
    const signer = await openSigner(privateKey);
    const words = ['-Y', 'check-novalidate', '-n', 'git', '-s', `${path}.sig`];
    // The length of an ECDSA signature is random.
    for (let count = 0; count < 10; count += 1) {
      writeFileSync(`${path}.sig`, await signer.sign(Buffer.from('text')));
      expect(execFileSync('ssh-keygen', words, { input: 'text' }).toString()).toContain(
        'Good "git" signature',
      );
    }
  },
);

test('a key that cannot sign is an error that says why', async () => {
  const { privateKey, publicKey } = sshKey('locked', '-t', 'ed25519', '-a', '1', '-N', 'secret');
  const locked = await generateKey({ userIDs: [BOT], passphrase: 'secret' });
  const expired = await generateKey({ userIDs: [BOT], date: new Date(2020, 1), keyExpirationTime: 60 });
  const cases = [
    [privateKey, 'has a passphrase'],
    [locked.privateKey, 'has a passphrase'],
    [publicKey, 'must be the content of a private key'],
    ['/run/secrets/key', 'add _FILE'],
    [privateKey.slice(0, 100), 'damaged'],
    [expired.privateKey, 'expired'],
  ] as const;
  for (const [key, reason] of cases)
    await expect(openSigner(key)).rejects.toThrow(new RegExp(`WHOOSH_GIT_SIGNING_KEY: .*${reason}`));
});

test('only a commit of the bot is signed, and only for an agent that may push it', async () => {
  await using relay = await openRelay(await openSigner(sshKey('guards', '-t', 'ed25519').privateKey));
  const { sign, work } = relay;
  const id = 'a'.repeat(40);
  const text = commitText(id, id);
  expect((await sign(text)).status).toBe(200);
  expect((await sign('any text')).status).toBe(400);
  expect((await sign(text + 'x'.repeat(1_100_000))).status).toBe(413);
  expect((await sign(commitText(id, id, { ...BOT, email: 'boss@example.com' }))).status).toBe(403);
  work.submodules = ['bot/lib'];
  expect((await sign(text, 'bot/lib')).status).toBe(403);
  delete work.git;
  expect((await sign(text)).status).toBe(412);
  work.task = { ...work.task, branch: null };
  expect((await sign(text)).status).toBe(403);
});

test('without a key, the gateway says so', async () => {
  await using relay = await openRelay(undefined);
  expect((await relay.sign('any text')).status).toBe(204);
  expect(await relay.run.other.call(contract.getSigningKey, {})).toEqual({ key: null });
});
