import { type Progress } from '@whoosh/workspace';

type Report = (progress: Progress) => void;

/** Oldest first, for each listener. */
const RUNNING = new WeakMap<Report, Set<Progress>>();

/** Reports a check until it is disposed. Checks of several checkouts run side by side, so one that still runs is then reported again. */
export function reportRunning(report: Report, step: Progress['step'], check: string): Disposable {
  const running = RUNNING.getOrInsert(report, new Set());
  const progress = { state: 'executing', step, check, notes: `check: ${check}` } as const;
  running.add(progress);
  report(progress);
  return {
    [Symbol.dispose]() {
      running.delete(progress);
      const [oldest] = running;
      if (oldest !== undefined) report(oldest);
    },
  };
}
