/**
 * `make check`, `make test` and its parts: runs the steps that the arguments name, and ends with a summary. `checks` stands for
 * types, lint, format and layers. Every other argument is a project of vitest. Each step runs even when one before it has failed.
 * With a single project, `TESTS` selects files.
 */
import { type CheckStep, checkSteps, type StepResult } from './checks/check-steps.ts';
import { provideGitLfs } from './checks/git-lfs.ts';
import { runStep } from './checks/run-step.ts';
import { reportResults, runTests, selectedFiles } from './checks/run-tests.ts';
import { natsServerBinary } from '@whoosh/launcher';

const INTERRUPTED = 130;
const WITHOUT_SERVERS = new Set(['checks', 'unit', 'tidy']);

const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM'] as const) process.on(name, () => stop.abort());
const { signal } = stop;

const names = process.argv.slice(2);
const files = names.length === 1 ? selectedFiles() : [];
const results: StepResult[] = [];
for (const name of names) {
  if (!WITHOUT_SERVERS.has(name)) process.env['NATS_SERVER_BIN'] = await natsServerBinary();
  if (name === 'integration' || name === 'e2e') await provideGitLfs(console.log);
  if (name === 'checks') results.push(...(await runChecks()));
  else if (!signal.aborted) results.push(await runTests(name, { signal, files }));
  if (signal.aborted) process.exit(INTERRUPTED);
}
process.exit(reportResults(results));

async function runChecks(): Promise<StepResult[]> {
  const inTurn = async (steps: readonly CheckStep[]) => {
    const done: StepResult[] = [];
    for (const step of steps) if (!signal.aborted) done.push(await runStep(step, { signal }));
    return done;
  };
  const groups = Map.groupBy(checkSteps, ({ isConcurrent }) => isConcurrent);
  return (await Promise.all(groups.values().map(inTurn))).flat();
}
