import { fileURLToPath } from 'node:url';
import { startNats } from '@whoosh/testkit';
import { type Figures, IS_SHORT, type Line, type Row, scaled, withCommas } from '../row.ts';
import { openBenchBus } from './bench-bus.ts';
import { Counts } from './counts.ts';
import { finishedProgram } from './finished-program.ts';
import { PulseGroup } from './pulse-group.ts';
import { RunningProgram } from './running-program.ts';

const CLUSTER = 'delivery';
const BARE_SUBJECT = 'bench.bare';
const BPM = 120;
const CLAIMS_PER_S = IS_SHORT ? 2_000 : 50_000;
/** The load was lower than stated when less of it arrives. */
const CLAIMS_PER_S_MIN = 0.9 * CLAIMS_PER_S;
const BESIDE_CLAIMS_S = scaled(50, 2);
const MANY_AGENTS_S = scaled(30, 2);
const AGENTS = IS_SHORT ? 10 : 10_000;
const CONNECTIONS = IS_SHORT ? 2 : 100;
const PROCESSES = IS_SHORT ? 1 : 2;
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
  const heard = await listen(url, { processes: 1, connections: 1, agents: 1 }, BESIDE_CLAIMS_S);
  const { perSecond } = await reader.end<{ perSecond: number }>();
  await sender.end();
  return { heard, perSecond };
}

function lineOf(what: string, { delivery: delivered, bare }: Heard): Line {
  return {
    what,
    figure: delivered.quantile(0.95),
    unit: 'ms',
    baseline: { what: 'bare message', figure: bare.quantile(0.95) },
    aim: { ratioMax: TIMES_BARE_MAX },
  };
}

function figuresOf(name: string, counts: Counts): Figures {
  const parts = [0.5, 0.95, 0.99, 1].map((share) => counts.quantile(share));
  return { [`${name}_p50/p95/p99/max_ms`]: parts.join('/') };
}

export const delivery: Row = {
  name: 'B5',
  hasLevel: true,
  subject: 'beat',
  method: `The time counts from the beat's place on the grid to the SDK's callback, at ${BPM} BPM. The many agents share ${CONNECTIONS} connections in ${PROCESSES} processes. The baseline is a bare message on the same connections, at the same time.`,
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
      MANY_AGENTS_S,
    );
    const { heard: one, perSecond } = await besideClaims(nats.url);
    return {
      lines: [
        lineOf(`beat → ${withCommas(AGENTS)} agents, p95`, many),
        lineOf('beat → one agent beside StatusClaims, p95', one),
        { what: 'StatusClaims meanwhile', figure: perSecond, unit: 'per s', aim: { min: CLAIMS_PER_S_MIN } },
        {
          what: 'delivery of a beat, p95, the worse of both loads',
          figure: Math.max(many.delivery.quantile(0.95), one.delivery.quantile(0.95)),
          unit: 'ms',
          aim: { max: 100 },
          isLevel: true,
        },
      ],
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
    };
  },
};
