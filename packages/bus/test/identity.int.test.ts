import { headers } from '@nats-io/transport-node';
import { ById, call, HEADERS, type Principal } from '@whoosh/contracts';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { quietLog, startNats, type TestNats } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import * as z from 'zod';
import { type Bus, connectBus } from '../src/index.ts';

const ADMIN: Principal = { kind: 'user', id: 'alice', role: 'admin' };
const SECRET = 'shared by all services of an installation';
const REQUEST = { id: '01890a5d-ac96-774b-bcce-b302099a8057' };

const callOf = (verb: string) =>
  call('monitor', `thing.${verb}`, {
    request: ById,
    reply: z.object({}),
    errors: [],
    description: 'For this test',
  });
const removeThing = callOf('remove');
const getThing = callOf('get');
const closeThing = callOf('close');

let nats: TestNats;
const buses: Bus[] = [];

async function open(service: string, ...secrets: readonly string[]): Promise<Bus> {
  const bus = await connectBus({
    servers: nats.url,
    service,
    callSecrets: secrets.map((secret) => ({ reveal: () => secret })),
    profile: 'agent',
    log: quietLog(),
    registry: new Registry(),
  });
  buses.push(bus);
  return bus;
}

beforeAll(async () => {
  nats = await startNats();
  const monitor = await open('monitor', SECRET);
  monitor.serve(removeThing, () => Promise.resolve({}));
  monitor.serve(getThing, () => Promise.resolve({}));
  await monitor.flush();
});
afterAll(async () => {
  for (const bus of buses) await bus[Symbol.asyncDispose]();
  await nats[Symbol.asyncDispose]();
});

const outcome = (call: Promise<unknown>) =>
  call.then(
    () => 'ok',
    (cause: { code: string }) => cause.code,
  );

test('a call that changes something needs an identity, a reading one does not', async () => {
  const gateway = await open('gateway', SECRET);
  expect(await outcome(gateway.call(removeThing, REQUEST))).toBe('unauthenticated');
  expect(await outcome(gateway.call(removeThing, REQUEST, { principal: ADMIN }))).toBe('ok');
  expect(await outcome(gateway.call(getThing, REQUEST))).toBe('ok');
});

test.each([
  ['without a secret', []],
  ['with another secret', ['not the secret of this installation']],
])('an identity that was signed %s is rejected', async (_name, secrets) => {
  const other = await open('other', ...secrets);
  expect(await outcome(other.call(removeThing, REQUEST, { principal: ADMIN }))).toBe('unauthenticated');
});

test('while the secret changes, services with the old and the new one accept each other', async () => {
  const [before, after] = [SECRET, 'the next secret of this installation'];
  const council = await open('council', before, after);
  council.serve(closeThing, () => Promise.resolve({}));
  await council.flush();
  for (const order of [
    [before, after],
    [after, before],
  ]) {
    const gateway = await open('gateway', ...order);
    expect(await outcome(gateway.call(closeThing, REQUEST, { principal: ADMIN }))).toBe('ok');
  }
});

test('a recorded signature does not fit another request', async () => {
  const gateway = await open('gateway', SECRET);
  const recorded = headers();
  const subject = removeThing.subject.pattern;
  const listener = gateway.connection.subscribe(subject, {
    callback: (_failure, message) => {
      for (const name of [HEADERS.principal, HEADERS.principalSignature])
        recorded.set(name, message.headers?.get(name) ?? '');
    },
  });
  await gateway.call(removeThing, REQUEST, { principal: ADMIN });
  listener.unsubscribe();
  const repeat = async (body: object) =>
    (
      await gateway.connection.request(subject, JSON.stringify(body), { headers: recorded, timeout: 5_000 })
    ).json();
  expect(await repeat(REQUEST)).toEqual({ ok: {} });
  expect(await repeat({ id: '01890a5d-ac96-774b-bcce-b302099a8058' })).toMatchObject({
    error: { code: 'unauthenticated' },
  });
});
