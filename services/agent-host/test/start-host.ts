import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { mkdtemp, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type AgentProfile } from '@whoosh/agent-profiles';
import { readProfiles } from '@whoosh/agent-profiles/read';
import { killProcessesWith } from '@whoosh/lifecycle';
import { bundledProgram, compiledProgram, INHERITED_VARIABLES, sharePythonLayer } from '@whoosh/testkit';
import { type Step } from './step.ts';
import { type TestGateway } from './test-gateway.ts';

const SCRIPTED_AGENT = await bundledProgram(fileURLToPath(new URL('./scripted-agent.ts', import.meta.url)));
const MAIN = compiledProgram(fileURLToPath(new URL('../src/main.ts', import.meta.url)));

export interface RoundOptions {
  readonly profile?: AgentProfile;
  readonly role?: string;
  readonly round?: number;
  /** To continue the work of an earlier process. */
  readonly workFolder?: string;
  readonly env?: Readonly<Record<string, string>>;
}

export interface HostOptions extends RoundOptions {
  readonly natsUrl: string;
  readonly user?: { readonly uid: number; readonly gid: number } | undefined;
  /** A program that starts the host. */
  readonly launcher?: readonly string[] | undefined;
}

export function builtinProfile(): AgentProfile {
  const [profile] = readProfiles({ WHOOSH_AGENT: 'builtin' }).profiles;
  if (profile === undefined) throw new Error('the built-in profile is missing');
  return profile;
}

/** An agent that does these steps, one per prompt. */
export function scriptedProfile(steps: readonly Step[], change: Partial<AgentProfile> = {}): AgentProfile {
  const command = ['{node}', SCRIPTED_AGENT];
  const variables = { ...builtinProfile().variables, SCRIPT: JSON.stringify({ steps }) };
  return { ...builtinProfile(), id: 'scripted', command, variables, ...change };
}

/** Creates the folders and the settings of one host. Dispose ends the programs of its round, and deletes the folders. */
export async function prepareHost(gateway: TestGateway, options: RoundOptions) {
  const directory = await mkdtemp(join(tmpdir(), 'whoosh-host-'));
  const { profile = builtinProfile(), role = 'executor', round = 1 } = options;
  const workFolder = options.workFolder ?? join(directory, 'work');
  const cache = join(directory, 'work/cache');
  const python = sharePythonLayer(cache);
  const attempt = `${gateway.task.task_id}.${gateway.task.attempt}`;
  const runId = options.env?.['WHOOSH_AGENT_RUN_ID'];
  const hasSandbox = [options.env?.['WHOOSH_SANDBOX'], options.env?.['WHOOSH_DOCKER_SANDBOX']].includes('on');
  const folder = join(workFolder, attempt, role, hasSandbox ? 'sandbox' : '');
  return {
    directory,
    settings: {
      CHORUS_AGENT_NAME: role,
      // A run kills all processes that carry the id of its agent, also those of another test.
      CHORUS_AGENT_ID: runId === undefined ? `team-${role}` : `run-${runId}`,
      CHORUS_TASK_ID: gateway.task.task_id,
      ...(gateway.council === undefined
        ? { CHORUS_TEAM_ID: '00000000-0000-4000-8000-000000000002' }
        : { CHORUS_COUNCIL_ID: gateway.council.id }),
      CHORUS_BACKBEAT_CLUSTER_ID: 'c',
      WHOOSH_ENDPOINT: gateway.url,
      WHOOSH_AGENT_TOKEN: 'join-token',
      WHOOSH_AGENT_PROFILE: JSON.stringify(profile),
      WHOOSH_ROUND: String(round),
      WHOOSH_WORK_DIR: workFolder,
      ...options.env,
    },
    workFolder,
    /** The folder of this role, with `home` and `checkout`. */
    folder,
    /** The prompts that the scripted agent got. */
    prompts: () => {
      const prompts = join(folder, 'home/prompts');
      return existsSync(prompts)
        ? readdirSync(prompts).map((name) => readFileSync(join(prompts, name), 'utf8'))
        : [];
    },
    async [Symbol.asyncDispose]() {
      await killProcessesWith('WHOOSH_RUN', `${attempt}.${role}`);
      python[Symbol.dispose]();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/**
 * Starts an agent host as the orchestrator does. Dispose kills it and deletes its folders. `startRound` is cheaper for a test that needs no
 * signal, beat, registration or other user.
 */
export async function startHost(gateway: TestGateway, options: HostOptions) {
  const prepared = await prepareHost(gateway, options);
  const [program, ...args] = [...(options.launcher ?? []), process.execPath, MAIN];
  const child = spawn(program, args, {
    ...options.user,
    env: {
      ...INHERITED_VARIABLES,
      HOME: prepared.directory,
      WHOOSH_ADMIN_PORT: '0',
      WHOOSH_AGENT_HOST_ADMIN_PORT: '0',
      // Another user may not reach the temporary folder of the tests.
      ...(options.user === undefined && { WHOOSH_ADMIN_PORTS_FILE: join(prepared.directory, 'admin.json') }),
      WHOOSH_OPENTELEMETRY_ENABLED: 'false',
      CHORUS_BACKBEAT_NATS_URL: options.natsUrl,
      ...prepared.settings,
    },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  const crash = async () => {
    child.kill('SIGKILL');
    await exited;
  };
  let output = '';
  child.stdout.on('data', (chunk) => (output += String(chunk)));
  return {
    ...prepared,
    child,
    exited,
    log: () => output,
    adminUrl: async () =>
      (JSON.parse(await readFile(join(prepared.directory, 'admin.json'), 'utf8')) as { url: string }).url,
    /** Kills the host and leaves its coding agent running. */
    crash,
    async [Symbol.asyncDispose]() {
      await crash();
      await prepared[Symbol.asyncDispose]();
    },
  };
}
