/** Starts a Docker Engine in swarm mode for the tests, in its own folder. Disposing removes everything that it has left on the machine. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { access, constants, mkdtemp, readFile, rm } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';
import { dockerCommand } from '@whoosh/launcher';
import { OwnedProcess } from '@whoosh/servers';
import { until } from '@whoosh/testkit';
import { savedFirewall } from './firewall.ts';

const run = promisify(execFile);
const PROGRAMS = ['dockerd', 'containerd', 'runc', 'iptables', 'ip'];
const START_TIMEOUT_MS = 60_000;
const OUTPUT_KEPT_BYTES = 4_000;
/** What Docker creates beside its own folder. */
const LINKS = ['docker0', 'docker_gwbridge'];
/**
 * Without systemd, Linux shares the processor between sessions and top-level cgroups. All containers together would get as much as a single
 * server of another test, and requests to Gitea would time out.
 */
const OWN_SHARES = existsSync('/run/systemd/system') ? [] : ['--cgroup-parent=/'];
const LEFT_OVER = `If an earlier run was killed, unmount and delete ${join(tmpdir(), 'whoosh-swarm-*')}.`;

export interface Engine extends AsyncDisposable {
  readonly host: string;
  /** The end of what dockerd has printed. */
  readonly output: () => string;
}

/** No Docker Engine can run on this machine. */
export class NoEngine extends Error {
  override readonly name = 'NoEngine';
}

/** Throws {@link NoEngine} with all reasons why no engine can start here. */
export async function startEngine(docker: string): Promise<Engine> {
  const problems = await engineProblems();
  if (problems.length > 0) {
    throw new NoEngine(
      `No Docker Engine can start here: ${problems.join('; ')}. Or set DOCKER_HOST to a running one.`,
    );
  }
  await using started = new AsyncDisposableStack();
  const firewall = await savedFirewall();
  started.defer(async () => {
    for (const link of LINKS) await run('ip', ['link', 'delete', link]).catch(() => undefined);
    await firewall.restore();
  });
  const { host, output } = started.use(await startDockerd(docker, OWN_SHARES));
  const env = { ...process.env, DOCKER_HOST: host };
  // With only the first address, Docker would also listen on all others.
  const addresses = ['--advertise-addr', '127.0.0.1', '--listen-addr', '127.0.0.1:2377'];
  await dockerCommand(docker, ['swarm', 'init', ...addresses], { env });
  // Docker creates this network a moment later, and never while the VXLAN of a killed engine still exists.
  await until(async () => await dockerCommand(docker, ['network', 'inspect', 'docker_gwbridge'], { env }), {
    timeoutMs: START_TIMEOUT_MS,
    everyMs: 200,
    describe: () => `the networks of the swarm. ${LEFT_OVER}\n${output()}`,
  });
  const resources = started.move();
  return { host, output, [Symbol.asyncDispose]: async () => await resources.disposeAsync() };
}

/** Why no Docker Engine can start here. `others` are programs that the caller needs too, each with its Debian package. */
export async function engineProblems(others: Readonly<Record<string, string>> = {}): Promise<string[]> {
  const missing = await missingPrograms([...PROGRAMS, ...Object.keys(others)]);
  const packages = [PACKAGES, ...missing.flatMap((name) => others[name] ?? [])].join(' ');
  return [
    ...(process.platform === 'linux' ? [] : ['Docker Engine runs on Linux only']),
    ...(process.getuid?.() === 0 ? [] : ['starting a Docker Engine needs root']),
    ...(missing.length === 0
      ? []
      : [`missing: ${missing.join(', ')}. On Debian: apt-get install ${packages}`]),
  ];
}

/** Starts the program alone, and waits until it answers. Disposing also removes its folder. */
export async function startDockerd(docker: string, args: readonly string[] = []): Promise<Engine> {
  await using started = new AsyncDisposableStack();
  const directory = await mkdtemp(join(tmpdir(), 'whoosh-swarm-'));
  started.defer(async () => {
    await unmountBelow(directory);
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  });
  const host = `unix://${join(directory, 'docker.sock')}`;
  let output = '';
  const engine = await OwnedProcess.start({
    file: 'dockerd',
    args: [
      `--data-root=${join(directory, 'data')}`,
      `--exec-root=${join(directory, 'exec')}`,
      `--pidfile=${join(directory, 'dockerd.pid')}`,
      `--host=${host}`,
      ...args,
    ],
    onOutput: (chunk) => void (output = (output + chunk.toString()).slice(-OUTPUT_KEPT_BYTES)),
  });
  started.defer(async () => void (await engine.stop()));
  const hasEnded = engine.exited.then(() => {
    throw new NoEngine(`dockerd has ended:\n${output}`);
  });
  await Promise.race([untilAnswers(docker, host, () => output), hasEnded]);
  const resources = started.move();
  return { host, output: () => output, [Symbol.asyncDispose]: async () => await resources.disposeAsync() };
}

/** Waits for the engine at `host`. */
export async function untilAnswers(docker: string, host: string, output: () => string): Promise<void> {
  const env = { ...process.env, DOCKER_HOST: host };
  await until(
    async () => await dockerCommand(docker, ['version', '--format', '{{.Server.Version}}'], { env }),
    { timeoutMs: START_TIMEOUT_MS, everyMs: 200, describe: () => `the Docker Engine:\n${output()}` },
  );
}

/** Docker leaves some mounts behind when it ends. */
async function unmountBelow(directory: string): Promise<void> {
  const mounts = (await readFile('/proc/self/mounts', 'utf8'))
    .split('\n')
    .map((line) => line.split(' ')[1] ?? '');
  for (const mount of mounts.filter((path) => path.startsWith(directory)).toReversed()) {
    await run('umount', ['--lazy', mount]);
  }
}

export const PACKAGES = 'docker.io containerd runc iptables iproute2 mmdebstrap';

export async function missingPrograms(names: readonly string[]): Promise<string[]> {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const exists = async (name: string) =>
    await Promise.any(folders.map((folder) => access(join(folder, name), constants.X_OK))).then(
      () => true,
      () => false,
    );
  const found = await Promise.all(names.map(exists));
  return names.filter((_, index) => !found[index]);
}
