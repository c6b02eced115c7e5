import { mkdtemp, rm } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { OwnedProcess } from '@whoosh/servers';
import { startNats } from '@whoosh/testkit';
import { type Figures, IS_SHORT, type Line, percentile, type Row, scaled } from '../row.ts';
import { compileC } from './c-program.ts';
import { finishedProgram } from './finished-program.ts';
import { quantiles } from './quantiles.ts';

/** Number of beats for beat driver, timer and baseline: 30 s at 987.6 BPM. */
const SAMPLES = scaled(500, 10);
/** The beat has 60.8 ms and the timer 61.3 ms. With this period, no two of them coincide for long. */
const FLOOR_PERIOD_NS = 61_700_000;
const BUSY_PER_CORE = 2;
const BUSY = IS_SHORT ? 1 : BUSY_PER_CORE * availableParallelism();
const DRIVER = fileURLToPath(new URL('../../../services/pulse/test/driver-jitter.ts', import.meta.url));

/** An absolute time would measure what else runs on the machine. */
const TIMES_FLOOR_MAX = 1.5;

type Condition = 'idle' | 'gc' | 'load';
const CONDITIONS: readonly Condition[] = ['idle', 'gc', 'load'];
const WORDS = { idle: 'idle', gc: 'during garbage collection', load: 'on busy cores' } as const;

interface Timed {
  readonly condition: Condition;
  /** The absolute distance of each beat from its time, in milliseconds. */
  readonly fast: readonly number[];
  readonly steady: readonly number[];
  readonly corrected: readonly number[];
  readonly floor: readonly number[];
  readonly missed: number;
  readonly isFirst: boolean;
  readonly garbage: Figures;
}

async function busyProcesses(program: string, count: number): Promise<AsyncDisposable> {
  const busy = await Promise.all(
    Array.from({ length: count }, () => OwnedProcess.start({ file: program, args: ['busy'] })),
  );
  return {
    async [Symbol.asyncDispose]() {
      await Promise.all(busy.map((each) => each.stop()));
    },
  };
}

/** All three run during the same minute, under the same conditions. */
async function timeUnder(condition: Condition, nats: string, floorProgram: string): Promise<Timed> {
  const busy = condition === 'load' ? BUSY : 0;
  await using _ = await busyProcesses(floorProgram, busy);
  const garbage = condition === 'gc' ? ['--garbage'] : [];
  const [lines, floor] = await Promise.all([
    finishedProgram(process.execPath, [DRIVER, '--nats', nats, '--samples', String(SAMPLES), ...garbage]),
    finishedProgram(floorProgram, [String(SAMPLES), String(FLOOR_PERIOD_NS)]),
  ]);
  const printed = JSON.parse(lines.find((line) => line.startsWith('{')) ?? '{}') as {
    fast: number[];
    steady: number[];
    corrected: number[];
    missed: number;
    isFirst: boolean;
    garbage?: Figures;
  };
  const magnitudes = (values: readonly number[]): number[] => values.slice(0, SAMPLES).map(Math.abs);
  return {
    condition,
    fast: magnitudes(printed.fast),
    steady: magnitudes(printed.steady),
    corrected: magnitudes(printed.corrected),
    floor: magnitudes(floor.filter((line) => line !== '').map(Number)),
    missed: printed.missed,
    isFirst: printed.isFirst,
    garbage: printed.garbage ?? {},
  };
}

function lineOf({ condition, fast, floor }: Timed): Line {
  return {
    what: `jitter of the beat, ${WORDS[condition]}, p95`,
    figure: percentile(fast, 0.95),
    unit: 'ms',
    baseline: { what: 'C program', figure: percentile(floor, 0.95) },
    aim: { ratioMax: TIMES_FLOOR_MAX },
  };
}

export const driverJitter: Row = {
  name: 'B4',
  hasLevel: true,
  subject: 'beat',
  method: `${SAMPLES} beats of pulse's own thread at 987.6 BPM: idle, beside 200 MB/s of garbage on the main thread, and beside ${BUSY_PER_CORE} busy processes for each core. At the same time, a C program only waits with \`clock_nanosleep\`.`,
  async measure() {
    const directory = await mkdtemp(join(tmpdir(), 'whoosh-bench-jitter-'));
    try {
      const floorProgram = await compileC('clock-floor', directory);
      await using nats = await startNats();
      const timed: Timed[] = [];
      for (const condition of CONDITIONS) timed.push(await timeUnder(condition, nats.url, floorProgram));
      return {
        lines: [
          ...timed.map(lineOf),
          {
            what: 'jitter of the beat, p95, the worst of three loads',
            figure: Math.max(...timed.map(({ fast }) => percentile(fast, 0.95))),
            unit: 'ms',
            aim: { max: 20 },
            isLevel: true,
          },
        ],
        figures: {
          n: timed[0]?.fast.length ?? 0,
          ...merged(timed, ({ condition: name, fast, steady }) => ({
            ...quantiles(name, fast),
            [`${name}_120_bpm_p95_ms`]: percentile(steady, 0.95),
          })),
          n_120_bpm: timed[0]?.steady.length ?? 0,
          beats_missed: timed.reduce((sum, each) => sum + each.missed, 0),
          niceness: timed.every(({ isFirst }) => isFirst) ? 'raised' : 'not allowed',
          ...merged(timed, ({ garbage }) => garbage),
        },
        baseline: merged(timed, ({ condition: name, corrected, floor }) => ({
          ...quantiles(`${name}_setTimeout`, corrected),
          ...quantiles(`${name}_floor`, floor),
        })),
      };
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  },
};

function merged(timed: readonly Timed[], figuresOf: (each: Timed) => Figures): Figures {
  return Object.assign({}, ...timed.map(figuresOf)) as Figures;
}
