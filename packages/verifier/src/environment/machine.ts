/** What the commands of a repository and the coding agent get from the operator's machine. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { machineVariables } from '@whoosh/agent-profiles';
import { type Isolation } from '../isolation/isolation.ts';
import { imageVariables } from './domain/image-variables.ts';
import { type Variables } from './domain/variables.ts';
import { findProgram } from './programs.ts';
import { type EnvironmentOptions } from './types.ts';

/** `make` puts this folder before the operator's PATH. It has the Node, tsc and vitest of WHOOSH. */
const OWN_PROGRAMS = join(import.meta.dirname, '../../../../node_modules/.bin');
const MAIN_PROGRAMS = ['node', 'python3', 'go', 'cargo', 'java', 'ruby', 'cc'];
const JAVA_TRUST_STORES = ['/etc/ssl/certs/java/cacerts', '/etc/pki/java/cacerts'];

/** Version managers look for their toolchains below HOME, unless a variable names the folder. */
const TOOLCHAINS_IN_HOME: Variables = {
  RUSTUP_HOME: '.rustup',
  PYENV_ROOT: '.pyenv',
  RBENV_ROOT: '.rbenv',
  NODENV_ROOT: '.nodenv',
  GOENV_ROOT: '.goenv',
  NVM_DIR: '.nvm',
  VOLTA_HOME: '.volta',
  ASDF_DATA_DIR: '.asdf',
  MISE_DATA_DIR: '.local/share/mise',
  SDKMAN_DIR: '.sdkman',
};
const TOOLCHAINS = [
  ...Object.keys(TOOLCHAINS_IN_HOME),
  ...'JAVA_HOME MAVEN_HOME M2_HOME GRADLE_HOME ANDROID_HOME ANDROID_SDK_ROOT DOTNET_ROOT GOROOT'.split(' '),
];

/** The environment of a program with a new home folder. It contains no secret of WHOOSH. */
export function toolEnvironment(home: string, isolation: Isolation): Variables {
  const { env } = process;
  const found = Object.entries({ ...TOOLCHAINS_IN_HOME, MISE_CONFIG_DIR: '.config/mise' })
    .map(([name, folder]): [string, string] => [name, join(homedir(), folder)])
    .filter(([, folder]) => existsSync(folder));
  // A host that a person starts may need a password for its proxy.
  const proxies = Object.entries(env).filter(([name, value]) => /^https?_proxy$/i.test(name) && value);
  return {
    ...Object.fromEntries(found),
    // A repository must not add toolchains to the operator's installation.
    RUSTUP_AUTO_INSTALL: '0',
    MISE_AUTO_INSTALL: 'false',
    ...imageVariables(env),
    ...machineVariables(env),
    ...(Object.fromEntries(proxies) as Variables),
    ...withoutProxyForLoopback(env),
    ...isolation.proxyVariables,
    PATH: operatorPath(env['PATH'] ?? ''),
    HOME: home,
    TMPDIR: isolation.temporary.find(home),
    TERM: 'dumb',
    GIT_TERMINAL_PROMPT: '0',
  };
}

/** The folders of the operator's toolchains in this environment. */
export function toolchainFolders(variables: Variables): string[] {
  return TOOLCHAINS.flatMap((name) => variables[name] ?? []).filter((folder) => folder.startsWith('/'));
}

/** Changes with what the machine and the profile give to the commands of a repository, as far as that is known without running one. */
export function describeMachine(options: Pick<EnvironmentOptions, 'variables' | 'isolation'>): unknown {
  const { PATH: path = '', ...variables } = {
    ...toolEnvironment('~', options.isolation),
    ...options.variables,
  };
  const programs = MAIN_PROGRAMS.flatMap((name) => findProgram(name, path) ?? []).map((program) => [
    realpathSync(program),
    statSync(program).size,
  ]);
  return [process.platform, process.arch, path, variables, programs];
}

export function javaTrustStore(): string | undefined {
  return JAVA_TRUST_STORES.find((path) => existsSync(path));
}

function operatorPath(path: string): string {
  const real = (folder: string) => (existsSync(folder) ? realpathSync(folder) : folder);
  const own = real(OWN_PROGRAMS);
  return path
    .split(delimiter)
    .filter((folder) => real(folder) !== own)
    .join(delimiter);
}

/** The agent calls its model at this machine, which a company's proxy cannot reach. */
function withoutProxyForLoopback(env: NodeJS.ProcessEnv): Variables {
  const hosts = env['no_proxy'] || env['NO_PROXY'];
  if (!Object.keys(env).some((name) => /^https?_proxy$/i.test(name)) || hosts === '*') return {};
  const all = [...new Set([...(hosts?.split(',') ?? []), 'localhost', '127.0.0.1'])].join(',');
  return { NO_PROXY: all, no_proxy: all };
}
