/** Decides what the sandboxes of a round may use of this machine. */
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { type AgentProfile } from '@whoosh/agent-profiles';
import { deleteFolder } from '@whoosh/lifecycle';
import { LANDLOCK_ABI } from '@whoosh/lifecycle/container-host';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { findProgram, machineProxy, machineSandbox } from '@whoosh/workspace';
import {
  containerBackend,
  type Isolation,
  landlockAbi,
  noSandbox,
  type OwnFiles,
  type SandboxBackend,
  sandboxIsolation,
  SYSTEM_FOLDERS,
  TemporaryFolders,
} from '@whoosh/workspace/isolation';
import { AGENT_PROGRAMS } from '../coding-agent/domain/adapters/adapters.ts';
import { LOGIN_FILES, LOGIN_HOSTS } from '../coding-agent/domain/logins.ts';
import { type StartEnv } from '../config.ts';
import { RoundFailure } from '../results/round-failure.ts';
import { type FolderLimit } from './folder-limit.ts';
import { watchProxy } from './proxy-outage.ts';

export interface SandboxRound {
  readonly env: Readonly<StartEnv>;
  readonly folder: string;
  readonly limit: Pick<FolderLimit, 'include'>;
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
export async function openIsolation({
  env,
  folder,
  limit,
  isTrusted = true,
  log,
}: SandboxRound): Promise<Isolation> {
  const backend = env.WHOOSH_SANDBOX === 'on' ? onMachine(env, log) : await inContainer(env, log);
  const temporaryFolder = join(folder, 'sandbox-tmp');
  if (backend !== undefined) await deleteFolder(temporaryFolder);
  // In a container, only the work folder is hidden from the other sandboxes.
  const hasNoMounts = backend !== undefined && env.WHOOSH_SANDBOX !== 'on';
  const temporary = await TemporaryFolders.open(
    folder,
    [...(hasNoMounts ? [] : SYSTEM_FOLDERS), env.WHOOSH_WORK_DIR],
    log,
  );
  limit.include(temporary);
  // On a machine, the variable names a proxy of the operator, and each sandbox has its own in this process.
  const proxy = isInContainer(env) ? process.env['HTTPS_PROXY'] : undefined;
  const watched = proxy ? { ruleOutOutage: watchProxy(proxy) } : {};
  if (backend === undefined) return { ...noSandbox(temporary), ...watched };
  const { WHOOSH_AGENT_PROFILE: profile } = env;
  const paths = isTrusted ? [...env.WHOOSH_SANDBOX_PATHS, ...(profile?.sandbox?.paths ?? [])] : [];
  const ports = isTrusted
    ? [...env.WHOOSH_SANDBOX_PORTS.map(Number), ...(profile?.sandbox?.ports ?? [])]
    : [];
  const readable = new Set(paths.map((path) => resolve(path)));
  const shared = { backend, temporaryFolder, readable, ports: new Set(ports) };
  return { ...sandboxIsolation(shared, temporary), ...watched };
}

/** The egress proxy as a program of the round reaches it. Without sandbox and container, there is one only until dispose. */
export async function openAssetProxy({
  env,
  isolation,
  log,
}: Pick<SandboxRound, 'env' | 'log'> & { readonly isolation: Isolation }): Promise<
  AsyncDisposable & { readonly url: string }
> {
  const given =
    isolation.proxyVariables['HTTP_PROXY'] ?? (isInContainer(env) ? process.env['HTTPS_PROXY'] : undefined);
  const own = given ? undefined : machineProxy(env, log);
  const url = given || `http://127.0.0.1:${await own?.listen(0, '127.0.0.1')}`;
  return { url, [Symbol.asyncDispose]: async () => await own?.[Symbol.asyncDispose]() };
}

function isInContainer({ WHOOSH_AGENT_RUNTIME: runtime }: Readonly<StartEnv>): boolean {
  return runtime === 'swarm' || runtime === 'compose';
}

/** Adds what the coding agent needs: its programs, and with the operator's login, the hosts of its provider. */
function onMachine(env: Readonly<StartEnv>, log: Log): SandboxBackend {
  const { WHOOSH_AGENT_PROFILE: profile, WHOOSH_WORK_DIR: work } = env;
  const path = profile?.variables['PATH'];
  const servers = Object.values(profile?.mcp_servers ?? {}).flatMap((server) =>
    'command' in server ? server.command : [],
  );
  const words = profile === undefined ? [] : [...profile.command, ...servers, ...AGENT_PROGRAMS];
  const hosts = profile?.login === 'operator' && profile.provider ? LOGIN_HOSTS[profile.provider] : [];
  return machineSandbox({
    settings: { ...env, WHOOSH_AGENT_EGRESS_ALLOW: [...env.WHOOSH_AGENT_EGRESS_ALLOW, ...hosts] },
    path,
    programs: words.flatMap((word) =>
      word.includes('/') ? word : (findProgram(word, path ?? process.env['PATH']) ?? []),
    ),
    privateFolders: [work, dirname(work)],
    log,
  });
}

async function inContainer(env: Readonly<StartEnv>, log: Log): Promise<SandboxBackend | undefined> {
  const { WHOOSH_DOCKER_SANDBOX: mode, WHOOSH_WORK_DIR: workFolder, WHOOSH_NODE_CACHE_DIR: nodeFolder } = env;
  // A host that has the cache of its node is root, so it never runs a program without a sandbox.
  if (nodeFolder === undefined && (!isInContainer(env) || mode === 'off')) return undefined;
  const abi = await landlockAbi(env.WHOOSH_DOCKER_LANDLOCK_ABI_MAX);
  const [needed, linux] = nodeFolder ? [LANDLOCK_ABI.files, '5.19'] : [LANDLOCK_ABI.signals, '6.12'];
  const problem = `This node needs Linux ${linux} or later, with Landlock turned on.`;
  if (abi < needed && mode === 'on')
    throw new RoundFailure(`WHOOSH_DOCKER_SANDBOX is on, and no sandbox can start. ${problem}`);
  if (abi < needed && nodeFolder === undefined) {
    log.warn({ problem }, 'no sandbox in this container: its programs can use the token of the host');
    return undefined;
  }
  log.info({ landlock_abi: abi, has_users: nodeFolder !== undefined }, 'sandboxes of this container');
  await mkdir(workFolder, { recursive: true, mode: 0o700 });
  return containerBackend({ workFolder, abi, nodeFolder });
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
