import { setTimeout as wait } from 'node:timers/promises';
import { type backbeat } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { type ServiceProcess } from './service-process.ts';

const REPORTS_TIMEOUT_MS = 30_000;

/** The last metrics of a stopped fleet. */
export interface FleetEnd {
  readonly sent: number;
  readonly stored: number;
  readonly lost: number;
  readonly held: number;
}

/** Stops a fleet after all its claims are stored or given up, and returns its counts. */
export async function endFleet(fleet: ServiceProcess): Promise<FleetEnd> {
  await fleet.stop();
  const line = fleet.output.split('\n').find((text) => text.includes('"fleet ended"'));
  if (line === undefined) throw new Error(`a fleet ended without its figures: ${fleet.output}`);
  return JSON.parse(line) as FleetEnd;
}

/** The status that reverb reports at the end of a window. */
export interface WindowSample {
  readonly atSeconds: number;
  readonly rssMb: number;
  readonly heapMb: number;
  readonly agents: number;
}

/** One sample per closed window, and the highest memory use in between. It takes longer when it has fewer than two samples. */
export async function sampleWindows(
  reverb: ServiceProcess,
  seconds: number,
): Promise<{ readonly samples: readonly WindowSample[]; readonly rssMaxMb: number }> {
  const samples: WindowSample[] = [];
  const beganMs = performance.now();
  let last = '';
  let rssMaxMb = 0;
  const isBefore = (ms: number) => performance.now() - beganMs < seconds * 1_000 + ms;
  while (isBefore(samples.length < 2 ? REPORTS_TIMEOUT_MS : 0)) {
    const metrics = await reverb.metrics();
    const rssMb = megabytes(metrics.get('process_resident_memory_bytes'));
    rssMaxMb = Math.max(rssMaxMb, rssMb);
    const { last_report: report } = await reverb.status<backbeat.ReverbStatus>();
    if (report != null && report.window_id !== last) {
      last = report.window_id;
      samples.push({
        atSeconds: (performance.now() - beganMs) / 1_000,
        rssMb,
        heapMb: megabytes(metrics.get('nodejs_heap_size_used_bytes')),
        agents: report.agents_reporting,
      });
    }
    await wait(500);
  }
  return { samples, rssMaxMb };
}

/** Resolves with the resident memory of an idle reverb when it no longer changes. */
export async function idleMb(reverb: ServiceProcess): Promise<number> {
  let before = Number.NaN;
  return until(
    async () => {
      const now = megabytes((await reverb.metrics()).get('process_resident_memory_bytes'));
      const isSettled = Math.abs(now - before) < 1;
      before = now;
      return isSettled ? now : undefined;
    },
    { everyMs: 1_000, timeoutMs: 20_000, describe: 'the memory of an idle reverb to settle' },
  );
}

function megabytes(bytes = Number.NaN): number {
  return Math.round(bytes / 2 ** 20);
}
