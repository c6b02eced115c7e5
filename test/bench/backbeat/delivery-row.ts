import { fileURLToPath } from 'node:url';
import { startNats } from '@whoosh/testkit';
import { type Figures, noteOf, type OldRow, scaled } from '../row.ts';
import { openBenchBus } from './bench-bus.ts';
import { Counts } from './counts.ts';
import { finishedProgram } from './finished-program.ts';
import { PulseGroup } from './pulse-group.ts';
import { RunningProgram } from './running-program.ts';

const CLUSTER = 'delivery';
const BARE_SUBJECT = 'bench.bare';
const BPM = 120;
const CLAIMS_PER_S = 50_000;
/** The row is invalid when less of the load arrives. */
const CLAIMS_PER_S_MIN = 45_000;
const BESIDE_CLAIMS_S = 80;
const MANY_AGENTS_S = 60;
const AGENTS = 10_000;
const CONNECTIONS = 100;
const PROCESSES = 2;
/** An absolute time would measure what else runs on the machine. */
const TIMES_BARE_MAX = 1.5;

interface Heard {
  readonly delivery: Counts;
  readonly bare: Counts;
  readonly beats: number;
  readonly alone: number;
  /** Processor time of the subscribing process. */
  readonly cpuMs: number;
}

const program = (name: string): string => fileURLToPath(new URL(`${name}.ts`, import.meta.url));

async function listenInOne(
  url: string,
  connections: number,
  agents: number,
  seconds: number,
): Promise<Heard> {
  const numbers = [connections, agents, seconds].map(String);
  const lines = await finishedProgram(process.execPath, [
    program('listening-agents'),
    url,
    CLUSTER,
    ...numbers,
    BARE_SUBJECT,
  ]);
  const said = JSON.parse(lines.find((line) => line.startsWith('{')) ?? '{}') as {
    beats: number;
    alone: number;
    cpuMs: number;
    delivery: [number, number][];
    bare: [number, number][];
  };
  const [delivery, bare] = [new Counts(), new Counts()];
  delivery.addAll(said.delivery);
  bare.addAll(said.bare);
  return { delivery, bare, beats: said.beats, alone: said.alone, cpuMs: said.cpuMs };
}

/** Distributes the agents over processes, like over the machines of a cluster. */
async function listen(
  url: string,
  { processes, connections, agents }: { processes: number; connections: number; agents: number },
  seconds: number,
): Promise<Heard> {
  const parts = await Promise.all(
    Array.from({ length: processes }, () =>
      listenInOne(url, connections / processes, agents / processes, seconds),
    ),
  );
  const [delivered, bare] = [new Counts(), new Counts()];
  for (const part of parts) {
    delivered.addAll(part.delivery.list());
    bare.addAll(part.bare.list());
  }
  const sum = (of: (part: Heard) => number): number => parts.reduce((total, part) => total + of(part), 0);
  return {
    delivery: delivered,
    bare,
    beats: Math.min(...parts.map(({ beats }) => beats)),
    alone: sum(({ alone }) => alone),
    cpuMs: sum(({ cpuMs }) => cpuMs),
  };
}

/** The stream stores the claims, like in the stack, and one subscriber reads them. */
async function besideClaims(url: string): Promise<{ heard: Heard; perSecond: number }> {
  const start = (role: string): Promise<RunningProgram> =>
    RunningProgram.start(process.execPath, [program('claim-load'), role, url, CLUSTER, String(CLAIMS_PER_S)]);
  await using reader = await start('take');
  await using sender = await start('send');
  const heard = await listen(url, { processes: 1, connections: 1, agents: 1 }, scaled(BESIDE_CLAIMS_S));
  const { perSecond } = await reader.end<{ perSecond: number }>();
  await sender.end();
  return { heard, perSecond };
}

function missedAim(name: string, { delivery: delivered, bare }: Heard): string | undefined {
  const [p95, bareP95] = [delivered.quantile(0.95), bare.quantile(0.95)];
  return p95 <= TIMES_BARE_MAX * bareP95 ? undefined : `${name}: p95 ${p95} ms, bare ${bareP95} ms`;
}

function figuresOf(name: string, counts: Counts): Figures {
  const parts = [0.5, 0.95, 0.99, 1].map((share) => counts.quantile(share));
  return { [`${name}_p50/p95/p99/max_ms`]: parts.join('/') };
}

export const delivery: OldRow = {
  name: 'B5',
  what: `a beat of a real pulse at ${BPM} BPM to the agent’s callback (SDK), from the beat’s place on the grid, so with the pulse’s own lateness and up to 1 ms by which its wall clock is rounded: one agent beside 50,000 claims/s that a stream stores and a subscriber parses; ${AGENTS} agents on ${CONNECTIONS} connections of ${PROCESSES} processes`,
  aim: `p95 ≤ ${TIMES_BARE_MAX} × the p95 of the bare subscription: beside the claims, and for ${AGENTS} agents (the objective is 100 ms)`,
  baseline:
    'at the same time through the same server and connections: bare publish to bare subscription (one per connection)',
  async measure() {
    await using nats = await startNats({ jetstream: true });
    await using bus = await openBenchBus(nats.url);
    await bus.ensureStreams(['BACKBEAT_BEATS', 'BACKBEAT_CLAIMS']);
    await using _pulse = await PulseGroup.start({ size: 1, cluster: CLUSTER, nats: nats.url, bpm: BPM });
    await using _ = await RunningProgram.start(process.execPath, [
      program('bare-publisher'),
      nats.url,
      BARE_SUBJECT,
    ]);
    const many = await listen(
      nats.url,
      { processes: PROCESSES, connections: CONNECTIONS, agents: AGENTS },
      scaled(MANY_AGENTS_S),
    );
    const { heard: one, perSecond } = await besideClaims(nats.url);
    const notes = [
      perSecond >= CLAIMS_PER_S_MIN ? undefined : `only ${perSecond} claims/s arrived`,
      missedAim('beside claims', one),
      missedAim('many agents', many),
    ];
    return {
      figures: {
        beside_claims_beats: one.beats,
        ...figuresOf('beside_claims', one.delivery),
        claims_per_s: perSecond,
        agents_beats: many.beats,
        agents_n: many.delivery.total,
        ...figuresOf('agents', many.delivery),
        agents_cpu_ms_per_beat: Math.round(many.cpuMs / many.beats),
        beats_alone: one.alone + many.alone,
      },
      baseline: { ...figuresOf('beside_claims', one.bare), ...figuresOf('connections', many.bare) },
      met: notes.every((note) => note === undefined),
      ...noteOf(...notes),
    };
  },
};
