/** Decides what the sandboxes of a round may use of this machine. */
import { existsSync, readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { homedir, networkInterfaces } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { type AgentProfile, machineVariables } from '@whoosh/agent-profiles';
import { deleteFolder } from '@whoosh/lifecycle';
import { parseNetwork } from '@whoosh/lifecycle/allowed-addresses';
import { companyProxyOf, EgressMetrics, EgressProxy, proxySettings } from '@whoosh/lifecycle/egress';
import { type Log, Registry } from '@whoosh/lifecycle/telemetry';
import { type StartEnv } from '../config.ts';
import { LOGIN_FILES, LOGIN_HOSTS } from '../domain/logins.ts';
import { toolchainFolders, toolEnvironment } from '../environment/machine.ts';
import { findProgram } from '../environment/programs.ts';
import { bubblewrap } from '../sandbox/bubblewrap/bubblewrap.ts';
import { findMachineFiles, type MachineFiles } from '../sandbox/bubblewrap/machine-files.ts';
import { FIRST_PROCESS, type Isolation, type OwnFiles } from '../sandbox/isolation.ts';
import { landlock, landlockProblem } from '../sandbox/landlock/landlock.ts';
import { useSandboxes } from '../sandbox/sandboxes.ts';
import { sandboxMemoryMib } from '@whoosh/lifecycle/config';
import { AGENT_PROGRAMS } from '../domain/adapters/adapters.ts';
import { RoundFailure } from '../domain/round-failure.ts';
import { certificateFiles, SETTINGS_FILES } from '../domain/environment/operator-settings.ts';
import { openTemporaryRoot, SYSTEM_FOLDERS } from '../sandbox/temporary-folders.ts';

/** The compiled programs mirror the repository. */
const CODE = resolve(dirname(FIRST_PROCESS), '../../../../..');
/** A checkout of WHOOSH also has its settings and its data. */
const CODE_PARTS = ['services', 'packages', 'chunks', 'node_modules', 'package.json'];
const CERTIFICATES = /^(?:\w*SSL_CERT_(?:FILE|DIR)|\w+_(?:CA_CERTS|CA_BUNDLE|CAINFO|CAFILE|CERT))$/i;

export interface SandboxRound {
  readonly env: Readonly<StartEnv>;
  readonly folder: string;
  /** False for the code of an outsider. It gets nothing that the operator has added. */
  readonly isTrusted?: boolean;
  readonly log: Log;
}

/** Whether the code of an outsider may run. */
export function isIsolated(
  env: Pick<StartEnv, 'WHOOSH_AGENT_ISOLATED' | 'WHOOSH_SANDBOX' | 'WHOOSH_AGENT_PROFILE'>,
): boolean {
  return (
    env.WHOOSH_AGENT_ISOLATED ||
    (env.WHOOSH_SANDBOX === 'on' && env.WHOOSH_AGENT_PROFILE?.login !== 'operator')
  );
}

/** Opens the temporary folders of a round, and its sandboxes unless everything runs beside the host. */
export async function openSandboxes({
  env,
  folder,
  isTrusted = true,
  log,
}: SandboxRound): Promise<AsyncDisposable> {
  const isolation = env.WHOOSH_SANDBOX === 'on' ? onMachine(env, log) : await inContainer(env, log);
  await using resources = new AsyncDisposableStack();
  // Under Landlock, only the work folder is hidden from the other sandboxes.
  const isLandlock = isolation !== undefined && env.WHOOSH_SANDBOX !== 'on';
  const parents = [...(isLandlock ? [] : SYSTEM_FOLDERS), env.WHOOSH_WORK_DIR];
  resources.use(await openTemporaryRoot(folder, parents, log));
  if (isolation === undefined) return resources.move();
  const { WHOOSH_AGENT_PROFILE: profile } = env;
  const temporaryFolder = join(folder, 'sandbox-tmp');
  await deleteFolder(temporaryFolder);
  const paths = isTrusted ? [...env.WHOOSH_SANDBOX_PATHS, ...(profile?.sandbox?.paths ?? [])] : [];
  const ports = isTrusted
    ? [...env.WHOOSH_SANDBOX_PORTS.map(Number), ...(profile?.sandbox?.ports ?? [])]
    : [];
  const readable = new Set(paths.map((path) => resolve(path)));
  resources.use(useSandboxes({ isolation, temporaryFolder, readable, ports: new Set(ports) }));
  return resources.move();
}

function onMachine(env: Readonly<StartEnv>, log: Log): Isolation {
  const { WHOOSH_SANDBOX_PROGRAM: program } = env;
  return bubblewrap({
    program: findProgram(program, process.env['PATH']) ?? program,
    machine: machineFiles(env),
    limits: {
      memoryMib: sandboxMemoryMib(env.WHOOSH_SANDBOX_MEMORY_MAX_MIB),
      processes: env.WHOOSH_SANDBOX_PROCESSES_MAX,
    },
    proxy: proxyOf(env, log),
  });
}

async function inContainer(env: Readonly<StartEnv>, log: Log): Promise<Isolation | undefined> {
  const { WHOOSH_DOCKER_SANDBOX: mode, WHOOSH_WORK_DIR: work } = env;
  if (env.WHOOSH_AGENT_RUNTIME !== 'swarm' || mode === 'off') return undefined;
  const problem = await landlockProblem();
  if (problem === undefined) {
    await mkdir(work, { recursive: true, mode: 0o700 });
    return landlock(work);
  }
  if (mode === 'on')
    throw new RoundFailure(`WHOOSH_DOCKER_SANDBOX is on, and no sandbox can start. ${problem}`);
  log.warn({ problem }, 'no sandbox in this container: its programs can use the token of the host');
  return undefined;
}

/** The files in which the agent of this profile keeps the operator's login. It renews its tokens there. */
export function loginOf(profile: AgentProfile | undefined): OwnFiles['login'] {
  if (profile?.login !== 'operator') return undefined;
  const { login = [], settings = [] } =
    LOGIN_FILES.find(({ command }) => command.test(profile.command.join(' '))) ?? {};
  const mounts = (names: readonly string[], access: 'read' | 'write') =>
    names.map((name) => ({ path: join(homedir(), name), access }));
  return [...mounts(login, 'write'), ...mounts(settings, 'read')].filter(({ path }) => existsSync(path));
}

function machineFiles({
  WHOOSH_AGENT_PROFILE: profile,
  WHOOSH_WORK_DIR: work,
}: Readonly<StartEnv>): MachineFiles {
  const variables = toolEnvironment('/');
  const agentPath = profile?.variables['PATH'] ?? process.env['PATH'];
  const servers = Object.values(profile?.mcp_servers ?? {}).flatMap((server) =>
    'command' in server ? server.command : [],
  );
  const words = profile === undefined ? [] : [...profile.command, ...servers, ...AGENT_PROGRAMS];
  const certificates = Object.entries(machineVariables(process.env)).filter(([name]) =>
    CERTIFICATES.test(name),
  );
  return findMachineFiles({
    path: [variables['PATH'], profile?.variables['PATH']].flatMap((path) => path?.split(delimiter) ?? []),
    programs: [
      process.execPath,
      ...words.flatMap((word) => (word.includes('/') ? word : (findProgram(word, agentPath) ?? []))),
    ],
    paths: [
      ...CODE_PARTS.map((name) => join(CODE, name)),
      ...toolchainFolders(variables),
      process.env['NODE_COMPILE_CACHE'] ?? '',
    ],
    certificates: [
      ...certificates.flatMap(([, value]) => value.split(delimiter)),
      ...certificatesInSettings(),
    ],
    privateFolders: [homedir(), work, dirname(work), CODE].filter((path) => path !== '/tmp'),
  });
}

function certificatesInSettings(): string[] {
  return SETTINGS_FILES.flatMap(({ path, keep }) => {
    const file = join(homedir(), path);
    return existsSync(file) ? certificateFiles(keep(readFileSync(file, 'utf8'))) : [];
  });
}

function proxyOf(env: Readonly<StartEnv>, log: Log): EgressProxy {
  const { provider, login } = env.WHOOSH_AGENT_PROFILE ?? {};
  const hosts = login === 'operator' && provider ? LOGIN_HOSTS[provider] : [];
  const { rules, addresses } = proxySettings({
    ...env,
    WHOOSH_AGENT_EGRESS_ALLOW: [...env.WHOOSH_AGENT_EGRESS_ALLOW, ...hosts],
  });
  const own = Object.values(networkInterfaces()).flatMap((list = []) =>
    list.flatMap(({ cidr }) => cidr ?? []),
  );
  return new EgressProxy({
    rules,
    addresses: { ...addresses, internal: own.map(parseNetwork) },
    companyProxy: companyProxyOf(process.env),
    metrics: new EgressMetrics(new Registry()),
    log,
  });
}
