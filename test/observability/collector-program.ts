/** Builds the official OpenTelemetry Collector from the authors' source. `collector-build/go.sum` pins every byte of it. */
import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cacheDirectory, withProgress } from '@whoosh/servers';

export const COLLECTOR_PROGRAM = join(cacheDirectory, 'otelcol');

const BUILD_TIMEOUT_MS = 600_000;
/** The compiler is faster without optimisation and debug data. */
const BUILD_FLAGS = ['-trimpath', '-buildvcs=false', '-gcflags=all=-N -l -dwarf=false', '-ldflags=-s -w'];
const GO_OPTIONS = {
  cwd: join(import.meta.dirname, 'collector-build'),
  env: { ...process.env, CGO_ENABLED: '0', GOWORK: 'off' },
};

/** False without Go, and with a Go that is too old for `go.mod`. */
export function canBuildCollector(): boolean {
  return spawnSync('go', ['list', '-m'], { ...GO_OPTIONS, stdio: 'ignore' }).status === 0;
}

/** Go builds again only when the source has changed. */
export async function buildCollector(): Promise<void> {
  const args = ['build', ...BUILD_FLAGS, '-o', COLLECTOR_PROGRAM, '.'];
  await withProgress('building the OpenTelemetry Collector with Go (one to two minutes, once)', () =>
    promisify(execFile)('go', args, { ...GO_OPTIONS, timeout: BUILD_TIMEOUT_MS }),
  );
}
