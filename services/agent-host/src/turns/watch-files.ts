import { isDeepStrictEqual } from 'node:util';
import { type claimedWork } from '@whoosh/contracts';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Transcript } from '../transcript/transcript.ts';
import { type Turns } from './turns.ts';
import { type ChangedFiles } from '../overlaps/changed-files.ts';
import { overlapNotice, overlapPrompt } from '../overlaps/domain/overlap-text.ts';

const READ_INTERVAL_MS = 2_000;
/** In a large repository, the pause is this many times as long as the reading. */
const PAUSE_FACTOR = 20;
const PAUSE_MS_MAX = 60_000;
/** The claim with the new files should arrive before the question about them. */
const CLAIM_ARRIVES_MS = 300;
/** An agent may send 100 requests per minute, and its transcript and its feedback need 60. */
const ASK_INTERVAL_MS_MIN = 4_000;
const ASK_INTERVAL_MS_MAX = 30_000;

export interface FileWatch {
  readonly files: Pick<ChangedFiles, 'read'>;
  readonly turns: Pick<Turns, 'running' | 'noteActivity' | 'tell'>;
  readonly report: (paths: readonly string[]) => void;
  readonly readOverlaps: () => Promise<readonly claimedWork.Overlap[]>;
  readonly transcript: Pick<Transcript, 'add'>;
  /** Ends early when the signal is aborted. */
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
  readonly log: Log;
}

/** Reports the files in work until the signal, and tells the agent once about each task that changed them first. Never rejects. */
export async function watchFiles(watch: FileWatch, signal: AbortSignal): Promise<void> {
  const { files, turns, report, pause, log } = watch;
  const toldTasks = new Set<string>();
  let paths: readonly string[] = [];
  let pauseMs = READ_INTERVAL_MS;
  let changedAtMs = 0;
  let askedAtMs = -Infinity;
  for (await pause(pauseMs, signal); !signal.aborted; await pause(pauseMs, signal)) {
    try {
      const beganMs = performance.now();
      const read = await files.read(() => turns.running);
      const nowMs = performance.now();
      pauseMs = Math.min(PAUSE_MS_MAX, Math.max(READ_INTERVAL_MS, (nowMs - beganMs) * PAUSE_FACTOR));
      if (signal.aborted) return;
      if (!isDeepStrictEqual(read, paths)) {
        paths = read;
        changedAtMs = nowMs;
        turns.noteActivity();
        report(paths);
        await pause(CLAIM_ARRIVES_MS, signal);
      }
      // Only a change of its own makes this agent the later one, so the questions become rarer after it.
      const intervalMs = Math.min(
        ASK_INTERVAL_MS_MAX,
        Math.max(ASK_INTERVAL_MS_MIN, askedAtMs - changedAtMs),
      );
      if (paths.length === 0 || nowMs - askedAtMs < intervalMs) continue;
      askedAtMs = nowMs;
      await tellNewOverlaps(watch, toldTasks, signal);
    } catch (cause) {
      log.debug({ err: cause }, 'files in work or their overlaps not read');
    }
  }
}

async function tellNewOverlaps(
  { readOverlaps, turns, transcript, log }: FileWatch,
  toldTasks: Set<string>,
  signal: AbortSignal,
): Promise<void> {
  const news = (await readOverlaps()).filter(({ task_id: id }) => !toldTasks.has(id));
  if (news.length === 0 || signal.aborted) return;
  for (const overlap of news) {
    toldTasks.add(overlap.task_id);
    transcript.add({ kind: 'message', text: overlapNotice(overlap) });
  }
  log.info({ issues: news.map(({ number }) => number) }, 'other agents change the same files');
  await turns.tell(overlapPrompt(news));
}
