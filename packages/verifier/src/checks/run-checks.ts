/** Runs checks in a fresh checkout of one commit. */
import { mkdir, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { deleteFolder } from '@whoosh/lifecycle';
import { type Check } from '@whoosh/repository-rules';
import { prepareTests } from './acceptance/run-tests.ts';
import { type Outcome, type Run } from './domain/outcome.ts';
import { describeStepWithOutput, findBlockingStep } from './domain/preparation.ts';
import { prepareCheck, runCheck } from './run-check.ts';
import { rememberTrackedFiles } from './tracked-files.ts';
import { type BackgroundProcesses, type ChecksOptions, type RunRequest, type CommitRun } from './types.ts';

/** A server whose port is taken needs a moment to notice it and to end. */
const SERVER_START_MS = 1_000;

/** When a server of the author's workspace holds a fixed port, the checks would test that server. Then it ends, and they run again. */
export async function runChecks(
  options: ChecksOptions,
  request: RunRequest,
  background: BackgroundProcesses,
): Promise<CommitRun> {
  const { run, hasConflict } = await runOnce(options, request, await background.countBackground());
  if (!hasConflict) return run;
  await background.stopBackground();
  return { ...(await runOnce(options, request, 0)).run, hasStoppedBackground: true };
}

/** Runs the checks without regard to an author's workspace. */
export async function runChecksAlone(options: RunOptions, request: RunRequest): Promise<CommitRun> {
  return (await runOnce(options, request, 0)).run;
}

type RunOptions = Pick<
  ChecksOptions,
  'environment' | 'isolation' | 'source' | 'folder' | 'report' | 'signal'
>;

/**
 * Prepares a checkout in a sandbox of its own, and runs the checks in their order. After each run, the tracked files are restored. A port
 * conflict shows as a failed `setup`, or as fewer background processes than the author's workspace has.
 */
async function runOnce(options: RunOptions, request: RunRequest, backgroundCount: number) {
  const { commit, checks, order, only, label, skipsInstallCache, fillBuilds } = request;
  const { environment, source, folder, report, signal } = options;
  await mkdir(folder, { recursive: true });
  // Programs print real paths.
  const root = join(await realpath(folder), 'run');
  const folders = { checkout: join(root, 'checkout'), home: join(root, 'home') };
  await deleteFolder(root);
  await using resources = new AsyncDisposableStack();
  resources.defer(() => deleteFolder(root));
  await mkdir(root);
  resources.use(await options.isolation.openSandbox({ writable: [root], usesFixedPath: true }));
  const absent = await source.checkOut(folders.checkout, commit);
  const builds = { checkedCommit: checks.length > 0 && !only && !order ? commit : undefined, fillBuilds };
  const workspace = resources.use(
    await environment.open({ ...folders, signal, skipsInstallCache, builds, ...(label && { label }) }),
  );
  const preparedMs = performance.now();
  const { steps } = workspace;
  const failedSteps = steps.filter(({ status, isOptional }) => status === 'failed' && !isOptional);
  const outcomes = new Map<Check, Outcome>();
  const texts = new Map<Check, string>();
  const repeats: Run[] = [];
  const preparations = new Map<string | undefined, Promise<Run | undefined>>();
  const changed = new Map<Check, readonly string[]>();
  const tracked = await rememberTrackedFiles(source, workspace);
  const runTests = order && (await prepareTests(order, { workspace, home: folders.home, tracked, report }));
  let hasConflict = backgroundCount > 0 && failedSteps.some(({ name }) => name === 'setup');
  for (const check of hasConflict || findBlockingStep(failedSteps) ? [] : checks) {
    report({ state: 'executing', notes: `check: ${check.name}` });
    const unprepared = await preparations.getOrInsertComputed(check.prepare, () =>
      prepareCheck(workspace, folders.home, check),
    );
    const times = check === checks.at(-1) ? request.times : undefined;
    const asked = { only, isRepeat: times !== undefined, timeoutMs: request.timeoutMs };
    for (let count = 1; count < (times ?? 1); count += 1) {
      repeats.push(unprepared ?? (await runCheck(workspace, folders.home, check, asked)));
      await tracked.restore();
    }
    const run = unprepared ?? (await runCheck(workspace, folders.home, check, asked));
    if (asked.isRepeat) repeats.push(run);
    const { text, ...outcome } = run;
    outcomes.set(check, { ...outcome, rewritten: await tracked.readRewritten() });
    texts.set(check, text);
    const paths = await tracked.restore();
    if (paths.length > 0) changed.set(check, paths);
  }
  const tested = hasConflict ? undefined : await runTests?.();
  const durationMs = performance.now() - preparedMs;
  if (backgroundCount > 0 && !hasConflict && steps.some(({ name }) => name === 'setup')) {
    await sleep(Math.max(0, preparedMs + SERVER_START_MS - performance.now()), undefined, { signal });
    hasConflict = (await workspace.countBackground()) < backgroundCount;
  }
  const missing = [...absent, ...failedSteps.map(describeStepWithOutput)];
  if (outcomes.size > 0) await workspace.saveBuilds();
  const run: CommitRun = {
    durationMs,
    steps,
    failedSteps,
    missing,
    outcomes,
    texts,
    prepared: tracked.prepared,
    repeats,
    changed,
    hasStoppedBackground: false,
    acceptance: tested,
  };
  return { run, hasConflict };
}
