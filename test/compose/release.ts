import assert from 'node:assert/strict';
import { until } from '@whoosh/testkit';
import { BUG, commit, FILES, order, REPOSITORY, untilReady, WAIT, writeFiles } from './repository.ts';
import { type Site, untilHealthy } from './site.ts';

/** Updates a release that has one task in review, and one whose agent is at work. */
export async function updateFromRelease(site: Site): Promise<void> {
  const { sh, gitea, url } = site;
  await sh(`whoosh compose up; whoosh compose token | whoosh connect ${url}`);
  await commit(site, { ...FILES, '.whoosh.yaml': 'checks: [node --test]\n' });
  await sh(`whoosh repos add ${REPOSITORY}`);
  const first = await order(site, {
    ...BUG,
    title: 'Write notes',
    body: writeFiles({ 'notes.md': 'Notes\n' }),
  });
  const before = await untilReady(site, first);
  // The agent waits as long as its image is that of a release without the cache of the node.
  const waiting = BUG.body.replace('```sh\n', `$&test -d /opt/whoosh/cache || sleep 3599\n`);
  const second = await order(site, { ...BUG, body: waiting });
  const agents = `for id in $(docker ps -qf name=${site.project}-agent); do docker top $id; done`;
  await until(async () => (await sh(agents)).includes('sleep 3599'), WAIT);

  await site.install();
  await sh('whoosh compose up');
  assert.match(await untilReady(site, second), /Fails before and passes now/);
  // The first line has the commit and its state. The words of the others can change with a release.
  assert.equal((await untilReady(site, first)).split('\n')[0], before.split('\n')[0]);
  assert.equal((await gitea.send<unknown[]>('GET', `/repos/${REPOSITORY}/pulls?state=all`)).length, 2);
  assert.match(await sh('whoosh status'), /2 of them in review/);
  await untilHealthy(site, /other users/);
}
