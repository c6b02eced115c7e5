import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '@nats-io/transport-node';
import { type BeatListener, listenToBeats, type MonotonicClock } from '@whoosh/backbeat-sdk';
import { startNats, until } from '@whoosh/testkit';
import { type Figures, IS_SHORT, type Row, scaled } from '../row.ts';
import { PulseGroup } from './pulse-group.ts';

const CLUSTER = 'alone';
/** The estimate uses the last 1,200 beats, which take 73 s. */
const BPM = 987.6;
const LOCK_S = scaled(80, 2);
const ALONE_S = scaled(60, 2);
const AIM_PPM = 10;
const CHAIN_MS = 500;
/** The clock error of the subscribers. All processes of one machine share a clock, so the test adds an error. */
const OSCILLATORS_PPM = [0, 150, -80];

interface Listening {
  readonly ppm: number;
  readonly listener: BeatListener;
  /** Beats that the SDK produced without a pulse: index and time. */
  readonly alone: (readonly [number, number])[];
}

function oscillator(ppm: number): MonotonicClock {
  const rate = 1 + ppm * 1e-6;
  return {
    nowMs: () => performance.now() * rate,
    at(timeMs, callback) {
      const timer = setTimeout(callback, Math.max(0, Math.ceil(timeMs / rate - performance.now())));
      return () => clearTimeout(timer);
    },
  };
}

async function listen(url: string, ppm: number, stack: AsyncDisposableStack): Promise<Listening> {
  const connection = await connect({ servers: url });
  stack.defer(() => connection.close());
  const listener = stack.use(await listenToBeats({ clusterId: CLUSTER, connection, clock: oscillator(ppm) }));
  const alone: [number, number][] = [];
  listener.onBeat(({ index, degraded }) => {
    if (degraded) alone.push([index, performance.now()]);
  });
  return { ppm, listener, alone };
}

/** A wake-up can only be late. So the least late of this many beats shows the true position. */
const GROUP_SIZE = IS_SHORT ? 2 : 20;

function leastLate(all: readonly (readonly [number, number])[]): (readonly [number, number])[] {
  const periodMs = 60_000 / BPM;
  const lateness = ([index, ms]: readonly [number, number]): number => ms - index * periodMs;
  return Array.from({ length: Math.floor(all.length / GROUP_SIZE) }, (_, group) =>
    all
      .slice(group * GROUP_SIZE, (group + 1) * GROUP_SIZE)
      .reduce((best, beat) => (lateness(beat) < lateness(best) ? beat : best)),
  );
}

/** The rate error of the beats: the slope of a least-squares line through their times. */
function rateErrorPpm(all: readonly (readonly [number, number])[]): number {
  const beats = leastLate(all);
  const mean = (at: 0 | 1): number => beats.reduce((sum, beat) => sum + beat[at], 0) / beats.length;
  const [meanIndex, meanMs] = [mean(0), mean(1)];
  let sumXX = 0;
  let sumXY = 0;
  for (const [index, ms] of beats) {
    sumXX += (index - meanIndex) ** 2;
    sumXY += (index - meanIndex) * (ms - meanMs);
  }
  return (sumXY / sumXX / (60_000 / BPM) - 1) * 1e6;
}

/** The rate error of a chain of timers, each set when the previous one fires. */
async function chainedPpm(seconds: number): Promise<number> {
  const startMs = performance.now();
  const beats = Math.max(1, Math.round((seconds * 1_000) / CHAIN_MS));
  for (let beat = 0; beat < beats; beat += 1) await delay(CHAIN_MS);
  return ((performance.now() - startMs) / (beats * CHAIN_MS) - 1) * 1e6;
}

const rounded = (ppm: number): number => Math.round(ppm * 100) / 100;

export const alone: Row = {
  name: 'B10',
  hasLevel: true,
  subject: 'beat',
  method: `Three SDKs follow a pulse at ${BPM} BPM for ${LOCK_S} s, and then beat alone for ${ALONE_S} s. Their clocks are made wrong by ${OSCILLATORS_PPM.join(', ')} ppm. The worst one counts.`,
  async measure() {
    await using stack = new AsyncDisposableStack();
    const nats = stack.use(await startNats({ jetstream: true }));
    const pulse = stack.use(await PulseGroup.start({ size: 1, cluster: CLUSTER, nats: nats.url, bpm: BPM }));
    const all: Listening[] = [];
    for (const ppm of OSCILLATORS_PPM) all.push(await listen(nats.url, ppm, stack));
    await delay(LOCK_S * 1_000);
    pulse.signal('n1', 'SIGKILL');
    await until(() => all.every(({ listener }) => listener.health().mode === 'degraded'), {
      describe: 'all listeners to be alone',
    });
    for (const { alone: beats } of all) beats.length = 0;
    const chained = await chainedPpm(ALONE_S);
    const errors = all.map(({ ppm, alone: beats, listener }) => ({
      name: `clock_${ppm}_ppm`,
      ppm: rateErrorPpm(beats),
      beats: beats.length,
      estimate: listener.drift().ppm,
    }));
    const worst = Math.max(...errors.map(({ ppm }) => Math.abs(ppm)));
    return {
      lines: [
        {
          what: 'error of the tempo without a pulse',
          figure: worst,
          unit: 'ppm',
          baseline: { what: 'chained timers', figure: Math.abs(chained) },
          aim: { max: AIM_PPM },
        },
        {
          what: `drift of an agent's timer, over ${ALONE_S} s`,
          figure: worst / 10_000,
          unit: '%',
          aim: { max: 1 },
          isLevel: true,
        },
      ],
      figures: {
        worst_ppm: rounded(worst),
        ...(Object.fromEntries(
          errors.flatMap(({ name, ppm, estimate }) => [
            [`${name}_off_ppm`, rounded(ppm)],
            [`${name}_measured_as_ppm`, rounded(estimate)],
          ]),
        ) as Figures),
        beats_alone: Math.min(...errors.map(({ beats }) => beats)),
      },
      baseline: { ppm: Math.round(chained) },
    };
  },
};
