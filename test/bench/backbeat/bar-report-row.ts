import { until } from '@whoosh/testkit';
import { IS_SHORT, percentile, type Row, scaled, withCommas } from '../row.ts';
import { killReverb } from './reverb-kills.ts';
import { type Audit, ReportStage } from './report-stage.ts';

const AGENTS = scaled(10_000, 50);
/** Two cores run the agents, nats-server, reverb and the subscribers together. */
const TEMPO_BPM = IS_SHORT ? 240 : 30;
const BEAT_MS = 60_000 / TEMPO_BPM;
/** The default of reverb. */
const GRACE_MS = Math.min(BEAT_MS / 4, 500);
const BAR_LENGTH = 2;
const WINDOWS = scaled(35, 7);
/** Time until the programs are compiled and the grids are estimated. */
const WARM_UP_WINDOWS = 5;
const KILLS = scaled(20, 2);
const SEED = 20_240_607;
const DELAY_P99_MAX_MS = 100;

async function delaysAtTenThousand(): Promise<{ delays: number[]; closingMs: number; audit: Audit }> {
  await using stage = await ReportStage.open({
    tempoBpm: TEMPO_BPM,
    barLength: BAR_LENGTH,
    agents: AGENTS,
    seed: SEED,
  });
  await using reverb = await stage.reverb('r1');
  stage.pulse.start();
  await until(() => stage.subscribers.windows >= WINDOWS, {
    timeoutMs: WINDOWS * stage.windowMs + 60_000,
    everyMs: 100,
    describe: () => `${WINDOWS} reports, there are ${stage.subscribers.windows}: ${reverb.output}`,
  });
  const delays = stage.delays().slice(WARM_UP_WINDOWS, WINDOWS);
  await stage.settle();
  const metrics = await reverb.metrics();
  const closing = (part: string) =>
    metrics.get(`backbeat_reverb_window_processing_seconds_${part}`) ?? Number.NaN;
  return { delays, closingMs: (1_000 * closing('sum')) / closing('count'), audit: await stage.audit() };
}

/** The reason why a run is invalid. Undefined when every window has exactly one correct report. */
function fault(what: string, audit: Audit): string | undefined {
  const { lost, doubled, unequal, firstUnequal } = audit;
  if (lost + doubled + unequal === 0) return undefined;
  return `${what}: ${lost} lost, ${doubled} doubled, ${unequal} unlike the recomputation${firstUnequal === undefined ? '' : ` (${firstUnequal})`}`;
}

export const barReports: Row = {
  name: 'B8',
  hasLevel: true,
  subject: 'claims',
  method: `${withCommas(AGENTS)} agents at ${TEMPO_BPM} BPM, with late, doubled and invalid claims, for ${WINDOWS} windows, of which the first ${WARM_UP_WINDOWS} are not timed. Then reverb is killed ${KILLS} times. Each window must have one report, equal to a recomputation from the stream.`,
  async measure() {
    const { delays, closingMs, audit } = await delaysAtTenThousand();
    const one = await killReverb(Math.ceil(KILLS / 2), 1, SEED + 1);
    const two = await killReverb(Math.floor(KILLS / 2), 2, SEED + 2);
    const p99 = percentile(delays, 0.99);
    const faults = [fault('undisturbed', audit), fault('one replica', one), fault('two replicas', two)];
    return {
      lines: [
        {
          what: 'end of the grace period → BarReport, p99',
          figure: p99,
          unit: 'ms',
          aim: { max: DELAY_P99_MAX_MS },
        },
        {
          what: 'downbeat → BarReport, slowest',
          figure: (GRACE_MS + percentile(delays, 1)) / BEAT_MS,
          unit: 'beats',
          aim: { max: 1 },
          isLevel: true,
        },
      ],
      figures: {
        n: delays.length,
        p50_ms: percentile(delays, 0.5),
        p95_ms: percentile(delays, 0.95),
        p99_ms: p99,
        max_ms: percentile(delays, 1),
        closing_mean_ms: Number(closingMs.toFixed(1)),
        kills: KILLS,
        windows: audit.windows + one.windows + two.windows,
        claims: audit.claims + one.claims + two.claims,
        lost: audit.lost + one.lost + two.lost,
        doubled: audit.doubled + one.doubled + two.doubled,
        unequal: audit.unequal + one.unequal + two.unequal,
      },
      baseline: {
        per_window_ms: Math.round(audit.recomputedMs / audit.windows),
        whole_stream_ms: Math.round(audit.recomputedMs),
      },
      faults: faults.filter((part) => part !== undefined),
    };
  },
};
