import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { GiteaPerson, openTestGitea, registerRunner, startGiteaProxy, until } from '../src/index.ts';

const REPO = 'acme/orders';

test('people work with their own permissions, and the next test finds nothing of it', async () => {
  const first = await openTestGitea();
  await first.createOrganization('acme');
  await first.createRepository(REPO);
  const [dev, reader] = [await first.createUser('dev'), await first.createUser('reader')];
  await first.admin.addCollaborator(REPO, 'dev');
  const label = await dev.createLabel(REPO, 'bug');
  await expect(reader.createLabel(REPO, 'mine')).rejects.toMatchObject({ status: 403 });
  await first.submitForm('reader', `/${REPO}/issues/new`, { title: 'Page', label_ids: `${label.id}` });
  expect(await dev.issues(REPO)).toMatchObject([{ number: 1, user: { login: 'reader' }, labels: [label] }]);
  await dev.commit(REPO, { branch: 'fix', files: { 'README.md': 'new', 'a.txt': 'a' } });
  const { number } = await dev.createPull(REPO, { head: 'fix', title: 'Fix' });
  await dev.merge(REPO, number);
  expect(await dev.send('GET', `/repos/${REPO}/pulls/${number}`)).toMatchObject({ merged: true });
  const token = await first.createToken('operator');
  await first[Symbol.asyncDispose]();

  await using second = await openTestGitea();
  expect(second.url).toBe(first.url);
  expect(await second.admin.list('/admin/users')).toMatchObject([{ login: 'operator' }]);
  expect(await second.admin.list('/repos/search')).toEqual([]);
  const former = new GiteaPerson(second.url, { authorization: `token ${token}` });
  await expect(former.send('GET', '/user')).rejects.toMatchObject({ status: 401 });
});

test('the proxy injects faults, rewrites, pauses and streams git', async () => {
  await using gitea = await openTestGitea();
  await gitea.createOrganization('acme');
  await gitea.createRepository(REPO);
  await using proxy = await startGiteaProxy(gitea.url);
  const client = new GiteaPerson(proxy.url, {
    authorization: `token ${await gitea.createToken('operator')}`,
  });
  const create = (title: string) => client.createIssue(REPO, { title });

  proxy.setFaults(
    { method: 'POST', path: '/repos/*/issues', status: 500, times: 1 },
    { method: 'POST', disconnects: true, takesEffect: true, times: 1 },
    { path: '/version', status: 429, retryAfterS: 7 },
  );
  await expect(create('refused')).rejects.toMatchObject({ status: 500 });
  await expect(create('lost')).rejects.toThrow('fetch failed');
  expect((await fetch(`${proxy.url}/api/v1/version`)).headers.get('retry-after')).toBe('7');
  {
    using _ = proxy.intercept(async (request, forward) => {
      request.body = { title: 'rewritten' };
      return { ...(await forward()), body: { number: 99 } };
    });
    expect(await create('sent')).toEqual({ number: 99 });
  }
  const { listed } = await proxy.whilePaused(async () => {
    const held = client.issues(REPO);
    await until(() => proxy.count('GET /repos/*/issues') === 1);
    await gitea.admin.createIssue(REPO, { title: 'meanwhile' });
    return { listed: held };
  });
  expect((await listed).map(({ title }) => title)).toEqual(['lost', 'rewritten', 'meanwhile']);
  expect(proxy.count('POST *')).toBe(3);

  const { stdout } = await promisify(execFile)('git', ['ls-remote', `${proxy.url}/${REPO}.git`]);
  expect(stdout).toContain('refs/heads/main');
});

test('a test takes a job of Actions, and Gitea shows its log and result', async () => {
  await using gitea = await openTestGitea();
  await gitea.createOrganization('acme');
  await gitea.createRepository(REPO);
  const runner = await registerRunner({ url: gitea.url, owner: gitea.admin }, REPO);
  const workflow = {
    name: 'CI',
    on: ['push'],
    jobs: { unit: { 'runs-on': 'test', steps: [{ run: 'make' }] } },
  };
  const files = { '.gitea/workflows/ci.yaml': JSON.stringify(workflow) };
  const commit = await gitea.admin.commit(REPO, { branch: 'main', files });

  const job = await runner.take();
  expect(job).toMatchObject({ id: 'unit', workflow: 'ci.yaml', event: 'push', commit });
  await job.step({ result: 'failure', log: ['no rule to make target'] });
  await job.end('failure');

  expect(await runner.poll()).toBeUndefined();
  expect(await gitea.admin.send('GET', `/repos/${REPO}/commits/${commit}/status`)).toMatchObject({
    statuses: [{ context: 'CI / unit (push)', status: 'failure' }],
  });
  const { jobs } = await gitea.admin.send<{ jobs: { id: number }[] }>('GET', `/repos/${REPO}/actions/jobs`);
  const log = await fetch(`${gitea.url}/api/v1/repos/${REPO}/actions/jobs/${jobs[0]?.id}/logs`, {
    headers: { authorization: `token ${await gitea.createToken('operator')}` },
  });
  expect(await log.text()).toContain('no rule to make target');
});
