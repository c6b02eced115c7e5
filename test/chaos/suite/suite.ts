/**
 * `make chaos PART=suite SEED=7`: the whole suite with three NATS servers and two PostgreSQL servers, while people and clients use it and
 * faults happen: each process is killed, suspended and restarted once, and each other fault happens once. It needs Linux, root, and the Debian
 * packages iproute2, nftables and libfaketime. `WITHOUT=clock_jump,forgotten_nats_connections` leaves out faults, `FAULT=fail_over,monitor`
 * selects them, both by kind or process. `FAULTS=5` sets their number. `PATIENCE=2` doubles the time for recoveries, for a busy machine.
 * `KEEP=600` leaves a suite with violations running for this many seconds, to examine it. As root, the run has its own namespaces: then its
 * disks can be full, its network can forget connections, and nothing of it stays.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { giteaBinary, natsServerBinary } from '@whoosh/servers';

const INSIDE = fileURLToPath(new URL('suite-inside.ts', import.meta.url));
const NAMESPACES = ['--mount', '--pid', '--net', '--fork', '--mount-proc', '--kill-child'];

if (process.platform !== 'linux') {
  console.log('  FAIL suite: it finds the processes of agents in /proc, so it needs Linux');
  process.exit(1);
}
// Inside of the namespaces, nothing can be downloaded.
process.env['NATS_SERVER_BIN'] = await natsServerBinary();
process.env['GITEA_BIN'] = await giteaBinary();
const hasNamespaces =
  process.getuid?.() === 0 &&
  spawnSync('unshare', [...NAMESPACES, 'ip', 'link', 'set', 'lo', 'up']).status === 0;
const directory = await mkdtemp(join(tmpdir(), 'whoosh-chaos-'));
// PostgreSQL runs as another user than root.
await chmod(directory, 0o755);
const command = [process.execPath, INSIDE, directory, hasNamespaces ? 'isolated' : 'shared'];
const [file = '', ...args] = hasNamespaces ? ['unshare', ...NAMESPACES, ...command] : command;
const child = spawn(file, args, {
  // Everything that the run writes is in its folder.
  env: { ...process.env, TMPDIR: directory },
  stdio: ['pipe', 'inherit', 'inherit'],
});
// Inside, the end of the standard input ends the run.
const interrupt = (): void => void child.stdin.end();
process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
const [code] = (await once(child, 'exit')) as [number | null];
await rm(directory, { recursive: true, force: true });
process.exit(code ?? 1);
