import { writeFile } from 'node:fs/promises';
import { constants } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { repositoryRoot } from '@whoosh/servers/paths';
import { type Figures, IS_SHORT, type Row, withCommas } from '../../bench/row.ts';
import { FLEET_SETTINGS, startFleet } from '../../bench/systems/start-fleet.ts';
import { addRepository } from '../../main-workflow/main-workflow.ts';
import { startWhoosh } from '../../main-workflow/running-whoosh.ts';
import { ConstantWork } from '../suite/constant-work.ts';
import { startLoad } from '../suite/start-load.ts';
import { judgeActivity, meanReporting } from './activity-rules.ts';
import { type Series, type Trend, trendOf } from './flat-rules.ts';
import { Sampler } from './sampler.ts';
import { retentionSettings, shortenStreams } from './short-retention.ts';

const MINUTES = IS_SHORT ? 0 : Number(process.env['MINUTES'] || 60);
const AGENTS = IS_SHORT ? 5 : Number(process.env['AGENTS'] || 10_000);
const MS_PER_MINUTE = 60_000;
/** A twelfth of the run, so that it ends early in the warm-up. */
const RETENTION_S = IS_SHORT ? 60 : Math.ceil(MINUTES * 5);
const SAMPLES = 240;
const SAMPLE_MS_MIN = IS_SHORT ? 500 : 2_000;
/** The short form ends after one merge and this many samples, which suffice for a trend. */
const SHORT_SAMPLES = 20;
const SHORT_MS_MAX = 150_000;
const SAMPLES_FILE = join(repositoryRoot, '.whoosh', 'soak.json');
const SEED = 1;
// Two cores must have time for everything, so that no backlog grows. The tasks need almost one, and so would 10,000 agents at 30 BPM.
const LOAD_PAUSE_MS = 3_000;
const TEMPO_BPM = 12;
/** On a busy machine, some claims are late. */
const ONLINE_SHARE_MIN = 0.5;

export const soak: Row = {
  name: 'S1',
  subject: 'soak',
  method: `Tasks until their merge, requests and webhooks for ${MINUTES} minutes, beside ${withCommas(AGENTS)} simulated agents at ${TEMPO_BPM} BPM. After a warm-up, the memory and handles of each process, and the size of each table, stream and folder must stay flat.`,
  isTest: true,
  async measure() {
    await using whoosh = await startWhoosh({
      env: {
        DEV_AGENTS: '0',
        ...(IS_SHORT ? { DEV_PULSES: '1' } : { ...FLEET_SETTINGS, BACKBEAT_TEMPO_BPM: String(TEMPO_BPM) }),
        ...retentionSettings(RETENTION_S),
      },
    });
    await shortenStreams(whoosh, RETENTION_S);
    await addRepository(whoosh);
    await using _fleet = await startFleet(whoosh, AGENTS, {
      onlineMin: AGENTS * ONLINE_SHARE_MIN,
      priority: constants.priority.PRIORITY_NORMAL,
    });
    const load = await startLoad(whoosh, { pauseMs: LOAD_PAUSE_MS });
    const work = new ConstantWork(whoosh, { seed: SEED, hasBriefs: false });
    if (IS_SHORT) work.stopOpening();
    const sampler = new Sampler(whoosh, () => work.done.merged);
    const endsMs = performance.now() + (IS_SHORT ? SHORT_MS_MAX : MINUTES * MS_PER_MINUTE);
    const isEnough = () => IS_SHORT && work.done.merged > 0 && sampler.activities.length >= SHORT_SAMPLES;
    const pauseMs = Math.max(SAMPLE_MS_MIN, (MINUTES * MS_PER_MINUTE) / SAMPLES);
    if (!IS_SHORT)
      console.log(`     The soak runs for ${MINUTES} minutes. The samples so far are in ${SAMPLES_FILE}.`);
    while (performance.now() < endsMs && !isEnough()) {
      await sampler.sample().catch((cause: unknown) => console.log(`     a sample failed: ${String(cause)}`));
      if (!IS_SHORT) await writeFile(SAMPLES_FILE, JSON.stringify(sampler.series));
      await wait(pauseMs);
    }
    await load.stop();
    await work.end();
    const trends = sampler.series.map((series) => trendOf(series));
    const growing = trends.filter(({ isFlat }) => !isFlat);
    const idle = judgeActivity(sampler.activities, AGENTS);
    const changed = trends.filter(({ growth }) => growth !== 0).map((trend) => lineOf(trend));
    const findings = [
      ...growing.map((trend) => `BROKEN ${lineOf(trend)}`),
      ...idle.map((part) => `BROKEN ${part}`),
      ...changed,
    ];
    if (!IS_SHORT) for (const finding of findings) console.log(`     ${finding}`);
    return {
      lines: [
        { what: `values that keep growing, of ${trends.length}`, figure: growing.length, aim: { max: 0 } },
        {
          what: `pull requests merged in ${MINUTES} minutes`,
          figure: work.done.merged,
          aim: { words: 'work goes on until the end', isMet: idle.length === 0 },
        },
      ],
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
      faults: [
        ...sampler.restarted.map((name) => `${name} restarted`),
        ...(load.failures.length > 0
          ? [`${load.failures.length} failed requests, first ${load.failures[0]}`]
          : []),
        ...(work.done.merged === 0 ? ['no pull request was merged'] : []),
      ],
    };
  },
};

function lineOf({ series: { owner, kind }, median, growth, limit, isFlat }: Trend): string {
  const numbers = [median, growth, limit].map((value) => value.toFixed(1));
  return `${owner} ${kind} ${numbers[0]}, grew by ${numbers[1]} of ${numbers[2]}${isFlat ? '' : ', not flat'}`;
}

function recordsGrowth(trends: readonly Trend[]): number {
  return trends.reduce(
    (sum, { series, growth }) => sum + (series.kind === 'records_mb' ? growth || 0 : 0),
    0,
  );
}

/** The series of this kind that grew most. */
function largest(trends: readonly Trend[], kind: Series['kind']): Figures {
  const [most] = trends
    .filter(({ series, growth }) => series.kind === kind && !Number.isNaN(growth))
    .toSorted((a, b) => b.growth - a.growth);
  if (most === undefined) return {};
  return { [`${kind}_grew_most`]: `${most.series.owner} ${most.growth.toFixed(1)}` };
}
