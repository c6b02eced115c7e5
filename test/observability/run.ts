/**
 * `make test-observability`: a real Prometheus tests the alerts, reads all services of a WHOOSH that works, and answers every query of the
 * dashboards. A real OpenTelemetry Collector receives the trace of a task. Without Prometheus, or without Go to build the collector, the
 * exit code is 69.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { repositoryRoot } from '@whoosh/devkit';
import { buildCollector, canBuildCollector } from './collector-program.ts';

/** Tells the continuous integration that nothing was tested. */
const PROGRAM_MISSING = 69;

const missing = ['prometheus', 'promtool'].filter(
  (program) => spawnSync(program, ['--version'], { stdio: 'ignore' }).error !== undefined,
);
const reasons = [
  ...(missing.length > 0
    ? [`${missing.join(' and ')} is not on PATH. Install the Debian package prometheus.`]
    : []),
  ...(canBuildCollector()
    ? []
    : [
        'the build of the OpenTelemetry Collector needs Go 1.26 or newer on PATH. Install it from https://go.dev/dl.',
      ]),
];
for (const reason of reasons) console.error(`NOT TESTED: alerts, dashboards and traces, because ${reason}`);
if (reasons.length > 0) process.exit(PROGRAM_MISSING);

await buildCollector();
const vitest = spawn('vitest', ['run', '--project', 'observability'], {
  cwd: repositoryRoot,
  stdio: 'inherit',
});
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => vitest.kill(signal));
const [code] = (await once(vitest, 'exit')) as [number | null];
process.exit(code ?? 1);
