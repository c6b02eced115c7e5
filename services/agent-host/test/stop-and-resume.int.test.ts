import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { processesWith } from '@whoosh/lifecycle';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { scriptedProfile, startHost } from './start-host.ts';
import { startRound } from './start-round.ts';
import { TestGateway } from './test-gateway.ts';

const PATIENT = { timeoutMs: 60_000 };
const NO_NATS = 'nats://127.0.0.1:1';
const TASK = { title: 'Add a greeting', body: 'Greet the reader.' };
const DONE = { outcome: 'done', summary: 'It greets.' };
/** A command in its own session: killing the agent's process group does not end it. */
const ESCAPED = 'setsid sleep 3600 >/dev/null 2>&1 </dev/null &';

test('a stop ends every process of the agent and pushes the unfinished work, which a host on another machine continues', async () => {
  await using gateway = await TestGateway.start(TASK);
  const profile = scriptedProfile([{ files: { a: '1' }, run: ESCAPED, hangs: true, says: '' }]);
  await using host = await startHost(gateway, { natsUrl: NO_NATS, profile });
  const run = `${gateway.task.task_id}.1.executor`;
  await until(() => existsSync(join(host.folder, 'home/hanging')), PATIENT);
  expect((await processesWith('WHOOSH_RUN', run)).length).toBeGreaterThanOrEqual(2);
  host.child.kill('SIGTERM');
  expect(await host.exited).toEqual([0, null]);
  expect(await processesWith('WHOOSH_RUN', run)).toEqual([]);
  expect(gateway.results).toEqual([]);
  const { branch } = gateway.task;
  expect(gateway.read(branch, 'a')).toBe('1');

  const next = scriptedProfile([{ files: { b: '2' }, says: DONE }]);
  await using _elsewhere = await startHost(gateway, { natsUrl: NO_NATS, profile: next });
  await until(() => gateway.results.length > 0, PATIENT);
  expect(gateway.results[0]).toMatchObject({ outcome: 'done', head: gateway.git('rev-parse', branch) });
  expect([gateway.read(branch, 'a'), gateway.read(branch, 'b')]).toEqual(['1', '2']);
});

test('after kill -9, a new host ends the old agent and resumes its session', async () => {
  await using gateway = await TestGateway.start(TASK);
  const workFolder = await mkdtemp(join(tmpdir(), 'whoosh-work-'));
  await using folders = new AsyncDisposableStack();
  folders.defer(() => rm(workFolder, { recursive: true, force: true }));
  const profile = scriptedProfile([
    { files: { a: '1' }, run: ESCAPED, hangs: true, says: '' },
    { files: { b: '2' }, says: DONE },
  ]);
  const options = { natsUrl: NO_NATS, profile, workFolder };
  const run = `${gateway.task.task_id}.1.executor`;
  await using crashed = await startHost(gateway, options);
  await until(() => existsSync(join(crashed.folder, 'home/hanging')), PATIENT);
  const old = await processesWith('WHOOSH_RUN', run);
  await crashed.crash();
  expect(old.length).toBeGreaterThan(0);
  await using host = await startHost(gateway, options);
  await until(() => gateway.results.length > 0, PATIENT);
  const { branch } = gateway.task;
  expect(gateway.results[0]).toMatchObject({ outcome: 'done', head: gateway.git('rev-parse', branch) });
  expect([gateway.read(branch, 'a'), gateway.read(branch, 'b')]).toEqual(['1', '2']);
  expect(host.prompts()[1]).toContain('Your process was stopped and started again.');
  expect((await processesWith('WHOOSH_RUN', run)).filter((pid) => old.includes(pid))).toEqual([]);
});

test('the agent gets neither tokens nor other folders', async () => {
  await using gateway = await TestGateway.start(TASK);
  const profile = scriptedProfile([
    {
      run: 'env > env.txt; git remote -v >> env.txt; cat .git/config >> env.txt',
      ask: 'cat /root/.ssh/id_ed25519',
      says: DONE,
    },
  ]);
  const env = { NATS_USER: 'agent', NATS_PASSWORD: 'nats-secret', WHOOSH_GITEA_TOKEN: 'gitea-secret' };
  await using host = await startHost(gateway, { natsUrl: NO_NATS, profile, env });
  await until(() => gateway.results.length > 0, PATIENT);
  const seen = gateway.read(gateway.task.branch, 'env.txt');
  expect(seen).toContain(`HOME=${host.folder}/home\n`);
  expect(seen).not.toMatch(/nats-secret|gitea-secret|join-token|agent-token|WHOOSH_(?!RUN)|CHORUS_/);
  expect(JSON.parse(readFileSync(join(host.folder, 'home/permission'), 'utf8'))).toEqual({
    outcome: { outcome: 'selected', optionId: 'no' },
  });
  expect(host.log()).not.toMatch(/join-token|agent-token/);
});

test('a repository that is renamed and a Gitea that is unavailable for a moment do not end the work', async () => {
  await using gateway = await TestGateway.start(TASK);
  gateway.unavailableGitRequests = 1;
  const untilRenamed = 'until [ -e ../renamed ]; do sleep 0.05; done';
  const profile = scriptedProfile([{ files: { a: '1' }, run: untilRenamed, says: DONE }]);
  await using host = await startRound(gateway, { profile });
  await until(() => existsSync(join(host.folder, 'progress.json')), PATIENT);
  gateway.renameRepository('dev/store');
  gateway.unavailableGitRequests = 2;
  await writeFile(join(host.folder, 'renamed'), '');
  await until(() => gateway.results.length > 0, PATIENT);
  expect(gateway.results[0]).toMatchObject({ outcome: 'done' });
  expect(gateway.read(gateway.task.branch, 'a')).toBe('1');
});

test('a repository that is renamed during a git request does not end the work', async () => {
  await using gateway = await TestGateway.start(TASK);
  gateway.nameOfNextGitRequest = 'dev/store';
  const profile = scriptedProfile([{ files: { a: '1' }, says: DONE }]);
  await using host = await startRound(gateway, { profile });
  await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
  expect(gateway.results[0]).toMatchObject({ outcome: 'done' });
});

test('a token that expires while the machine sleeps does not end the work', async () => {
  await using gateway = await TestGateway.start(TASK);
  const untilExpired = 'until [ -e ../expired ]; do sleep 0.05; done';
  const profile = scriptedProfile([{ files: { a: '1' }, run: untilExpired, says: DONE }]);
  await using host = await startHost(gateway, { natsUrl: NO_NATS, profile });
  await until(() => existsSync(join(host.folder, 'progress.json')), PATIENT);
  gateway.expireToken();
  await writeFile(join(host.folder, 'expired'), '');
  await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
  expect(gateway.results[0]).toMatchObject({ outcome: 'done' });
  expect(gateway.read(gateway.task.branch, 'a')).toBe('1');
});
