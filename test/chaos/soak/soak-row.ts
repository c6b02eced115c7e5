import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { repositoryRoot } from '@whoosh/devkit';
import { type Figures, type OldRow } from '../../bench/row.ts';
import { FLEET_STORAGE, startFleet } from '../../bench/systems/start-fleet.ts';
import { addRepository } from '../../main-workflow/main-workflow.ts';
import { startWhoosh } from '../../main-workflow/running-whoosh.ts';
import { ConstantWork } from '../suite/constant-work.ts';
import { startLoad } from '../suite/start-load.ts';
import { judgeActivity, meanReporting } from './activity-rules.ts';
import { type Series, type Trend, trendOf } from './flat-rules.ts';
import { Sampler } from './sampler.ts';
import { retentionSettings, shortenStreams } from './short-retention.ts';

const MINUTES = Number(process.env['MINUTES'] ?? 60);
const AGENTS = Number(process.env['AGENTS'] ?? 10_000);
const MS_PER_MINUTE = 60_000;
/** A twelfth of the run, so that it ends early in the warm-up. */
const RETENTION_S = Math.ceil(MINUTES * 5);
const SAMPLES = 240;
const SAMPLE_MS_MIN = 2_000;
const SAMPLES_FILE = join(repositoryRoot, '.whoosh', 'soak.json');
const SEED = 1;
/** Two cores must have time for everything, so that no backlog grows. */
const LOAD_PAUSE_MS = 3_000;
/** On a busy machine, some claims are late. */
const ONLINE_SHARE_MIN = 0.5;

export const soak: OldRow = {
  name: 'S1',
  what: 'constant work (tasks until their merge, requests, webhooks) beside simulated agents that send a StatusClaim on every beat at 30 BPM: growth after the warm-up of memory, heap and handles of each process, of connections, waiting messages, each stream, table and folder, with a retention of a twelfth of the run',
  aim: 'everything stays within the limits of test/chaos/soak/flat-rules.ts, and the work continues until the end',
  baseline: 'the length of the run',
  isTest: true,
  async measure() {
    await using whoosh = await startWhoosh({
      env: { DEV_AGENTS: '0', BACKBEAT_TEMPO_BPM: '30', ...FLEET_STORAGE, ...retentionSettings(RETENTION_S) },
    });
    await shortenStreams(whoosh, RETENTION_S);
    await addRepository(whoosh);
    await using _fleet = await startFleet(whoosh, AGENTS, AGENTS * ONLINE_SHARE_MIN);
    const load = await startLoad(whoosh, { pauseMs: LOAD_PAUSE_MS });
    const work = new ConstantWork(whoosh, { seed: SEED, hasBriefs: false });
    const sampler = new Sampler(whoosh, () => work.done.merged);
    const endsMs = performance.now() + MINUTES * MS_PER_MINUTE;
    const pauseMs = Math.max(SAMPLE_MS_MIN, (MINUTES * MS_PER_MINUTE) / SAMPLES);
    console.log(`     The soak runs for ${MINUTES} minutes. The samples so far are in ${SAMPLES_FILE}.`);
    while (performance.now() < endsMs) {
      await sampler.sample().catch((cause: unknown) => console.log(`     a sample failed: ${String(cause)}`));
      await writeFile(SAMPLES_FILE, JSON.stringify(sampler.series));
      await wait(pauseMs);
    }
    await load.stop();
    await work.end();
    const trends = sampler.series.map((series) => trendOf(series));
    const growing = trends.filter(({ isFlat }) => !isFlat);
    const restarts = sampler.restarted.map((name) => `${name} restarted`);
    const violations = [
      ...growing.map((trend) => lineOf(trend)),
      ...restarts,
      ...judgeActivity(sampler.activities, AGENTS),
    ];
    for (const violation of violations) console.log(`     BROKEN ${violation}`);
    for (const trend of trends.filter(({ growth }) => growth !== 0)) console.log(`     ${lineOf(trend)}`);
    return {
      figures: {
        series: trends.length,
        growing: growing.length,
        restarted: sampler.restarted.length,
        merged: work.done.merged,
        agents_per_report: meanReporting(sampler.activities),
        requests: load.reads + load.tasks.length + load.deliveries.length,
        failed_requests: load.failures.length,
        ...largest(trends, 'rss_mb'),
        ...largest(trends, 'heap_mb'),
        ...largest(trends, 'table_mb'),
        ...largest(trends, 'stream_mb'),
        ...largest(trends, 'disk_mb'),
        records_mb_grew: recordsGrowth(trends).toFixed(1),
      },
      baseline: { minutes: MINUTES, agents: AGENTS },
      met: violations.length === 0 && load.failures.length === 0,
      ...(violations.length > 0 && { note: violations.join('; ') }),
    };
  },
};

function lineOf({ series: { owner, kind }, median, growth, limit, isFlat }: Trend): string {
  const numbers = [median, growth, limit].map((value) => value.toFixed(1));
  return `${owner} ${kind} ${numbers[0]}, grew by ${numbers[1]} of ${numbers[2]}${isFlat ? '' : ', not flat'}`;
}

function recordsGrowth(trends: readonly Trend[]): number {
  return trends.reduce((sum, { series, growth }) => sum + (series.kind === 'records_mb' ? growth : 0), 0);
}

/** The series of this kind that grew most. */
function largest(trends: readonly Trend[], kind: Series['kind']): Figures {
  const [most] = trends.filter(({ series }) => series.kind === kind).toSorted((a, b) => b.growth - a.growth);
  if (most === undefined) return {};
  return { [`${kind}_grew_most`]: `${most.series.owner} ${most.growth.toFixed(1)}` };
}
