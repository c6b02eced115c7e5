import { setTimeout as wait } from 'node:timers/promises';
import { type BeatListener, listenToBeats } from '@whoosh/backbeat-sdk';
import { type backbeat, STREAMS } from '@whoosh/contracts';
import { Random } from '@whoosh/stdx';
import { freePort, type TestNats, until } from '@whoosh/testkit';
import { fileURLToPath } from 'node:url';
import { faultsOf, type Figures, type Line, percentile, type Row, scaled } from '../row.ts';
import { openBenchBus } from './bench-bus.ts';
import { BrokerTrio } from './broker-trio.ts';
import { storedClaims } from './claim-ledger.ts';
import { endFleet } from './fleet-stage.ts';
import { PLAIN_AGENT, PlainListener } from './plain-listener.ts';
import { ServiceProcess } from './service-process.ts';

const CLUSTER = 'bench';
const BPM = 120;
const BEAT_MS = 60_000 / BPM;
const TRIALS_EACH = scaled(9);
const AGENTS = scaled(300, 5);
const GAP_MAX_MS = BEAT_MS + 50;
/** Beats that must arrive while the server is down. */
const BEATS_DOWN_MIN = 3;
const TIMEOUT_MS = 60_000;
const SEED = 6;
const CALM = fileURLToPath(new URL('../../../services/agent-sim/workloads/calm.yaml', import.meta.url));
const STREAM_NAMES = [STREAMS.BACKBEAT_CLAIMS.name, STREAMS.BACKBEAT_BEATS.name];

interface Arrival {
  readonly index: number;
  readonly atMs: number;
}

interface Trial {
  readonly signal: 'SIGKILL' | 'SIGSTOP';
  readonly fromMs: number;
  readonly downMs: number;
  untilMs: number;
}

/** The first copy of every frame, as the SDK counts it. */
function arrivalsOf(listener: BeatListener): readonly Arrival[] {
  const arrivals: Arrival[] = [];
  listener.link.add({
    beat: () => undefined,
    frame: ({ index }, atMs) => arrivals.push({ index, atMs }),
  });
  return arrivals;
}

async function startPulses(nats: string): Promise<readonly ServiceProcess[] & AsyncDisposable> {
  const ports = await Promise.all([1, 2, 3].map(() => freePort()));
  const peers = ports.map((port, at) => `n${at + 1}@127.0.0.1:${port}`).join(',');
  const pulses = await Promise.all(
    ports.map((port, at) =>
      ServiceProcess.start({
        service: 'pulse',
        flags: {
          cluster: CLUSTER,
          nats,
          bpm: String(BPM),
          node: `n${at + 1}`,
          'raft-bind': `127.0.0.1:${port}`,
          'raft-peers': peers,
        },
      }),
    ),
  );
  return Object.assign(pulses, {
    async [Symbol.asyncDispose]() {
      await Promise.all(pulses.map((pulse) => pulse[Symbol.asyncDispose]()));
    },
  });
}

async function twoConnectionsEach(pulses: readonly ServiceProcess[]): Promise<void> {
  await until(
    async () => {
      const all = await Promise.all(pulses.map((pulse) => pulse.status<backbeat.PulseStatus>()));
      return all.every(({ nats }) => nats.filter(({ connected }) => connected).length === 2);
    },
    { timeoutMs: TIMEOUT_MS, everyMs: 50, describe: 'two connections of every pulse' },
  );
}

/** Outages that follow each other at once can together outlast the 15 s for which the SDK repeats a claim. */
async function caughtUp(fleet: ServiceProcess): Promise<void> {
  const hasNoBacklog = async () =>
    ((await fleet.metrics()).get('agent_sim_claims_waiting') ?? Number.NaN) < AGENTS / 2;
  await until(hasNoBacklog, { timeoutMs: TIMEOUT_MS, everyMs: 50, describe: 'the waiting claims' });
}

interface Stage {
  readonly trio: BrokerTrio;
  readonly pulses: readonly ServiceProcess[];
  readonly arrivals: readonly Arrival[];
  readonly random: Random;
}

/** Stops one server until the remaining ones store claims again and some beats have arrived. Then starts it. */
async function lose(stage: Stage, victim: TestNats, signal: Trial['signal']): Promise<Trial> {
  const { trio, pulses, arrivals, random } = stage;
  // At a random moment of the beat.
  await wait(random.next() * BEAT_MS);
  const heard = arrivals.length;
  const fromMs = performance.now();
  await victim.kill(signal);
  await until(() => trio.isServed(STREAMS.BACKBEAT_CLAIMS.name, victim), {
    timeoutMs: TIMEOUT_MS,
    everyMs: 50,
    describe: 'a leader of the claims among the servers that are left',
  });
  await until(() => arrivals.length >= heard + BEATS_DOWN_MIN, { timeoutMs: TIMEOUT_MS, describe: 'beats' });
  const downMs = performance.now() - fromMs;
  if (signal === 'SIGSTOP') await victim.kill('SIGCONT');
  else await victim.restart();
  await trio.whole(STREAM_NAMES);
  await twoConnectionsEach(pulses);
  return { signal, fromMs, downMs, untilMs: performance.now() };
}

function lostBetween(indices: ReadonlySet<number>, first: number, last: number): number {
  let lost = 0;
  for (let index = first; index <= last; index += 1) if (!indices.has(index)) lost += 1;
  return lost;
}

/** The longest time without a beat in any trial. */
function longestGapMs(arrivals: readonly Arrival[], trials: readonly Trial[]): number {
  const gaps = arrivals
    .slice(1)
    .map(({ atMs }, at) => ({ atMs, gapMs: atMs - (arrivals[at]?.atMs ?? atMs) }));
  const within = gaps.filter(({ atMs }) =>
    trials.some((trial) => atMs > trial.fromMs && atMs <= trial.untilMs),
  );
  return percentile(
    within.map(({ gapMs }) => gapMs),
    1,
  );
}

function figuresOf(name: string, arrivals: readonly Arrival[], trials: readonly Trial[]): Figures {
  return {
    [`${name}_n`]: trials.length,
    [`${name}_gap_max_ms`]: longestGapMs(arrivals, trials),
    [`${name}_down_p50_s`]: percentile(
      trials.map(({ downMs }) => downMs / 1_000),
      0.5,
    ),
  };
}

function linesOf(
  lostBeats: number,
  gapMs: number,
  plain: { beats_lost: number; gap_max_ms: number },
): Line[] {
  const what = 'plain client';
  return [
    {
      what: 'beats lost when a NATS server fails',
      figure: lostBeats,
      baseline: { what, figure: plain.beats_lost },
      aim: { max: 0 },
    },
    {
      what: 'longest time without a beat meanwhile',
      figure: gapMs,
      unit: 'ms',
      baseline: { what, figure: plain.gap_max_ms },
      aim: { max: GAP_MAX_MS },
    },
  ];
}

export const brokerLoss: Row = {
  name: 'B6',
  subject: 'beat',
  method: `One of three NATS servers is killed ${TRIALS_EACH} times and frozen as often, at ${BPM} BPM. ${AGENTS} agents claim on every beat, and no StatusClaim may be lost. A beat that arrives late is not lost. The baseline is one connection with default options.`,
  async measure() {
    await using trio = await BrokerTrio.start();
    const nats = trio.urls.join(',');
    await using bus = await openBenchBus(trio.urls);
    await bus.ensureStreams(['BACKBEAT_BEATS', 'BACKBEAT_CLAIMS']);
    await using pulses = await startPulses(nats);
    await Promise.all(pulses.map((pulse) => pulse.ready()));
    await using listener = await listenToBeats({ clusterId: CLUSTER, natsUrl: nats });
    const arrivals = arrivalsOf(listener);
    await using plain = await PlainListener.open(trio.urls, CLUSTER);
    await using fleet = await ServiceProcess.start({
      service: 'agent-sim',
      flags: { cluster: CLUSTER, nats, agents: String(AGENTS), score: CALM, seed: String(SEED) },
    });
    await fleet.ready();
    await trio.whole(STREAM_NAMES);
    await twoConnectionsEach(pulses);
    await until(() => arrivals.length > 4, { timeoutMs: TIMEOUT_MS, describe: 'the first beats' });

    const trials: Trial[] = [];
    const stage: Stage = { trio, pulses, arrivals, random: new Random(SEED) };
    const first = arrivals.at(-1)?.index ?? 0;
    for (let round = 0; round < TRIALS_EACH; round += 1) {
      for (const signal of ['SIGKILL', 'SIGSTOP'] as const) {
        const victim = trio.servers[trials.length % 3] as TestNats;
        trials.push(await lose(stage, victim, signal));
        await caughtUp(fleet);
      }
    }
    const last = arrivals.at(-1)?.index ?? 0;
    const end = await endFleet(fleet);
    const stored = await storedClaims(bus, CLUSTER);
    const ofFleet = [...stored].filter(([agent]) => agent !== PLAIN_AGENT);
    const storedOfFleet = ofFleet.reduce((sum, [, count]) => sum + count, 0);
    const lostBeats = lostBetween(new Set(arrivals.map(({ index }) => index)), first, last);
    const lostClaims = end.sent - storedOfFleet;
    const hedged = await Promise.all(
      pulses.map(async (pulse) => (await pulse.metrics()).get('backbeat_beats_hedged_total') ?? 0),
    );
    const gapMs = longestGapMs(arrivals, trials);
    const plainArrivals = plain.arrivedAtMs.map((atMs, at) => ({ index: at, atMs }));
    const baseline = {
      beats_lost: lostBetween(plain.heard, first, last),
      gap_max_ms: longestGapMs(plainArrivals, trials),
      claims_sent: plain.claimsSent,
      claims_lost: plain.claimsSent - (stored.get(PLAIN_AGENT) ?? 0),
    };
    return {
      lines: linesOf(lostBeats, gapMs, baseline),
      figures: {
        beats: last - first + 1,
        beats_lost: lostBeats,
        gap_max_ms: gapMs,
        ...figuresOf(
          'killed',
          arrivals,
          trials.filter(({ signal }) => signal === 'SIGKILL'),
        ),
        ...figuresOf(
          'frozen',
          arrivals,
          trials.filter(({ signal }) => signal === 'SIGSTOP'),
        ),
        beats_said_again: hedged.reduce((sum, count) => sum + count),
        claims_sent: end.sent,
        claims_stored: storedOfFleet,
        claims_lost: lostClaims,
        claims_given_up: end.lost,
      },
      baseline,
      faults: faultsOf({
        'lost StatusClaims': Math.max(0, lostClaims),
        'doubled StatusClaims': Math.max(0, -lostClaims),
      }),
    };
  },
};
