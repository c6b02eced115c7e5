/** Runs checks in a fresh checkout of one commit. */
import { mkdir, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { deleteFolder } from '@whoosh/lifecycle';
import { type Check } from '@whoosh/repository-rules';
import { prepareTests } from './acceptance/run-tests.ts';
import { type Outcome, type Run } from './domain/outcome.ts';
import { describeStepWithOutput, findBlockingStep } from './domain/preparation.ts';
import { runCheck } from './run-check.ts';
import { rememberTrackedFiles } from './tracked-files.ts';
import { type BackgroundProcesses, type ChecksOptions, type RunRequest, type CommitRun } from './types.ts';

/** A server whose port is taken needs a moment to notice it and to end. */
const SERVER_START_MS = 1_000;

/** When a server of the agent's workspace holds a fixed port, the checks would test that server. Then it ends, and they run again. */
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

/** Runs the checks where no agent has a workspace. */
export async function runChecksAlone(options: RunOptions, request: RunRequest): Promise<CommitRun> {
  return (await runOnce(options, request, 0)).run;
}

type RunOptions = Pick<
  ChecksOptions,
  'environment' | 'isolation' | 'source' | 'folder' | 'report' | 'signal'
>;

async function runOnce(options: RunOptions, request: RunRequest, processesBeside: number) {
  const { commit, checks, order, only, label, skipsInstallCache } = request;
  const { environment, source, folder, report, signal } = options;
  await mkdir(folder, { recursive: true });
  // Programs print real paths.
  const root = join(await realpath(folder), 'run');
  const place = { checkout: join(root, 'checkout'), home: join(root, 'home') };
  await deleteFolder(root);
  await using resources = new AsyncDisposableStack();
  resources.defer(() => deleteFolder(root));
  await mkdir(root);
  resources.use(await options.isolation.openSandbox({ writable: [root] }));
  const absent = await source.checkOut(place.checkout, commit);
  const workspace = resources.use(
    await environment.open({ ...place, signal, skipsInstallCache, ...(label && { label }) }),
  );
  const preparedMs = performance.now();
  const { steps } = workspace;
  const failedSteps = steps.filter(({ status }) => status === 'failed');
  const outcomes = new Map<Check, Outcome>();
  const texts = new Map<Check, string>();
  const repeats: Run[] = [];
  const changed = new Map<Check, readonly string[]>();
  const tracked = await rememberTrackedFiles(source, workspace);
  const runTests = order && (await prepareTests(order, { workspace, home: place.home, tracked, report }));
  let hasConflict = processesBeside > 0 && failedSteps.some(({ name }) => name === 'setup');
  for (const check of hasConflict || findBlockingStep(failedSteps) ? [] : checks) {
    report({ state: 'executing', notes: `check: ${check.name}` });
    const times = check === checks.at(-1) ? request.times : undefined;
    const asked = { only, isRepeat: times !== undefined };
    for (let count = 1; count < (times ?? 1); count += 1) {
      repeats.push(await runCheck(workspace, place.home, check, asked));
      await tracked.restore();
    }
    const run = await runCheck(workspace, place.home, check, asked);
    if (asked.isRepeat) repeats.push(run);
    const { text, ...outcome } = run;
    outcomes.set(check, { ...outcome, rewritten: await tracked.readRewritten() });
    texts.set(check, text);
    const paths = await tracked.restore();
    if (paths.length > 0) changed.set(check, paths);
  }
  const tested = hasConflict ? undefined : await runTests?.();
  if (processesBeside > 0 && !hasConflict && steps.some(({ name }) => name === 'setup')) {
    await sleep(Math.max(0, preparedMs + SERVER_START_MS - performance.now()), undefined, { signal });
    hasConflict = (await workspace.countBackground()) < processesBeside;
  }
  const missing = [...absent, ...failedSteps.map(describeStepWithOutput)];
  const run: CommitRun = {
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
