import { type Database } from '@whoosh/db';
import { DummyDriver, Kysely, PostgresAdapter, PostgresIntrospector, PostgresQueryCompiler } from 'kysely';
import { expect, test } from 'vitest';
import { healthReporter, type HealthOptions } from './health.ts';

/** Without a server: the test is about the other dependencies. */
const db = new Kysely<Database>({
  dialect: {
    createAdapter: () => new PostgresAdapter(),
    createDriver: () => new DummyDriver(),
    createIntrospector: (any) => new PostgresIntrospector(any),
    createQueryCompiler: () => new PostgresQueryCompiler(),
  },
});
const profiles = [
  { id: 'builtin', command: ['{node}'] },
  { id: 'mine', command: ['no-such-program'] },
];

const running = (kind: 'process' | 'swarm') => ({
  runtime: { kind, unavailable: async () => Promise.resolve(undefined) },
  reason: '',
  isChosen: true,
});

const dependenciesWith = async (runtime: object) => {
  const options = {
    bus: { isConnected: () => true },
    db,
    relay: { lagSeconds: () => 0 },
    runtime,
    profiles: () => profiles,
  };
  return (await healthReporter(options as unknown as HealthOptions)()).dependencies;
};

test('names a coding agent whose program this machine does not have', async () => {
  const dependencies = await dependenciesWith(running('process'));
  expect(dependencies).toMatchObject({
    runtime: 'process',
    'agent mine': expect.stringContaining('no-such-program'),
  });
  expect(dependencies).not.toHaveProperty('agent builtin');
});

test('expects the programs in the image of the agents when they run in a swarm', async () => {
  expect(await dependenciesWith(running('swarm'))).not.toHaveProperty('agent mine');
});

test.each([
  ['was chosen', true, 'none'],
  ['is missing', false, 'none: no secret'],
])('reports the runtime when none %s', async (_name, isChosen, runtime) => {
  expect(await dependenciesWith({ runtime: undefined, reason: 'no secret', isChosen })).toMatchObject({
    runtime,
  });
});
