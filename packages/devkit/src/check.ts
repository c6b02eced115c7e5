/**
 * `make check`, `make test` and `make test-unit`: runs the steps that the arguments name, and ends with a summary. `checks` stands for
 * types, lint, format and layers. Every other argument is a project of vitest. Each step runs even when one before it has failed.
 */
import { checkSteps, type StepResult } from './checks/check-steps.ts';
import { runStep } from './checks/run-step.ts';
import { reportResults, runTests } from './checks/run-tests.ts';
import { natsServerBinary } from './nats-server-binary.ts';

const INTERRUPTED = 130;
const WITHOUT_SERVERS = new Set(['checks', 'unit', 'tidy']);

const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM'] as const) process.on(name, () => stop.abort());
const { signal } = stop;

const results: StepResult[] = [];
for (const name of process.argv.slice(2)) {
  if (!WITHOUT_SERVERS.has(name)) process.env['NATS_SERVER_BIN'] = await natsServerBinary();
  const steps =
    name === 'checks'
      ? checkSteps.map((step) => () => runStep(step, { signal }))
      : [() => runTests(name, { signal })];
  for (const step of steps) {
    if (!signal.aborted) results.push(await step());
    if (signal.aborted) process.exit(INTERRUPTED);
  }
}
process.exit(reportResults(results));
