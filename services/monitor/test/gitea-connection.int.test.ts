import { afterEach, beforeEach, expect, test } from 'vitest';
import { gitea as contract, type Principal, repositories } from '@whoosh/contracts';
import { freePort, openTestGitea } from '@whoosh/testkit';
import { SECRET_KEY } from './monitor-options.ts';
import { openGiteaEnvironment, type GiteaEnvironment } from './running-monitor.ts';

const principal: Principal = { kind: 'user', id: 'ada', role: 'admin' };

let environment: GiteaEnvironment;
let monitor: AsyncDisposable;

beforeEach(async () => {
  environment = await openGiteaEnvironment();
  monitor = await environment.startMonitor({ isConnectedByPage: true });
});
afterEach(async () => {
  await monitor[Symbol.asyncDispose]();
  await environment[Symbol.asyncDispose]();
});

const connect = (token: string, url = environment.gitea.url) =>
  environment.bus.call(contract.setConnection, { base_url: url, token }, { principal });
const credentials = () => environment.bus.call(contract.readCredentials, {}, { principal });
const addRepository = () =>
  environment.bus.call(repositories.addRepository, {
    full_name: 'acme/orders',
    monitor_issues: true,
    chorus_labels_only: true,
  });

test('a connection takes effect at once, survives a restart, and is stored encrypted', async () => {
  expect(await environment.bus.call(contract.getConnection, {})).toMatchObject({
    source: 'none',
    checks: [],
  });
  await expect(addRepository()).rejects.toMatchObject({ code: 'unavailable' });
  await expect(credentials()).rejects.toMatchObject({ code: 'disabled' });

  const connected = await connect(environment.token);
  expect(connected).toMatchObject({ source: 'page', base_url: environment.gitea.url, user: 'whoosh' });
  expect(connected.checks.map(({ problem }) => problem)).toEqual([null, null, null, null]);
  expect((await addRepository()).full_name).toBe('acme/orders');

  await monitor[Symbol.asyncDispose]();
  monitor = await environment.startMonitor({ isConnectedByPage: true });
  expect(await credentials()).toEqual({ base_url: environment.gitea.url, token: environment.token });
  const { rows } = await environment.sql.query<{ sealed: Buffer }>('select sealed from gitea_connection');
  expect(rows[0]?.sealed.includes(environment.token)).toBe(false);
  expect(rows[0]?.sealed.includes('127.0.0.1')).toBe(false);
});

test('a connection outlives the change of its key', async () => {
  await connect(environment.token);
  const restart = async (...secretKeys: readonly string[]) => {
    await monitor[Symbol.asyncDispose]();
    monitor = await environment.startMonitor({ isConnectedByPage: true, secretKeys });
  };
  const next = `${SECRET_KEY}, the next one`;
  await restart(next, SECRET_KEY);
  expect((await credentials()).token).toBe(environment.token);
  await restart(next);
  expect((await credentials()).token).toBe(environment.token);
  await restart(SECRET_KEY);
  await expect(credentials()).rejects.toMatchObject({ code: 'disabled' });
});

test('a rejected token changes nothing, and a missing right is named', async () => {
  await expect(connect('wrong')).rejects.toMatchObject({ code: 'permission_denied' });
  await expect(credentials()).rejects.toMatchObject({ code: 'disabled' });
  const scopes = ['read:user', 'write:repository'];
  const { checks } = await connect(await environment.gitea.createToken('whoosh', scopes));
  const problems = checks.flatMap(({ problem }) => problem ?? []);
  expect(problems.map((problem) => /scope (\S+)\./.exec(problem)?.[1])).toEqual([
    'write:issue',
    'read:organization',
  ]);
  expect(checks.filter((check) => check.is_token_rejected).length).toBe(problems.length);
});

test('a server that does not respond is one problem', async () => {
  await monitor[Symbol.asyncDispose]();
  monitor = await environment.startMonitor({ gitea: `http://127.0.0.1:${await freePort()}` });
  const { checks } = await environment.bus.call(contract.getConnection, {});
  expect(checks).toEqual([
    { name: 'Use Gitea', problem: expect.stringContaining('did not respond'), is_token_rejected: false },
  ]);
});

test('a proxy that answers 404 for Gitea is one problem, and is not taken for another Gitea server', async () => {
  await connect(environment.token);
  await addRepository();
  const { proxy } = environment;
  proxy.setFaults({ status: 404 });
  await expect(connect(environment.token, proxy.url)).rejects.toThrow('Check that Gitea runs');
  await monitor[Symbol.asyncDispose]();
  monitor = await environment.startMonitor();
  const { checks } = await environment.bus.call(contract.getConnection, {});
  expect(checks).toMatchObject([
    { name: 'Use Gitea', problem: expect.stringContaining('Check that Gitea runs') },
  ]);
});

test('another Gitea server is rejected as long as there are repositories of the first one', async () => {
  await connect(environment.token);
  await addRepository();
  await using other = await openTestGitea();
  const token = await other.createToken('operator');
  await expect(connect(token, other.url)).rejects.toThrow('empty database');
  expect((await credentials()).base_url).toBe(environment.gitea.url);
});

test('the environment has priority, and the page says where to change the connection', async () => {
  await connect(await environment.gitea.createToken('dev'));
  await monitor[Symbol.asyncDispose]();
  monitor = await environment.startMonitor();
  const shown = await environment.bus.call(contract.getConnection, {});
  expect(shown).toMatchObject({ source: 'environment', user: 'whoosh' });
  expect(shown.change_problem).toContain('WHOOSH_GITEA_BASE_URL');
  await expect(connect(environment.token)).rejects.toMatchObject({ code: 'failed_precondition' });
});
