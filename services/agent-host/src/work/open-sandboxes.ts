/** Decides what the sandboxes of a round may use of this machine. */
import { existsSync } from 'node:fs';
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
import { type Mount } from '../sandbox/domain/mounts.ts';
import { findMachineFiles, type MachineFiles } from '../sandbox/machine-files.ts';
import { FIRST_PROCESS } from '../sandbox/running-sandbox.ts';
import { useSandboxes } from '../sandbox/sandboxes.ts';
import { sandboxMemoryMib } from '@whoosh/lifecycle/config';
import { AGENT_PROGRAMS } from '../domain/adapters/adapters.ts';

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

/** Undefined with `WHOOSH_SANDBOX=off`. */
export async function openSandboxes({
  env,
  folder,
  isTrusted = true,
  log,
}: SandboxRound): Promise<AsyncDisposable | undefined> {
  if (env.WHOOSH_SANDBOX === 'off') return undefined;
  const { WHOOSH_AGENT_PROFILE: profile, WHOOSH_SANDBOX_PROGRAM: program } = env;
  const temporaryFolder = join(folder, 'sandbox-tmp');
  await deleteFolder(temporaryFolder);
  const paths = isTrusted ? [...env.WHOOSH_SANDBOX_PATHS, ...(profile?.sandbox?.paths ?? [])] : [];
  const ports = isTrusted
    ? [...env.WHOOSH_SANDBOX_PORTS.map(Number), ...(profile?.sandbox?.ports ?? [])]
    : [];
  const shared = {
    bubblewrap: findProgram(program, process.env['PATH']) ?? program,
    machine: machineFiles(env),
    limits: {
      memoryMib: sandboxMemoryMib(env.WHOOSH_SANDBOX_MEMORY_MAX_MIB),
      processes: env.WHOOSH_SANDBOX_PROCESSES_MAX,
    },
    temporaryFolder,
    readable: new Set(paths.map((path) => resolve(path))),
    ports: new Set(ports),
    texts: new Map<string, string>(),
  };
  return useSandboxes(shared, proxyOf(env, log));
}

/** The files in which the agent of this profile keeps the operator's login. It renews its tokens there. */
export function loginOf(profile: AgentProfile | undefined): Mount[] | undefined {
  if (profile?.login !== 'operator') return undefined;
  const { login = [], settings = [] } =
    LOGIN_FILES.find(({ command }) => command.test(profile.command.join(' '))) ?? {};
  const mounts = (names: readonly string[], access: Mount['access']) =>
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
      ...certificates.flatMap(([, value]) => value.split(delimiter)),
      process.env['NODE_COMPILE_CACHE'] ?? '',
    ],
    privateFolders: [homedir(), work, dirname(work), CODE].filter((path) => path !== '/tmp'),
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
