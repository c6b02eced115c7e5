/** `make status`: lists the processes, whether they are ready, and their addresses. Exit code 1 when one is not ready. */
import { readDevSettings } from '../run/dev-settings.ts';
import { loadEnvironment } from '../files/load-environment.ts';
import { giteaSignIn, readDevFile } from '../run/dev-file.ts';
import { runStateFile } from '../run/start-dev-run.ts';
import { isRunning } from '../processes/process-identity.ts';
import { readRunState, runningSupervisor } from '../processes/run-state.ts';

const probeTimeoutMs = 2_000;
// `make status | head` closes the pipe early.
process.stdout.on('error', () => process.exit(0));
const { directory } = readDevSettings(loadEnvironment());
const stateFile = runStateFile(directory);

if ((await runningSupervisor(stateFile)) === undefined) {
  console.log('WHOOSH does not run. Start it with `make run-dev`.');
  process.exit(1);
}
const [state, file] = [await readRunState(stateFile), await readDevFile(directory)];
let allReady = true;
for (const entry of state?.processes ?? []) {
  const admin = file?.admin[entry.name];
  const verdict = (await isRunning(entry)) ? await probe(admin) : 'gone';
  allReady &&= verdict === 'ready' || verdict === 'running';
  console.log(
    `${entry.name.padEnd(14)} ${String(entry.pid).padStart(8)}  ${verdict.padEnd(10)} ${admin ?? ''}`,
  );
}
if (file !== undefined) console.log(`\npage ${file.page_url}`);
const signIn = file && giteaSignIn(file);
if (signIn !== undefined) console.log(`Gitea ${signIn}`);
process.exit(allReady ? 0 : 1);

async function probe(admin: string | undefined): Promise<string> {
  if (admin === undefined) return 'running';
  try {
    const reply = await fetch(`${admin}/ready`, { signal: AbortSignal.timeout(probeTimeoutMs) });
    if (reply.ok) return 'ready';
    const { failing = {} } = (await reply.json()) as { failing?: Record<string, string> };
    return `not ready (${Object.entries(failing)
      .map(([name, why]) => `${name}: ${why}`)
      .join('; ')})`;
  } catch (cause) {
    return `no answer (${cause instanceof Error ? cause.message : String(cause)})`;
  }
}
