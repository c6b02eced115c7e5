/** Machines on which an operator has installed the package of WHOOSH, beside a Gitea. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { dockerProgram } from '@whoosh/launcher';
import { natsServerBinary } from '@whoosh/servers';
import { baseImages } from '../containers/base-images.ts';
import { engineProblems, NoEngine, startDockerd } from '../containers/engine.ts';
import { startNetwork } from './network.ts';
import { startSample } from './sample.ts';
import { startMachines, type SwarmMachine } from './swarm.ts';

const COMMAND_TIMEOUT_MS = 1_200_000;
const token = () => randomBytes(20).toString('hex');
export const GITEA_TOKENS = { operator: token(), dev: token() };
export const print = (line: string): void => console.log(`${new Date().toISOString()} ${line}`);

export interface Site {
  readonly directory: string;
  /** In no swarm yet. */
  readonly machines: readonly SwarmMachine[];
}

/** Runs a script as the operator, and returns its output. */
export type Shell = (script: string) => Promise<string>;

/** The machines reach no registry, so the engine at `DOCKER_HOST` builds their images. Without it, one starts for this. */
export async function startSite(resources: AsyncDisposableStack, count: number): Promise<Site> {
  const problems = await engineProblems({ nsenter: 'util-linux' });
  if (problems.length > 0) throw new NoEngine(`No machines can start here: ${problems.join('; ')}`);
  const docker = await dockerProgram();
  process.env['DOCKER_HOST'] ||= resources.use(
    await startDockerd(docker, ['--bridge=none', '--iptables=false']),
  ).host;
  const directory = await mkdtemp(join(tmpdir(), 'whoosh-machines-'));
  // PostgreSQL does not run as root.
  await chmod(directory, 0o755);
  resources.defer(async () => await rm(directory, { recursive: true, force: true, maxRetries: 5 }));
  const network = resources.use(await startNetwork());
  await startSample(resources, GITEA_TOKENS);
  const { machines } = resources.use(await startMachines(network, directory, docker, count));
  return { directory, machines };
}

/** Gives a machine the command and the images of the package that `make pack` has left in a checkout. */
export async function install({ directory }: Site, machine: SwarmMachine, checkout: string): Promise<Shell> {
  const docker = await dockerProgram();
  const base = await baseImages(docker, print);
  const home = join(directory, machine.name, 'home');
  await mkdir(home);
  const main = resolve(checkout, '.whoosh/pack/whoosh/dist/packages/launcher/src/main.js');
  await writeFile(join(home, 'whoosh'), `#!/bin/sh\nexec '${process.execPath}' '${main}' "$@"\n`, {
    mode: 0o755,
  });
  const env = {
    HOME: home,
    PATH: [home, dirname(process.execPath), dirname(docker), process.env['PATH']].join(delimiter),
    NATS_SERVER_BIN: await natsServerBinary(),
    NODE_IMAGE: base.node,
    NATS_IMAGE: base.nats,
    POSTGRES_IMAGE: base.postgres,
    // The engines share the processors of this computer.
    STACK_STEP_TIMEOUT: '10m',
  };
  const builder = { ...env, DOCKER_HOST: process.env['DOCKER_HOST'], DOCKER_BUILD_NETWORK: 'host' };
  const built = (await run('whoosh', ['stack', 'build'], builder)).match(/^\S+:\S+$/gm) ?? [];
  const copy = `docker save ${built.join(' ')} ${base.nats} ${base.postgres} | docker -H ${machine.host} load`;
  await run('sh', ['-c', copy], builder);
  return async (script) => await run(...(await machine.inside('sh', '-ec', `cd; ${script}`)), env);
}

async function run(file: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<string> {
  const child = spawn(file, args, { env, stdio: ['ignore', 'pipe', 'inherit'], timeout: COMMAND_TIMEOUT_MS });
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => {
    output += chunk.toString();
    process.stdout.write(chunk);
  });
  const [code] = (await once(child, 'close')) as [number | null];
  if (code !== 0) throw new Error(`${args.at(-1)} ended with code ${code}`);
  return output.trim();
}
