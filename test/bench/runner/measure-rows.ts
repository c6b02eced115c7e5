/** Measures rows in a process of their own, so that one that ends its process or hangs does not stop the others. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { signalTree } from '../../chaos/suite/process-tree.ts';
import { crashOf, type Result } from '../report/result.ts';
import { type Row } from '../row.ts';

const WORKER = new URL('./worker.ts', import.meta.url);

export interface Measuring {
  /** The module whose `ROWS` has the rows. */
  readonly module: URL;
  /** For one row. */
  readonly timeoutMs: number;
  readonly stopping: AbortSignal;
  readonly onResult: (row: Row, result: Result) => void;
}

/** The rows share one process. When it dies, the rows after the failed one get a new one. */
export async function measureRows(rows: readonly Row[], measuring: Measuring): Promise<void> {
  const left = [...rows];
  while (left.length > 0 && !measuring.stopping.aborted) await runWorker(left, measuring);
}

/** Removes each finished row from `left`. */
async function runWorker(left: Row[], { module, timeoutMs, stopping, onResult }: Measuring): Promise<void> {
  // In its own group, Ctrl-C does not end the worker before the servers below it are found.
  const worker = fork(WORKER, [module.href, ...left.map(({ name }) => name)], {
    execArgv: [],
    detached: true,
  });
  const kill = async () => {
    if (worker.pid !== undefined) await signalTree(worker.pid, 'SIGKILL').catch(() => undefined);
    worker.kill('SIGKILL');
  };
  let startedMs = performance.now();
  let isLate = false;
  using timer = setTimeout(() => {
    isLate = true;
    void kill();
  }, timeoutMs);
  const stop = () => void kill();
  stopping.addEventListener('abort', stop);
  worker.on('message', (result: Result) => {
    timer.refresh();
    startedMs = performance.now();
    const row = left.shift();
    if (row !== undefined) onResult(row, result);
  });
  const [code, signal] = (await once(worker, 'close')) as [number | null, string | null];
  stopping.removeEventListener('abort', stop);
  const row = left.shift();
  if (row === undefined || stopping.aborted) return;
  const reason = isLate
    ? `no result within ${timeoutMs / 1_000} s`
    : `its process ended with ${signal ?? code}`;
  onResult(row, crashOf(row, reason, Math.round((performance.now() - startedMs) / 1_000)));
}
