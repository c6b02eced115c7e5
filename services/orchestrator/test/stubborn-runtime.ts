import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { quietLog } from '@whoosh/testkit';
import { ProcessRuntime } from '../src/runtime/process/process-runtime.ts';

const STUBBORN = fileURLToPath(new URL('stubborn-agent.ts', import.meta.url));

interface StubbornRuntime extends AsyncDisposable {
  readonly runtime: ProcessRuntime;
  readonly stateDirectory: string;
}

/** Starts agents that register nowhere and send no StatusClaims, but end when they are asked to. Disposing ends them. */
export async function stubbornRuntime(): Promise<StubbornRuntime> {
  const stateDirectory = await mkdtemp(join(tmpdir(), 'whoosh-state-'));
  const runtime = await ProcessRuntime.open({
    stateDirectory,
    programs: { council: STUBBORN, team: STUBBORN },
    workDirectory: join(stateDirectory, 'work'),
    environment: { STOPS: 'true' },
    logs: { keptMs: 60_000, bytesMax: 1_000_000 },
    log: quietLog(),
  });
  return {
    runtime,
    stateDirectory,
    async [Symbol.asyncDispose]() {
      for (const { ref } of await runtime.list()) await runtime.remove(ref);
      await rm(stateDirectory, { recursive: true, force: true });
    },
  };
}
