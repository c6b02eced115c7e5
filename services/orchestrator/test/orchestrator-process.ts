/** Runs the service in a process that a test can kill, and lists the agents that it started on this machine. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { compiledProgram, INHERITED_VARIABLES } from '@whoosh/testkit';
import { CLUSTER, JWT_SECRET, type TestEnvironment } from './test-environment.ts';

const MAIN = compiledProgram(fileURLToPath(new URL('../src/main.ts', import.meta.url)));
const run = promisify(execFile);
const PS_BYTES_MAX = 16 * 1024 * 1024;

export interface OrchestratorProcess extends AsyncDisposable {
  readonly stateDirectory: string;
  start(): ChildProcess;
  /** Resolves when the process has ended. */
  kill(signal: NodeJS.Signals): Promise<void>;
  /** `<deployment>.<generation>` of every running agent process, whether it has files or not. */
  runningAgents(): Promise<{ ref: string; pid: number }[]>;
  logs(): Promise<string>;
}

/** @param variables in addition to the common ones */
export async function startOrchestratorProcess(
  environment: TestEnvironment,
  endpoint: string,
  variables: Readonly<Record<string, string>> = {},
): Promise<OrchestratorProcess> {
  const stateDirectory = await mkdtemp(join(tmpdir(), 'whoosh-state-'));
  let current: ChildProcess | undefined;
  const output: string[] = [];

  const orchestrator: OrchestratorProcess = {
    stateDirectory,
    start() {
      current = spawn(process.execPath, [MAIN], {
        env: { ...processVariables(environment, endpoint, stateDirectory), ...variables },
        stdio: ['ignore', 'pipe', 'pipe'],
      });
      for (const stream of [current.stdout, current.stderr])
        stream?.on('data', (chunk) => output.push(String(chunk)));
      return current;
    },
    async kill(signal) {
      const process_ = current;
      current = undefined;
      if (process_ === undefined || process_.exitCode !== null || process_.signalCode !== null) return;
      const gone = once(process_, 'exit');
      process_.kill(signal);
      await gone;
    },
    async runningAgents() {
      return await agentsOf(stateDirectory);
    },
    async logs() {
      const directory = join(stateDirectory, 'agents');
      const names = (await readdir(directory).catch(() => [])).filter((name) => name.endsWith('.log'));
      const texts = await Promise.all(names.map(async (name) => readFile(join(directory, name), 'utf8')));
      return [...output, ...texts].join('\n');
    },
    async [Symbol.asyncDispose]() {
      await orchestrator.kill('SIGKILL');
      // Safe by pid: the environment of these processes names the folder of this test.
      for (const { pid } of await agentsOf(stateDirectory)) process.kill(pid, 'SIGKILL');
      await rm(stateDirectory, { recursive: true, force: true });
    },
  };
  return orchestrator;
}

function processVariables(
  environment: TestEnvironment,
  endpoint: string,
  stateDirectory: string,
): NodeJS.ProcessEnv {
  return {
    ...INHERITED_VARIABLES,
    HOME: process.env['HOME'],
    NATS_URL: environment.natsUrl,
    WHOOSH_DATABASE_URL: environment.databaseUrl,
    WHOOSH_DATABASE_AUTO_MIGRATE: 'false',
    WHOOSH_DATABASE_MAX_OPEN_CONNS: '5',
    WHOOSH_BACKBEAT_CLUSTER_ID: CLUSTER,
    WHOOSH_AUTH_JWT_SECRET: JWT_SECRET,
    WHOOSH_AGENT_RUNTIME: 'process',
    // The environment of a spare does not name its lease.
    WHOOSH_AGENT_SPARE_HOST: 'false',
    WHOOSH_AGENT_ENDPOINT: endpoint,
    WHOOSH_STATE_DIR: stateDirectory,
    WHOOSH_WORK_DIR: join(stateDirectory, 'work'),
    WHOOSH_OPENTELEMETRY_ENABLED: 'false',
    WHOOSH_ADMIN_PORT: '0',
    LOG_LEVEL: 'info',
  };
}

/** Finds agents by the lease that their environment names. `ps` prints the environment on Linux and macOS. */
async function agentsOf(stateDirectory: string): Promise<{ ref: string; pid: number }[]> {
  const { stdout } = await run('ps', ['axeww', '-o', 'pid=,command='], { maxBuffer: PS_BYTES_MAX });
  const prefix = `WHOOSH_AGENT_RECORD=${join(stateDirectory, 'agents')}/`;
  return stdout.split('\n').flatMap((line) => {
    const at = line.indexOf(prefix);
    if (at === -1) return [];
    const ref = line.slice(at + prefix.length).split('.json', 1)[0] ?? '';
    return [{ ref, pid: Number.parseInt(line, 10) }];
  });
}
