/** The sign-in with a real Gitea. The monitor reaches it through a proxy, so its address differs from Gitea's ROOT_URL. */
import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { gitea as connection, repositories, signIn } from '@whoosh/contracts';
import { authorizeInGitea, openTestGitea, startGiteaProxy, until } from '@whoosh/testkit';
import { type Monitor } from '../src/monitor.ts';
import { type MonitorTestOptions, SECRET_KEY } from './monitor-options.ts';
import { type GiteaEnvironment, openGiteaEnvironment } from './running-monitor.ts';

const ADDRESS = 'http://whoosh.example.com/below/';
const WITH_USER = ['write:issue', 'write:repository', 'read:organization', 'write:user'];

let env: GiteaEnvironment;
let monitor: Monitor | undefined;
let token: string;

async function restart(options: MonitorTestOptions = {}): Promise<void> {
  await monitor?.[Symbol.asyncDispose]();
  const settings = { publicUrl: ADDRESS, administrators: ['Lead'] };
  monitor = await env.startMonitor({ token, pollIntervalMs: 60_000, signIn: settings, ...options });
}

async function begin(login: string, options = {}) {
  const { authorization_url: url, attempt } = await env.bus.call(signIn.startSignIn, {});
  const back = await authorizeInGitea(url, { login }, options);
  return { attempt, response: back.search, token_sha256: randomBytes(32).toString('hex') };
}

async function openSession(login: string): Promise<string> {
  const request = await begin(login);
  await env.bus.call(signIn.finishSignIn, request);
  return request.token_sha256;
}

const personOf = async (digest: string) =>
  (await env.bus.call(signIn.resolveSession, { token_sha256: digest })).person;

async function rightsOf(digest: string) {
  const reached = (await personOf(digest))?.repositories;
  return (
    reached && Object.fromEntries(reached.map((each) => [each.full_name, each.may_write ? 'write' : 'read']))
  );
}

async function newPerson(login: string): Promise<string> {
  await env.gitea.createUser(login);
  return openSession(login);
}

const editUser = (login: string, change: object) =>
  env.admin.send('PATCH', `/admin/users/${login}`, { login_name: login, source_id: 0, ...change });

async function revokeGrant(login: string): Promise<void> {
  const visit = await env.gitea.signIn(login);
  const [path = ''] =
    /\/user\/settings\/applications\/oauth2\/\d+\/revoke\/\d+/.exec(
      (await visit('/user/settings/applications')).toString(),
    ) ?? [];
  await visit(path, {});
}

async function addRepository(name: string, isPrivate: boolean): Promise<void> {
  await env.gitea.createRepository(name, { private: isPrivate, empty: true });
  await env.admin.addCollaborator(name, 'whoosh', 'admin');
  await env.bus.call(repositories.addRepository, {
    full_name: name,
    monitor_issues: false,
    chorus_labels_only: true,
  });
}

async function addTeam(
  name: string,
  units: Record<string, string>,
  login: string,
  repository: string,
): Promise<number> {
  const team = { name, permission: 'read', units_map: units };
  const { id } = await env.admin.send<{ id: number }>('POST', '/orgs/acme/teams', team);
  await env.admin.send('PUT', `/teams/${id}/members/${login}`);
  await env.admin.send('PUT', `/teams/${id}/repos/${repository}`);
  return id;
}

/** Adds repositories that nobody finds in Gitea. */
async function withMissingRepositories(count: number, check: () => Promise<void>): Promise<void> {
  await env.sql.query(
    `insert into repositories select (jsonb_populate_record(r, jsonb_build_object('id', gen_random_uuid(), 'gitea_id', 900000 + n,
       'full_name', 'gone/' || n, 'name', n::text))).* from repositories r, generate_series(1, $1::int) n where r.name = 'team'`,
    [count],
  );
  await check();
  await env.sql.query('delete from repositories where gitea_id > 900000');
}

beforeAll(async () => {
  env = await openGiteaEnvironment();
  token = await env.gitea.createToken('whoosh', WITH_USER);
}, 120_000);

afterAll(async () => {
  await monitor?.[Symbol.asyncDispose]();
  await env[Symbol.asyncDispose]();
});

describe('setting up', () => {
  const check = () => env.bus.call(signIn.checkSignIn, {});
  const configure = (change: object) => env.bus.call(signIn.configureSignIn, change);

  test('without write:user, names the redirect address and stores only an application that Gitea accepts', async () => {
    await restart({ token: env.token, signIn: {}, isConnectedByPage: false });
    expect((await check()).problem).toContain('does not know the address');
    await expect(env.bus.call(signIn.startSignIn, {})).rejects.toThrow('does not know the address');
    expect((await configure({ address: 'http://whoosh.example.com/below' })).problem).toContain(
      `redirect URI ${ADDRESS},`,
    );

    const create = (redirect: string) =>
      env.dev.send<{ client_id: string; client_secret: string }>('POST', '/user/applications/oauth2', {
        name: redirect,
        redirect_uris: [redirect],
        confidential_client: true,
      });
    const [right, other] = [await create(ADDRESS), await create('http://other.example.com/')];
    const { client_id: id, client_secret: secret } = right;
    await expect(configure({ client_id: 'none' })).rejects.toThrow(
      'no OAuth2 application with this client ID',
    );
    await expect(configure({ client_id: id })).rejects.toThrow('client secret is missing or wrong');
    await expect(
      configure({ client_id: other.client_id, client_secret: other.client_secret }),
    ).rejects.toThrow(`lacks the redirect URI ${ADDRESS}`);
    expect((await check()).client_id).toBeNull();

    await configure({ client_id: id, client_secret: secret });
    expect(await check()).toMatchObject({ problem: null, client_id: id, is_automatic: false });
    expect(await personOf(await openSession('dev'))).toMatchObject({ login: 'dev' });
    await configure({ client_id: null });
  });

  test('with write:user, creates one application and finds it again after a restart', async () => {
    await restart();
    const first = await check();
    expect(first).toMatchObject({ problem: null, address: ADDRESS, is_automatic: true });
    await restart({ token: env.token });
    expect(await check()).toEqual(first);
    expect(await env.gitea.as('whoosh').list('/user/applications/oauth2')).toHaveLength(1);
    await expect(configure({ address: 'http://other.example.com' })).rejects.toThrow('WHOOSH_PUBLIC_URL');
  });

  test('with WHOOSH_SIGN_IN_CLIENT_ID, uses this application, and names the setting when Gitea refuses it', async () => {
    const create = async (isConfidential: boolean) => {
      const wanted = { name: 'own', redirect_uris: [ADDRESS], confidential_client: isConfidential };
      return (await env.dev.send<{ client_id: string }>('POST', '/user/applications/oauth2', wanted))
        .client_id;
    };
    const use = (clientId: string) => restart({ signIn: { publicUrl: ADDRESS, application: { clientId } } });
    for (const refused of ['none', await create(true)]) {
      await use(refused);
      expect((await check()).problem).toContain('WHOOSH_SIGN_IN_CLIENT_ID');
    }
    const id = await create(false);
    await use(id);
    expect(await check()).toMatchObject({ problem: null, client_id: id, is_automatic: false });
    expect(await personOf(await openSession('dev'))).toMatchObject({ login: 'dev' });
    await expect(configure({ client_id: null })).rejects.toThrow('WHOOSH_SIGN_IN_CLIENT_ID');
  });

  test('with a Gitea that is connected on the page, works at once, and another monitor finishes the sign-in', async () => {
    await restart({ isConnectedByPage: true });
    expect((await check()).problem).toContain('not connected to Gitea');
    await env.bus.call(connection.setConnection, { base_url: `${env.proxy.url}/api/v1/`, token });
    const request = await begin('dev');
    await restart({ isConnectedByPage: true });
    await env.bus.call(signIn.finishSignIn, request);
    expect(await personOf(request.token_sha256)).toMatchObject({ login: 'dev' });
    await env.sql.query('delete from gitea_connection');
    await restart();
    // The environment now names the same server, so the session holds.
    expect(await personOf(request.token_sha256)).toMatchObject({ login: 'dev' });
  });
});

describe('signing in', () => {
  test("sends the browser to Gitea's own address, with PKCE and scopes that only read", async () => {
    const url = new URL((await env.bus.call(signIn.startSignIn, {})).authorization_url);
    expect(url.origin).toBe(env.gitea.url);
    expect(Object.fromEntries(url.searchParams)).toMatchObject({
      redirect_uri: ADDRESS,
      code_challenge_method: 'S256',
      scope: 'openid read:user read:repository read:issue',
    });
  });

  test('refuses a declined, foreign, changed or repeated answer', async () => {
    await env.gitea.createUser('careful');
    const finish = (request: Awaited<ReturnType<typeof begin>>) => env.bus.call(signIn.finishSignIn, request);
    await expect(finish(await begin('careful', { isGranted: false }))).rejects.toThrow(
      'You have not allowed',
    );
    const other = await env.bus.call(signIn.startSignIn, {});
    const request = await begin('careful');
    await expect(finish({ ...request, attempt: other.attempt })).rejects.toThrow(
      'does not belong to this sign-in',
    );
    await expect(finish({ ...request, attempt: `A${request.attempt}` })).rejects.toThrow('has expired');
    expect(await personOf(request.token_sha256)).toBeNull();
    await finish(request);
    await expect(finish(request)).rejects.toThrow('Please sign in again');
    await expect(finish({ ...(await begin('dev')), token_sha256: request.token_sha256 })).rejects.toThrow(
      'already used',
    );
    expect(await personOf(request.token_sha256)).toMatchObject({ login: 'careful' });
  });
});

describe('the rights of a person', () => {
  beforeAll(async () => {
    await addRepository('acme/open', false);
    for (const name of ['team', 'shared', 'secret']) await addRepository(`acme/${name}`, true);
  }, 60_000);

  test('follow collaborations, archiving and renaming', async () => {
    const session = await newPerson('ada');
    expect(await rightsOf(session)).toEqual({ 'acme/open': 'read' });
    await env.admin.addCollaborator('acme/shared', 'ada', 'write');
    expect(await rightsOf(session)).toEqual({ 'acme/open': 'read', 'acme/shared': 'write' });
    await env.admin.editRepository('acme/shared', { name: 'moved' });
    await env.admin.editRepository('acme/secret', { name: 'shared' });
    await env.admin.editRepository('acme/moved', { archived: true });
    // The monitor has not noticed the new names yet.
    expect(await rightsOf(session)).toEqual({ 'acme/open': 'read', 'acme/shared': 'read' });
    await env.admin.send('DELETE', '/repos/acme/moved/collaborators/ada');
    expect(await rightsOf(session)).toEqual({ 'acme/open': 'read' });
  });

  test('follow a transfer, and what Gitea hides from a restricted user', async () => {
    const session = await newPerson('rex');
    await env.admin.send('POST', '/orgs', { username: 'members', visibility: 'limited' });
    await addRepository('acme/wiki', false);
    await env.admin.send('POST', '/repos/acme/wiki/transfer', { new_owner: 'members' });
    expect(await rightsOf(session)).toEqual({ 'acme/open': 'read', 'acme/wiki': 'read' });
    await editUser('rex', { restricted: true });
    const mayRead = (name: string) =>
      env.gitea
        .as('rex')
        .send('GET', `/repos/${name}/issues`)
        .then(
          () => true,
          () => false,
        );
    expect([await mayRead('acme/open'), await mayRead('members/wiki')]).toEqual([true, false]);
    expect(await rightsOf(session)).toEqual({ 'acme/open': 'read' });
    await withMissingRepositories(20, async () =>
      expect(await rightsOf(session)).toEqual({ 'acme/open': 'read' }),
    );
    await env.sql.query(`update repositories set removed_at = now() where name = 'wiki'`);
  });

  test('need both the code and the issues from a team', async () => {
    const session = await newPerson('ben');
    const coders = await addTeam('coders', { 'repo.code': 'write' }, 'ben', 'acme/team');
    expect(await rightsOf(session)).toEqual({ 'acme/open': 'read' });
    await addTeam('reporters', { 'repo.issues': 'read' }, 'ben', 'acme/team');
    expect(await rightsOf(session)).toEqual({ 'acme/open': 'read', 'acme/team': 'write' });
    await env.admin.send('DELETE', `/teams/${coders}/members/ben`);
    expect(await rightsOf(session)).toEqual({ 'acme/open': 'read' });
  });

  test('do not include the issues of a private repository whose code alone is open to everybody', async () => {
    const session = await newPerson('dan');
    const setCodeAccess = (mode: string) =>
      env.gitea.submitForm('operator', '/acme/team/settings/public_access', { 'repo-unit-access-1': mode });
    await setCodeAccess('everyone-read');
    try {
      const read = (path: string) => env.gitea.as('dan').send('GET', `/repos/acme/team/${path}`);
      await read('branches');
      await expect(read('issues')).rejects.toThrow('404');
      expect(await rightsOf(session)).toEqual({ 'acme/open': 'read' });
    } finally {
      await setCodeAccess('not-set');
    }
  });

  test('are the same with many repositories, which need one request for 50', async () => {
    const session = await newPerson('cy');
    await addTeam('cy-code', { 'repo.code': 'read' }, 'cy', 'acme/team');
    await env.admin.addCollaborator('acme/shared', 'cy', 'write');
    const few = await rightsOf(session);
    expect(few).toEqual({ 'acme/open': 'read', 'acme/secret': 'write' });
    const counts = () => ['/repos/search', '/repositories/*'].map((path) => env.proxy.count(`GET ${path}`));
    await withMissingRepositories(500, async () => {
      const [searches = 0, singles] = counts();
      expect(await rightsOf(session)).toEqual(few);
      expect(counts()).toEqual([searches + 1, singles]);
      // A server can allow fewer entries on a page.
      using _shortPages = env.proxy.intercept((request, forward) => {
        if (request.query.has('limit')) request.query.set('limit', '1');
        return forward();
      });
      expect(await rightsOf(session)).toEqual(few);
    });
  });

  test("make Gitea's administrators and the listed logins administrators, as long as that holds", async () => {
    const warning = async () => (await env.bus.call(signIn.checkSignIn, {})).warning;
    expect(await warning()).toContain('no user Lead');
    expect(await rightsOf(await newPerson('lead'))).toBeNull();
    expect(await warning()).toBeUndefined();
    await env.admin.send('POST', '/admin/users/lead/rename', { new_username: 'chief' });
    expect(await warning()).toContain('no user Lead');
    const session = await newPerson('boss');
    await editUser('boss', { admin: true });
    expect(await rightsOf(session)).toBeNull();
    await editUser('boss', { admin: false });
    expect(await rightsOf(session)).toEqual({ 'acme/open': 'read' });
  });
});

describe('a session', () => {
  test('ends with the sign-out, with its lifetime, and when Gitea disables the user', async () => {
    const [first, second, third] = [
      await newPerson('eve'),
      await openSession('eve'),
      await openSession('eve'),
    ];
    await env.bus.call(signIn.endSession, { token_sha256: first });
    await env.sql.query(
      `update sign_in_sessions set expires_at = now() - interval '1s' where token_sha256 = $1`,
      [second],
    );
    expect([await personOf(first), await personOf(second), (await personOf(third))?.login]).toEqual([
      null,
      null,
      'eve',
    ]);
    await editUser('eve', { prohibit_login: true });
    expect(await personOf(third)).toBeNull();
  });

  test('stays ended when the person revokes the grant and signs in again', async () => {
    const stolen = await newPerson('fay');
    await revokeGrant('fay');
    const fresh = await openSession('fay');
    expect([await personOf(stolen), (await personOf(fresh))?.login]).toEqual([null, 'fay']);
  });

  test('has unknown rights while Gitea fails, and holds afterwards', async () => {
    const session = await openSession('dev');
    env.proxy.setFaults({ status: 502 });
    await expect(personOf(session)).rejects.toMatchObject({ code: 'unavailable' });
    env.proxy.setFaults();
    expect(await personOf(session)).toMatchObject({ login: 'dev' });
  });

  test('holds across a change of the key, has no readable token in the database, and ends when the sign-in is turned off', async () => {
    const session = await openSession('dev');
    const read = async () =>
      (
        await env.sql.query<{ sealed: Buffer }>(
          'select sealed from sign_in_sessions where token_sha256 = $1',
          [session],
        )
      ).rows[0]?.sealed.toString('latin1');
    const before = await read();
    expect(before).not.toContain('eyJhbGci');
    const key = 'another key for the tests, long enough';
    await restart({ secretKeys: [key, SECRET_KEY] });
    await until(async () => (await read()) !== before, { describe: 'the tokens have the new key' });
    await restart({ secretKeys: [key] });
    expect(await personOf(session)).toMatchObject({ login: 'dev' });
    await restart({ secretKeys: [key], signIn: { isEnabled: false } });
    expect(await personOf(session)).toBeNull();
  });

  test('outlives its access token, also with two monitors and refresh tokens that are valid only once', async () => {
    await using gitea = await openTestGitea({
      oauth2: { ACCESS_TOKEN_EXPIRATION_TIME: 3, INVALIDATE_REFRESH_TOKENS: true },
    });
    await using proxy = await startGiteaProxy(gitea.url);
    await gitea.createUser('gus');
    await env.sql.query('update repositories set removed_at = now()');
    const other = {
      gitea: proxy.url,
      token: await gitea.createToken('operator'),
      signIn: { publicUrl: ADDRESS },
    };
    await restart(other);
    await using _second = await env.startMonitor({ ...other, pollIntervalMs: 60_000 });
    const sessions = [await openSession('gus'), await openSession('gus')];
    const renewals = () => proxy.count('POST /login/oauth/access_token');
    const before = renewals();
    const seen = new Set<string | undefined>();
    const isRenewedTwice = async () => {
      for (const person of await Promise.all([...sessions, ...sessions].map(personOf)))
        seen.add(person?.login);
      return renewals() >= before + 3 || seen.has(undefined);
    };
    await until(isRenewedTwice, { everyMs: 300, describe: 'the tokens were renewed twice' });
    expect([...seen]).toEqual(['gus']);
  });
});
