import { repositories } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { openGiteaEnvironment, REPO } from './running-monitor.ts';

test('the reply to a sync counts what its own scan has read and changed', async () => {
  await using environment = await openGiteaEnvironment();
  const { admin, bus, proxy } = environment;
  await admin.createLabel(REPO, 'bzzz-task');
  await admin.createIssue(REPO, { title: 'known', labels: ['bzzz-task'] });
  // The lists of recent changes find nothing, so only a scan reads the new issues.
  const noPolls = { path: '/repos/issues/search', body: '[]' };
  proxy.setFaults(noPolls);
  proxy.intercept(async ({ path, query }, forward) => {
    const response = await forward();
    return path.endsWith('/issues') && query.has('since') ? { ...response, body: [] } : response;
  });
  await using _monitor = await environment.startMonitor({ checkIntervalMs: 50 });
  const id = await environment.addRepository();
  const scanEnded = () =>
    until(async () => (await bus.call(repositories.getRepository, { id })).scan === null);
  /** On a busy machine the scan can outlast the wait, so this repeats the request until its counts are final. */
  const finalReply = async (prepare: () => Promise<unknown>) => {
    for (let round = 1; ; round += 1) {
      await scanEnded();
      await prepare();
      const reply = await bus.call(repositories.syncRepository, { id, full: true });
      if (reply.repository.scan === null) return { reply, round };
    }
  };

  const { reply, round } = await finalReply(() =>
    admin.createIssue(REPO, { title: 'new', labels: ['bzzz-task'] }),
  );
  expect(reply).toMatchObject({ id, repository: { id }, issues_seen: 1 + round, issues_changed: 1 });

  const released = Promise.withResolvers<void>();
  {
    using _held = proxy.intercept(async ({ path }, forward) => {
      if (path.endsWith('/issues')) await released.promise;
      return forward();
    });
    const running = await bus.call(repositories.syncRepository, { id, full: true }).finally(released.resolve);
    expect(running).toMatchObject({
      repository: { scan: { issues_read: 0 } },
      issues_seen: 0,
      issues_changed: 0,
    });
  }

  const failed = await finalReply(() =>
    Promise.resolve(proxy.setFaults(noPolls, { path: '/repos/*/issues', status: 403 })),
  );
  expect(failed.reply).toMatchObject({
    repository: { sync_status: 'error' },
    issues_seen: 0,
    issues_changed: 0,
  });
});
