/**
 * `make test-observability`: a real Prometheus tests the alerts, reads all services of a WHOOSH that works, and answers every query of the
 * dashboards. A real OpenTelemetry Collector receives the trace of a task. Without Prometheus, or without Go to build the collector, the
 * exit code is 69.
 */
import { spawnSync } from 'node:child_process';
import { reportResults, runTests } from '@whoosh/devkit/run-tests';
import { buildCollector, canBuildCollector } from './collector-program.ts';

/** Tells a script that nothing was tested. */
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
        'the build of the OpenTelemetry Collector needs Go 1.27 or newer on PATH. Install it from https://go.dev/dl.',
      ]),
];
for (const reason of reasons) console.error(`NOT TESTED: alerts, dashboards and traces, because ${reason}`);
if (reasons.length > 0) process.exit(PROGRAM_MISSING);

await buildCollector();
process.exit(reportResults([await runTests('observability')]));
