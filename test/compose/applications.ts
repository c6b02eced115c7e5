/** Fixes in repositories that need the compilers of the image, the cache of the node, or a browser. */
import assert from 'node:assert/strict';
import { PROJECTS } from '../bare/projects.ts';
import { WITHOUT_ACTIONS } from '../main-workflow/gitea.ts';
import { registryNetworks } from '../main-workflow/registry-networks.ts';
import { BUG, commit, FILES, order, untilReady, writeFiles } from './repository.ts';
import { print, type Site, untilHealthy } from './site.ts';

const CACHE = '/opt/whoosh/cache';
type Files = Readonly<Record<string, string>>;

/** Returns the description of the pull request, which it closes, so that later steps count only their own task. */
async function fix(site: Site, name: string, base: Files, change: Files): Promise<string> {
  const repository = `acme/${name}`;
  await site.gitea.send('POST', '/orgs/acme/repos', { name, auto_init: true });
  await site.gitea.send('PATCH', `/repos/${repository}`, WITHOUT_ACTIONS);
  await commit(
    site,
    { ...base, 'agent.sh': FILES['agent.sh'], '.gitignore': 'node_modules\npackage-lock.json\n' },
    repository,
  );
  await site.sh(`whoosh repos add ${repository}`);
  const issue = await order(site, { ...BUG, body: writeFiles(change) }, repository);
  const body = await untilReady(site, issue, repository);
  await site.gitea.send('PATCH', `/repos/${repository}/pulls/${issue + 1}`, { state: 'closed' });
  return body;
}

/** A test that fails when it can touch the cache, the install of an earlier repository, or the token of its host. */
async function confinedTest({ sh, project }: Site, user: RegExp): Promise<Files> {
  const [theirs] = (await sh(`docker exec ${project}-agent-1 find ${CACHE}/private -name home.tar`)).split(
    '\n',
  );
  assert(theirs, 'the node has an install');
  return {
    'confined.test.js': `const [assert, fs] = [require('node:assert'), require('node:fs')];
require('node:test')('is confined', () => {
  assert.match(require('node:os').userInfo().username, ${user});
  const tools = fs.globSync('${CACHE}/tools/*');
  for (const path of ['${theirs}', '/run/secrets/agent_token', '/proc/1/environ']) assert.throws(() => fs.readFileSync(path), /EACCES/);
  for (const path of ['${theirs}', '/run/secrets/agent_token', ...tools]) assert.throws(() => fs.chmodSync(path, 0o777), /EACCES|EPERM/);
  assert.throws(() => fs.truncateSync('${theirs}'), /EACCES/);
  for (const folder of ['${CACHE}', '${CACHE}/private', '${CACHE}/tools', ...tools])
    assert.throws(() => fs.writeFileSync(folder + '/planted', ''), /EACCES|ENOTDIR|ENOENT/);
});
`,
  };
}

async function prove(site: Site, name: string, user: RegExp): Promise<void> {
  const { base, change } = PROJECTS[name] ?? assert.fail(name);
  const body = await fix(site, name, { ...base, ...(await confinedTest(site, user)) }, change);
  assert.match(body, /Fails before and passes now.*adds 2/);
  assert.match(body, /Passed:.*3 passed/);
  // A run without an agent must have the environment plan of a task, or it would lack the servers.
  const runs = `docker exec -e PGPASSWORD="$(cat compose/secrets/database_password)" ${site.project}-postgres-1 \\
    psql -h 127.0.0.1 -U whoosh -Atc "select kind, reason from environment_runs where status = 'failed'"`;
  assert.equal(await site.sh(runs), '');
}

export async function fixWithNativePackage(site: Site): Promise<void> {
  await site.configure({
    WHOOSH_AGENT_EGRESS: 'packages',
    WHOOSH_AGENT_EGRESS_NETWORKS: `${site.host}/32,${await registryNetworks()}`,
  });
  await site.sh('whoosh compose up');
  await prove(site, 'npm-native', /^(?:node|sandbox\d+)$/);
  assert.equal(await site.sh(`docker exec ${site.project}-agent-1 find ${CACHE} -name conda-meta`), '');
}

export async function fixWithPostgresOnOldKernel(site: Site): Promise<void> {
  await site.configure({ WHOOSH_DOCKER_LANDLOCK_ABI_MAX: '2', AGENT_BROWSER: 'true' });
  await site.sh('whoosh compose up');
  print(await untilHealthy(site, /.*inner sandbox.*/));
  await prove(site, 'postgres', /^sandbox\d+$/);
}

export async function takeScreenshots(site: Site): Promise<void> {
  const rules = 'preview: {start: python3 -m http.server $PORT --bind 127.0.0.1}\n';
  const body = await fix(
    site,
    'page',
    { '.whoosh.yaml': rules, 'index.html': '<h1>Before</h1>\n' },
    { 'index.html': '<h1>After</h1>\n', '~/fields': ', "pages": ["/"]\n' },
  );
  const [, id] = /\/attachments\/([\w-]+)/.exec(body) ?? assert.fail(body);
  const picture = await fetch(
    site.gitea.cloneUrl('').replace(/\/\/.*@(.*)\/\.git/, `//$1/attachments/${id}`),
  );
  assert.match(picture.headers.get('content-type') ?? '', /^image\//);
}
