/**
 * `make test-compose`: follows docs/operate/compose.md with the installed package. `DOCKER_HOST` names an engine that runs already.
 * With `FROM`, the tarball of a release, it tests only the update from there.
 */
import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { connect } from '@nats-io/transport-node';
import { isInstallService } from '@whoosh/lifecycle/egress';
import { until } from '@whoosh/testkit';
import { startOwnGitea } from '../main-workflow/own-gitea.ts';
import { runWithResources } from '../containers/run-with-resources.ts';
import { fixWithNativePackage, fixWithPostgresOnOldKernel, takeScreenshots } from './applications.ts';
import { updateFromRelease } from './release.ts';
import {
  BUG,
  commit,
  confinedScript,
  FILES,
  order,
  REPOSITORY,
  untilComment,
  untilReady,
  WAIT,
  writeFiles,
} from './repository.ts';
import { prepareSite, print, type Site, untilHealthy } from './site.ts';
import { missThreeTasks } from './subscriber.ts';

const containers = ({ project }: Site, name = '') => `$(docker ps -aq --filter name=${project}-${name})`;

async function start(site: Site): Promise<void> {
  const { sh, url, project } = site;
  assert.match(await sh('WHOOSH_GITEA_TOKEN=0123456789abcdef whoosh compose up'), /! .*401[^]*settings\.env/);
  assert.doesNotMatch(await sh('whoosh compose up'), /Gitea's address and token/);
  await assert.rejects(sh('whoosh ps'), /whoosh compose ps/);
  await sh(`whoosh compose token | whoosh connect ${url}`);
  await untilHealthy(site, /agents run in Docker Compose[^]*one of 6 containers[^]*other users/);
  const rights = await sh(
    `docker inspect -f '{{.HostConfig.Privileged}} {{range .Mounts}}{{.Source}} {{end}}' ${containers(site)}`,
  );
  assert.doesNotMatch(rights, /^true|\.sock/m);
  await sh('cd compose; ! grep -Ff secrets/gitea_token -f secrets/jwt_secret compose.yml');
  for (const service of ['agent', 'install']) {
    const script = `dns.lookup("${service}", (_, ip) => dns.reverse(ip, (_, [name]) => console.log(name.split(".")[0])))`;
    assert.equal(
      isInstallService(await sh(`docker exec ${project}-egress-1 node -e '${script}'`)),
      service === 'install',
    );
  }
}

async function subscribeAndScrape({ sh }: Site): Promise<void> {
  const login = JSON.parse(await sh('whoosh subscribe --json')) as Record<
    'url' | 'user' | 'password',
    string
  >;
  await using nats = await connect({ servers: login.url, user: login.user, pass: login.password });
  await nats.subscribe('backbeat.*.beat', { timeout: WAIT.timeoutMs })[Symbol.asyncIterator]().next();
  const [, token, url = ''] = /credentials: (\S+)[^]*url: (\S+)/.exec(await sh('whoosh prometheus')) ?? [];
  const targets = await (await fetch(url, { headers: { authorization: `Bearer ${token}` } })).text();
  for (const service of ['gateway', 'orchestrator', 'egress']) assert(targets.includes(service), targets);
  assert.doesNotMatch(targets, /docker-proxy/);
}

async function provePullRequest(site: Site): Promise<void> {
  const { sh, registry } = site;
  await commit(site, { ...FILES, 'confined.sh': await confinedScript(site, true) });
  await sh(`whoosh repos add ${REPOSITORY}`);
  const body = await untilReady(site, await order(site, BUG));
  assert.match(body, /Fails before and passes now.*an empty cart costs 0/);
  assert.match(body, /Passed:.*`tests`.*`confined`/);
  assert.deepEqual([...registry.paths], ['/through-the-proxy']);
}

const proveWithoutSubscriber = (site: Site): Promise<void> => missThreeTasks(site, provePullRequest);

async function leaveNothing(site: Site): Promise<void> {
  const script = `for id in ${containers(site, 'agent')} ${containers(site, 'install')}; do
    docker exec $id find /tmp /dev/shm /run/secrets /opt/whoosh/work -mindepth 1 -maxdepth 1; done`;
  await until(async () => (await site.sh(script).catch(String)) === '', {
    ...WAIT,
    // Each attempt starts a program in every container.
    everyMs: 2_000,
    describe: 'empty containers',
  });
}

async function restoreAfterLoss({ sh }: Site): Promise<void> {
  print(await sh('whoosh backup saved'));
  await assert.rejects(sh('whoosh restore saved'), /has data/);
  await sh('whoosh compose down --volumes; whoosh compose up');
  assert.doesNotMatch(await sh('whoosh repos'), /acme\/orders/);
  print(await sh('whoosh restore saved'));
  assert.match(await sh('whoosh status'), /1 of them in review/);
}

/** Repairs a failed migration, and undoes the newest one. The next start applies it again. */
async function migrateBackAndForth({ sh, project }: Site): Promise<void> {
  const current = await sh('whoosh migrate version');
  const [, latest] = /^version (\d+) of \1, 0 pending$/.exec(current) ?? assert.fail(current);
  await sh(`docker exec -e PGPASSWORD="$(cat compose/secrets/database_password)" ${project}-postgres-1 \\
    psql -h 127.0.0.1 -U whoosh -c 'update schema_migrations set dirty = true'`);
  assert.match(await sh('whoosh migrate --compose version'), /dirty/);
  await sh(`whoosh migrate force ${latest}; whoosh migrate down`);
  assert.equal(await sh(`docker ps -qf name=${project}-monitor`), '');
  assert.match(await sh('whoosh migrate version'), /, 1 pending$/);
  await sh('whoosh compose up');
  assert.equal(await sh('whoosh migrate version'), current);
  assert.match(await sh('whoosh status'), /1 of them in review/);
}

/** Changes the tag of the images, two secrets and three settings. The token of the old key stays valid. */
async function update(site: Site): Promise<void> {
  const { sh, project } = site;
  await sh(`rm compose/secrets/database_password compose/secrets/jwt_secret
    printf '%s\\n' VERSION=compose-test COMPOSE_AGENTS=1 WHOOSH_AGENT_MEMORY_MAX_MIB=1800 WHOOSH_DOCKER_SANDBOX=off AGENT_BROWSER=false >> settings.env
    whoosh compose up --build`);
  const agent = await sh(
    `docker inspect -f '{{.Config.Image}} {{.HostConfig.Memory}}' $(docker ps -aqf name=${project}-agent)`,
  );
  assert.equal(agent, `whoosh-agent:compose-test ${1_800 * 2 ** 20}`);
  assert.match(await sh('whoosh status'), /1 of them in review/);
  await untilHealthy(site, /^(?=[^]*1800 MiB)[^]*neither other users nor Landlock/);
}

async function confineForkWithoutSandbox(site: Site): Promise<void> {
  const { gitea } = site;
  await commit(site, { 'confined.sh': await confinedScript(site, false) });
  await gitea.send('POST', `/repos/${REPOSITORY}/forks`, {});
  await gitea.send('POST', '/repos/operator/orders/contents/theirs.txt', {
    content: btoa('theirs\n'),
    new_branch: 'theirs',
  });
  const pull = { title: 'From a fork', head: 'operator:theirs', base: 'main' };
  const { number } = await gitea.send<{ number: number }>('POST', `/repos/${REPOSITORY}/pulls`, pull);
  const body = `@whoosh fix this.\n\n${writeFiles({ 'fix.js': 'module.exports = 1;\n' })}`;
  await gitea.send('POST', `/repos/${REPOSITORY}/issues/${number}/comments`, { body });
  assert.match(await untilComment(site, number, /^\*\*(?:Suggestion|Not|The work)/), /Passed:.*`confined`/);
}

const STEPS = [
  start,
  subscribeAndScrape,
  proveWithoutSubscriber,
  fixWithNativePackage,
  fixWithPostgresOnOldKernel,
  takeScreenshots,
  leaveNothing,
  restoreAfterLoss,
  migrateBackAndForth,
  update,
  confineForkWithoutSandbox,
  leaveNothing,
];

await runWithResources(async (resources) => {
  const gitea = resources.use(await startOwnGitea());
  const site = await prepareSite(resources, { url: gitea.url, token: await gitea.createToken() });
  const { FROM: release } = process.env;
  await site.install(release && resolve(release));
  resources.defer(async () => print(await site.sh('whoosh compose down --volumes')));
  for (const step of release ? [updateFromRelease] : STEPS) {
    await step(site).catch(async (cause: unknown) => {
      print(await site.sh('whoosh compose logs --tail 15').catch(String));
      print(`FAILED: ${step.name}`);
      throw cause;
    });
    print(`passed: ${step.name}`);
  }
  return 0;
});
