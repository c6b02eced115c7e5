import { fork } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { connectBus } from '@whoosh/bus';
import { Secret } from '@whoosh/lifecycle/config';
import { tasks } from '@whoosh/contracts';
import { cloudEventOf, taskView } from '@whoosh/contracts/testing';
import { migrate } from '@whoosh/db';
import { generatedPassword, startEmbeddedPostgres, startNatsServer } from '@whoosh/servers';
import { openLog, Registry } from '@whoosh/lifecycle/telemetry';
import { INHERITED_VARIABLES } from '@whoosh/testkit';
import pg from 'pg';
import { IS_SHORT, type Row, scaled, withCommas } from '../row.ts';

const WORKER = fileURLToPath(new URL('./inbox-worker.ts', import.meta.url));
const EVENTS_PER_ENTITY = 10;
const ENTITIES = scaled(500, 20);
const FAILS_MS = IS_SHORT ? 2_000 : 15_000;
const RUN_MS_MAX = 120_000;
const PUBLISHED_AT_ONCE = 500;
const RATIO_MIN = 1.6;
/** Other programs on the machine only slow a run down, so the fastest one counts. */
const ROUNDS = IS_SHORT ? 1 : 2;
/** The others may lose this share of their speed to the failing entity and to the noise of the machine. */
const SPEED_WITH_FAILURE_MIN = 0.9;

interface Run {
  readonly eventsPerSecond: number;
  /** The longest time in which no entity was handled. */
  readonly longestPauseMs: number;
}

/** All events are in the stream before the replicas start; the time counts from the first handled event to the last. */
async function run(replicas: number, hasFailure: boolean): Promise<Run> {
  await using resources = new AsyncDisposableStack();
  const directory = await mkdtemp(join(tmpdir(), 'whoosh-bench-'));
  resources.defer(() => rm(directory, { recursive: true, force: true }));
  const nats = await startNatsServer({ directory: join(directory, 'nats') });
  resources.defer(async () => void (await nats.process.stop()));
  const postgres = resources.use(
    await startEmbeddedPostgres({
      dataDir: join(directory, 'postgres'),
      user: 'bench',
      password: generatedPassword(),
    }),
  );
  const log = openLog({ service: 'bench', level: 'error', pretty: false });
  await migrate({ url: new Secret(postgres.url), direction: 'up', log });
  const entities = Array.from({ length: ENTITIES }, () => randomUUID());
  await publishAll(nats.url, entities);

  const [failing = ''] = entities;
  const failsUntil = Date.now() + FAILS_MS;
  const env = {
    ...INHERITED_VARIABLES,
    DATABASE_URL: postgres.url,
    NATS_URL: nats.url,
    ...(hasFailure && { FAILING_ENTITY: failing, FAILS_UNTIL: String(failsUntil) }),
  };
  for (let replica = 0; replica < replicas; replica += 1) {
    const worker = fork(WORKER, { env, execArgv: [] });
    const exited = once(worker, 'exit');
    resources.defer(async () => {
      worker.kill('SIGKILL');
      await exited;
    });
    await Promise.race([once(worker, 'message'), exited]);
    if (worker.exitCode !== null) throw new Error('a replica ended at its start');
  }
  const database = new pg.Pool({ connectionString: postgres.url, max: 1 });
  // PostgreSQL stops while the pool closes.
  database.on('error', () => undefined);
  resources.defer(() => database.end());
  return await measure(database, {
    failing: hasFailure ? failing : '',
    expected: entities.length * EVENTS_PER_ENTITY,
  });
}

async function publishAll(servers: string, entities: readonly string[]): Promise<void> {
  const log = openLog({ service: 'bench', level: 'error', pretty: false });
  await using bus = await connectBus({
    servers,
    service: 'bench',
    profile: 'agent',
    log,
    registry: new Registry(),
  });
  await bus.ensureStreams(['WHOOSH_EVENTS', 'WHOOSH_DEAD']);
  for (let revision = 1; revision <= EVENTS_PER_ENTITY; revision += 1) {
    for (let at = 0; at < entities.length; at += PUBLISHED_AT_ONCE) {
      await Promise.all(entities.slice(at, at + PUBLISHED_AT_ONCE).map((id) => publish(bus, id, revision)));
    }
  }
}

async function publish(
  bus: Awaited<ReturnType<typeof connectBus>>,
  id: string,
  revision: number,
): Promise<void> {
  const data = { ...taskView({ id }), change: { from: 'open', to: 'open', reason: 'bench', by: 'bench' } };
  const event = cloudEventOf(tasks.taskChanged, { id: randomUUID(), subject: id, revision, data });
  await bus.publishToStream(tasks.taskChanged.subject.at({ id }), event, { id: event.id });
}

/** Reads the times from the inbox. The events of the failing entity do not count. */
async function measure(
  database: pg.Pool,
  { failing, expected }: { failing: string; expected: number },
): Promise<Run> {
  const others = failing === '' ? expected : expected - EVENTS_PER_ENTITY;
  for (const endMs = performance.now() + RUN_MS_MAX; ;) {
    const { rows } = await database.query<{ count: number }>(
      'select count(*)::int as count from composer_inbox where done_at is not null and entity <> $1',
      [failing],
    );
    if ((rows[0]?.count ?? 0) >= others) break;
    if (performance.now() > endMs) throw new Error(`only ${rows[0]?.count} of ${others} events were handled`);
    await wait(250);
  }
  const { rows } = await database.query<{ seconds: number; pause: number }>(
    `select extract(epoch from max(done_at) - min(done_at))::float8 as seconds, max(pause)::float8 as pause from (
       select done_at, extract(epoch from done_at - lag(done_at) over (order by done_at)) as pause
       from composer_inbox where done_at is not null and entity <> $1
     ) as done`,
    [failing],
  );
  const { seconds = Number.NaN, pause = Number.NaN } = rows[0] ?? {};
  return { eventsPerSecond: Math.round(others / seconds), longestPauseMs: Math.round(pause * 1_000) };
}

function fastest(runs: readonly Run[]): Run {
  return (
    runs.toSorted((a, b) => b.eventsPerSecond - a.eventsPerSecond)[0] ?? {
      eventsPerSecond: 0,
      longestPauseMs: 0,
    }
  );
}

export const inboxThroughput: Row = {
  name: 'M5',
  subject: 'intake',
  method: `${withCommas(ENTITIES * EVENTS_PER_ENTITY)} events of ${ENTITIES} entities wait in the stream. Each replica has 8 handlers that wait 20 ms. One entity fails for ${FAILS_MS / 1_000} s. The faster of ${ROUNDS} rounds counts.`,
  async measure() {
    const undisturbed: Run[] = [];
    const withFailure: Run[] = [];
    const twoReplicas: Run[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      undisturbed.push(await run(1, false));
      withFailure.push(await run(1, true));
      twoReplicas.push(await run(2, true));
    }
    const [alone, one, two] = [fastest(undisturbed), fastest(withFailure), fastest(twoReplicas)];
    const ratio = Math.round((two.eventsPerSecond / one.eventsPerSecond) * 100) / 100;
    return {
      lines: [
        {
          what: 'events handled while one entity fails',
          figure: one.eventsPerSecond,
          unit: 'per s',
          baseline: { what: 'no failure', figure: alone.eventsPerSecond },
          aim: { ratioMin: SPEED_WITH_FAILURE_MIN },
        },
        {
          what: 'events handled by two replicas',
          figure: two.eventsPerSecond,
          unit: 'per s',
          baseline: { what: 'one replica', figure: one.eventsPerSecond },
          aim: { ratioMin: RATIO_MIN },
        },
      ],
      figures: {
        one_replica_per_s: one.eventsPerSecond,
        two_replicas_per_s: two.eventsPerSecond,
        ratio,
        longest_pause_ms: Math.max(one.longestPauseMs, two.longestPauseMs),
      },
      baseline: { per_s: alone.eventsPerSecond, longest_pause_ms: alone.longestPauseMs },
    };
  },
};
