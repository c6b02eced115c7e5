import { fileURLToPath } from 'node:url';
import { freePort, startNats } from '@whoosh/testkit';
import { faultsOf, IS_SHORT, percentile, type Row, scaled, withCommas } from '../row.ts';
import { finishedProgram } from './finished-program.ts';
import { endFleet, idleMb, sampleWindows, type WindowSample } from './fleet-stage.ts';
import { ServiceProcess } from './service-process.ts';

const CLUSTER = 'bench';
const AGENTS = IS_SHORT ? 100 : 10_000;
const BPM = IS_SHORT ? 480 : 60;
const WARM_UP_SECONDS = IS_SHORT ? 0 : 30;
const MEASURED_SECONDS = scaled(90);
const HEAP_FLAGS = ['--max-old-space-size=144', '--max-semi-space-size=8'] as const;

const BYTES_PER_AGENT_MAX = 1_000;
const RSS_MB_MAX = 256;
/** Memory counts as flat when the last third of the windows uses at most this much more than the first. */
const GROWTH_SHARE_MAX = 0.05;
/** Agents that must appear in the windows. Otherwise the load was lower than stated. */
const AGENTS_SHARE_MIN = 0.95;

const WINDOW_MEMORY = fileURLToPath(
  new URL('../../../services/reverb/bench/window-memory.ts', import.meta.url),
);

interface WindowMemory {
  readonly openBytesPerAgent: number;
  readonly restBytesPerAgent: number;
}

async function windowMemory(): Promise<WindowMemory> {
  const lines = await finishedProgram(process.execPath, [
    '--expose-gc',
    WINDOW_MEMORY,
    '--agents',
    String(AGENTS),
  ]);
  return JSON.parse(lines.find((line) => line.startsWith('{')) ?? '{}') as WindowMemory;
}

/** Growth in megabytes per minute, by least squares over the windows. */
function slopePerMinute(samples: readonly WindowSample[]): number {
  const mean = (of: (sample: WindowSample) => number) =>
    samples.reduce((sum, sample) => sum + of(sample), 0) / samples.length;
  const [at, rss] = [mean(({ atSeconds }) => atSeconds), mean(({ rssMb }) => rssMb)];
  const covariance = mean((sample) => (sample.atSeconds - at) * (sample.rssMb - rss));
  return (covariance / mean(({ atSeconds }) => (atSeconds - at) ** 2)) * 60;
}

/** Growth from the first to the last third of the windows, as a share. */
function growth(samples: readonly WindowSample[]): number {
  const third = Math.max(1, Math.floor(samples.length / 3));
  const middle = (part: readonly WindowSample[]) =>
    percentile(
      part.map(({ rssMb }) => rssMb),
      0.5,
    );
  return middle(samples.slice(-third)) / middle(samples.slice(0, third)) - 1;
}

export const memory: Row = {
  name: 'B9',
  subject: 'claims',
  method: `${withCommas(AGENTS)} agents claim on every beat at ${BPM} BPM, for ${WARM_UP_SECONDS + MEASURED_SECONDS} s. Reverb runs with \`${HEAP_FLAGS.join(' ')}\`. The growth compares the last third of the windows with the first.`,
  async measure() {
    const perWindow = await windowMemory();
    await using nats = await startNats();
    const common = { cluster: CLUSTER, nats: nats.url, 'log-level': 'info' };
    await using pulse = await ServiceProcess.start({
      service: 'pulse',
      flags: { ...common, bpm: String(BPM), node: 'n1', 'raft-bind': `127.0.0.1:${await freePort()}` },
    });
    await using reverb = await ServiceProcess.start({
      service: 'reverb',
      nodeFlags: HEAP_FLAGS,
      flags: { ...common, node: 'r1' },
    });
    await Promise.all([pulse.ready(), reverb.ready()]);
    const idle = await idleMb(reverb);
    await using fleet = await ServiceProcess.start({
      service: 'agent-sim',
      flags: { ...common, agents: String(AGENTS), seed: '9' },
    });
    await fleet.ready();
    const warmUp = await sampleWindows(reverb, WARM_UP_SECONDS);
    const { samples, rssMaxMb } = await sampleWindows(reverb, MEASURED_SECONDS);
    const end = await endFleet(fleet);
    const agents = percentile(
      samples.map((sample) => sample.agents),
      0.5,
    );
    const grown = growth(samples);
    const rssMax = Math.max(rssMaxMb, warmUp.rssMaxMb);
    return {
      lines: [
        {
          what: 'memory of reverb',
          figure: rssMax,
          unit: 'MB',
          baseline: { what: 'without agents', figure: idle },
          aim: { max: RSS_MB_MAX },
        },
        {
          what: 'growth of this memory',
          figure: grown * 100,
          unit: '%',
          aim: { max: GROWTH_SHARE_MAX * 100 },
        },
        {
          what: 'memory of an open window, for each agent',
          figure: perWindow.openBytesPerAgent,
          unit: 'bytes',
          aim: { max: BYTES_PER_AGENT_MAX },
        },
        { what: 'agents in a window, median', figure: agents, aim: { min: AGENTS * AGENTS_SHARE_MIN } },
      ],
      figures: {
        windows: samples.length,
        agents_per_window_p50: agents,
        open_window_bytes_per_agent: perWindow.openBytesPerAgent,
        'finished_windows,_promises_bytes_per_agent': perWindow.restBytesPerAgent,
        rss_p50_mb: percentile(
          samples.map(({ rssMb }) => rssMb),
          0.5,
        ),
        rss_max_mb: rssMax,
        heap_max_mb: Math.max(...samples.map(({ heapMb }) => heapMb)),
        slope_mb_per_min: Math.round(slopePerMinute(samples) * 100) / 100,
        'growth_first_to_last_third_%': Math.round(grown * 1_000) / 10,
        claims_stored: end.stored,
        claims_lost: end.lost,
        claims_held_back: end.held,
      },
      baseline: { idle_rss_mb: idle },
      faults: faultsOf({ 'lost StatusClaims': end.lost }),
    };
  },
};
