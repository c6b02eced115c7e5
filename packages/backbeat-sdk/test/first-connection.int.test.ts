import { usernamePasswordAuthenticator } from '@nats-io/nats-core';
import { startNats, until } from '@whoosh/testkit';
import { expect, test, vi } from 'vitest';
import { connect, type LinkLog } from '../src/index.ts';

const PATIENT = { timeoutMs: 60_000 };
const PASSWORD = 'hunter2';

/** Collects what a waiting process reports to its log and its health check. */
function observer() {
  const lines: { message: string; fields: object }[] = [];
  const note = (fields: object, message: string): void => void lines.push({ message, fields });
  const log: LinkLog = { info: note, warn: note };
  const checks = new Map<string, () => true | string>();
  return {
    log,
    lines,
    readiness: { check: (name: string, check: () => true | string) => void checks.set(name, check) },
    verdict: () => checks.get('nats')?.(),
    has: (message: string) => lines.some((line) => line.message === message),
  };
}

test('names an unavailable NATS server in the log and in all health checks', async () => {
  await using nats = await startNats({
    config: `authorization { users: [{ user: me, password: ${PASSWORD} }] }`,
  });
  await nats.kill('SIGTERM');
  const [first, second] = [observer(), observer()];
  const where = {
    clusterId: 'c',
    natsUrl: `${nats.url},nats://x:${PASSWORD}@127.0.0.1:1`,
    natsOptions: { user: 'me', pass: PASSWORD, reconnectDelayHandler: () => 50 },
  };
  const settings = [first, second].map(({ log, readiness }) => ({ ...where, log, readiness }));
  const opening = settings.map((each, i) => connect({ ...each, agentId: `a:${i}` }));
  for (const { verdict } of [first, second]) {
    expect(verdict()).toContain(nats.url);
    await until(() => String(verdict()).includes(': connection refused'), PATIENT);
    expect(verdict()).toBe(`${nats.url}: connection refused; nats://127.0.0.1:1: connection refused`);
  }
  await until(() => first.has('waiting for NATS'), PATIENT);
  expect(first.lines[0]?.fields).toEqual({ reasons: first.verdict() });

  await nats.restart();
  const agents = await Promise.all(opening);
  await using closing = new AsyncDisposableStack();
  for (const agent of agents) closing.use(agent);
  expect(first.has('connected to NATS')).toBe(true);
  expect([first.verdict(), second.verdict()]).toEqual([true, true]);
  expect(agents[0]?.health()).toMatchObject({ connected: true, mode: 'silent' });

  await nats.kill('SIGTERM');
  await until(() => first.verdict() === 'connection lost, reconnecting', PATIENT);
  expect(second.verdict()).toBe('connection lost, reconnecting');
  expect(agents[0]?.health().connected).toBe(false);
  expect(JSON.stringify([first.lines, second.lines])).not.toContain(PASSWORD);
});

test('reports a wrong password, and rejects at once if the caller does not want to wait', async () => {
  await using nats = await startNats({
    config: 'authorization { users: [{ user: me, password: right }] }',
  });
  const { log, readiness, verdict } = observer();
  const where = { clusterId: 'c', agentId: 'a', natsUrl: nats.url, log, readiness };
  const hasty = { user: 'me', pass: PASSWORD, waitOnFirstConnect: false };
  await expect(connect({ ...where, natsOptions: hasty })).rejects.toThrow(/authorization violation/i);

  let pass = PASSWORD;
  const authenticator = usernamePasswordAuthenticator('me', () => pass);
  const opening = connect({ ...where, natsOptions: { authenticator, reconnectDelayHandler: () => 50 } });
  await until(
    () =>
      verdict() ===
      `${nats.url}: authorization violation (check NATS_USER and NATS_PASSWORD, or NATS_CREDENTIALS_FILE)`,
    PATIENT,
  );
  pass = 'right';
  await using agent = await opening;
  expect([verdict(), agent.health().connected]).toEqual([true, true]);
});

test.each([
  [{}, 'the server needs a login: pass user and pass in natsOptions'],
  [
    { user: 'me', pass: PASSWORD },
    'the server refuses the login of the user "me": check its name and password',
  ],
  [{ token: PASSWORD }, 'the server refuses the login with this token'],
])('a program without a log gets an error for the refused login %j', async (natsOptions, advice) => {
  await using nats = await startNats({ config: 'authorization { users: [{ user: me, password: right }] }' });
  await expect(
    connect({ clusterId: 'c', agentId: 'a', natsUrl: nats.url, natsOptions }),
  ).rejects.toMatchObject({
    name: 'AuthorizationError',
    message: `${nats.url}: authorization violation (${advice})`,
  });
});

test('a program without a log gets warnings while NATS is unavailable and while no beat comes', async () => {
  await using nats = await startNats();
  await nats.kill('SIGTERM');
  using warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const hasWarned = (text: string) => warn.mock.calls.some(([warning]) => String(warning).includes(text));
  const opening = connect({ clusterId: 'misspelled', agentId: 'a', natsUrl: nats.url });
  await until(() => hasWarned(`${nats.url}: connection refused`), PATIENT);
  await nats.restart();
  await using _agent = await opening;
  await until(
    () => hasWarned('no beat yet: check clusterId, and that a pulse runs {"clusterId":"misspelled"}'),
    PATIENT,
  );
});

test.each([
  ['nats://', /url/i],
  ['nats://h:99999999', /url/i],
  [' , ', /names no server/],
])('rejects the invalid address "%s" at once', async (natsUrl, says) => {
  await expect(connect({ clusterId: 'c', agentId: 'a', natsUrl })).rejects.toThrow(says);
});
