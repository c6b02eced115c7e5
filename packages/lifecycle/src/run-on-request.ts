/**
 * Runs a service again and again in one process, each time with the variables that the parent process sends. Each run has its own settings,
 * log, metrics, traces, admin server and resources. The variables never enter `process.env`, so no later run and no child process gets them.
 */
import { on } from 'node:events';
import { globalAgent as httpAgent } from 'node:http';
import { globalAgent as httpsAgent } from 'node:https';
import { setTimeout as wait } from 'node:timers/promises';
import { type EnvSchema } from './config/index.ts';
import { reasonToEnd } from './domain/reuse.ts';
import { ServiceRunner } from './service-runner.ts';
import { type ServiceSpec } from './service.ts';

/**
 * What the parent sends over the IPC channel. After `release`, the process stops the run, and then it either answers with any message
 * or ends.
 */
export type RunRequest =
  | { readonly type: 'run'; readonly variables: Readonly<Record<string, string>> }
  | { readonly type: 'release' };

/** Node reports the end of a socket or a child process a moment later. */
const CLOSED_WITHIN_MS = 1_000;
const CLOSED_POLL_MS = 2;

/**
 * Never returns. A run outlives its parent, and a process without a run ends with it.
 *
 * @param specOfRun the service calls `allowReuse` when it has left nothing that a further run must not see. Otherwise the process ends
 */
export async function runOnRequest<Schema extends EnvSchema>(
  specOfRun: (allowReuse: () => void) => ServiceSpec<Schema>,
): Promise<never> {
  if (!process.connected) process.exit(0);
  const requests = on(process, 'message', { close: ['disconnect'] });
  const next = async () => ((await requests.next()).value as [RunRequest] | undefined)?.[0];
  const runner = new ServiceRunner();
  void runner.signalled.then(() => requests.return?.());
  const runOnce = async (runs: number): Promise<void> => {
    const request = await next();
    if (request?.type !== 'run') process.exit(0);
    const state = { isAllowed: false, isReleased: false };
    const released = next().then(async (second) => {
      state.isReleased = second?.type === 'release';
      if (!state.isReleased) await runner.signalled;
    });
    const spec = specOfRun(() => void (state.isAllowed = true));
    const before = process.getActiveResourcesInfo();
    const env = { ...process.env, ...request.variables };
    const { exitCode, hasStarted, log } = await runner.run(spec, env, released);
    const leftOver = state.isReleased && state.isAllowed ? await findLeftOver(before) : [];
    const memoryMib = Math.round(process.memoryUsage.rss() / 2 ** 20);
    const reason = reasonToEnd({
      ...state,
      isClosed: hasStarted && exitCode === 0,
      leftOver,
      runs,
      memoryMib,
    });
    const fields = { pid: process.pid, runs, memory_mib: memoryMib };
    if (reason !== undefined) {
      log.info({ ...fields, reason, left_over: leftOver }, 'process ends');
      process.exit(exitCode);
    }
    log.info(fields, 'process waits for its next run');
    // Without the parent, the next read ends the process.
    process.send?.('waiting', () => undefined);
  };
  for (let runs = 1; ; runs += 1) await runOnce(runs);
}

/** Returns the kinds of the resources that keep the process alive, and that it did not have before the run. */
async function findLeftOver(before: readonly string[]): Promise<string[]> {
  for (const agent of [httpAgent, httpsAgent]) agent.destroy();
  const endMs = performance.now() + CLOSED_WITHIN_MS;
  const count = (kinds: readonly string[], kind: string) => kinds.filter((each) => each === kind).length;
  for (;;) {
    const now = process.getActiveResourcesInfo();
    const added = [...new Set(now)].filter((kind) => count(now, kind) > count(before, kind));
    if (added.length === 0 || performance.now() > endMs) return added;
    await wait(CLOSED_POLL_MS, undefined, { ref: false });
  }
}
