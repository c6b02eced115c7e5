import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as z from 'zod';
import { machineVariables } from '@whoosh/agent-profiles';
import { type ProfilesRead, readProfiles } from '@whoosh/agent-profiles/read';
import { trustProblems } from '@whoosh/beat-signatures';
import {
  backbeatEnv,
  clusterProblems,
  databaseEnv,
  databaseProblems,
  duration,
  environmentName,
  flag,
  integer,
  loggingEnv,
  natsCredentials,
  natsEnv,
  secret,
  tracingEnv,
  trustEnv,
} from '@whoosh/lifecycle/config';
import { RoleId } from '@whoosh/contracts';
import { voucherProblems } from './credentials/agent-keys.ts';
import { DISCOVERY_METHODS, type DiscoverySettings } from './discovery/agent-discovery.ts';
import { dockerEnv, registryProblems } from './docker/docker-env.ts';
import { proxyEnvironment } from './runtime/swarm/domain/proxy-environment.ts';
import { isAccountSeed } from './nats-auth/account-key.ts';
import { budget } from './usage/settings.ts';

const JWT_SECRET_CHARACTERS_MIN = 32;
const AGENT_HOST = fileURLToPath(new URL('../../agent-host/src/main.ts', import.meta.url));
const SPARE_HOST = fileURLToPath(new URL('../../agent-host/src/spare.ts', import.meta.url));
const AGENT_SIM = fileURLToPath(new URL('../../agent-sim/src/main.ts', import.meta.url));

const POOL_AGENTS_MAX = 100;

/** Reads `role=count,…` into a map. */
const agentPool = z
  .string()
  .default('')
  .transform((list, context) => {
    const sizes = new Map<string, number>();
    for (const part of list.split(',').filter((one) => one.trim() !== '')) {
      const [role = '', count = ''] = part.split('=').map((one) => one.trim());
      const isValid =
        RoleId.safeParse(role).success && /^\d+$/.test(count) && Number(count) <= POOL_AGENTS_MAX;
      if (!isValid) {
        const message = `\`${part}\` is not ROLE=COUNT with at most ${POOL_AGENTS_MAX} agents, such as developer=2`;
        context.addIssue({ code: 'custom', message });
        return z.NEVER;
      }
      sizes.set(role, Number(count));
    }
    return sizes as ReadonlyMap<string, number>;
  });

export const Env = z.object({
  ...natsEnv,
  ...databaseEnv,
  ...backbeatEnv,
  ...trustEnv,
  ...loggingEnv,
  ...tracingEnv,
  WHOOSH_AUTH_JWT_SECRET: secret({ lengthMin: JWT_SECRET_CHARACTERS_MIN }).describe(
    'Signs the tokens of agents; the same at the gateway',
  ),
  WHOOSH_AUTH_JWT_SECRET_PREVIOUS: secret({ lengthMin: JWT_SECRET_CHARACTERS_MIN }).optional(),
  WHOOSH_AGENT_RUNTIME: z
    .enum(['auto', 'swarm', 'process', 'none'])
    .default('auto')
    .describe('Where agents run; auto is a Docker Swarm if there is one, otherwise processes in development'),
  ...dockerEnv,
  WHOOSH_AGENT_IMAGE: z.string().min(1).optional().describe('Default: whoosh-agent:<version>'),
  WHOOSH_AGENT_ENDPOINT: z
    .url({ protocol: /^https?$/ })
    .optional()
    .describe(
      'The gateway as agents reach it. Default: http://whoosh:8080 in a swarm, otherwise http://127.0.0.1:8080',
    ),
  WHOOSH_AGENT_NATS_URL: z
    .string()
    .min(1)
    .optional()
    .describe(
      'NATS as agents reach it. Default: nats://backbeat-nats:4222 in a swarm, otherwise as this service',
    ),
  WHOOSH_AGENT_NATS_SEED: secret()
    .optional()
    .describe('Signs the permissions of agents on NATS: the seed of an account key (SA…)'),
  WHOOSH_AGENT_NATS_SEED_PREVIOUS: secret().optional().describe('Valid too while the seed changes'),
  WHOOSH_AGENT_NATS_CREDENTIALS: natsCredentials()
    .optional()
    .describe('The login of agent processes on hosted NATS'),
  WHOOSH_AGENT_PROGRAM: z
    .string()
    .min(1)
    .default(AGENT_SIM)
    .describe('What the agents of councils run without a profile'),
  WHOOSH_AGENT_HOST_PROGRAM: z.string().min(1).default(AGENT_HOST).describe('What the agents of teams run'),
  WHOOSH_AGENT_SPARE_HOST: flag(true).describe('Whether one agent process waits for the next task'),
  WHOOSH_AGENT: z.string().optional().describe('The coding agent of teams: a known name, or a profile'),
  WHOOSH_AGENT_COMMAND: z.string().optional().describe('Any other coding agent: `my-agent --acp`'),
  WHOOSH_AGENT_MODEL: z.string().optional(),
  WHOOSH_AGENT_PROVIDER: z.string().optional(),
  WHOOSH_AGENT_LOGIN: z.string().optional(),
  WHOOSH_AGENTS: z
    .string()
    .optional()
    .describe('Profiles of coding agents in YAML, usually WHOOSH_AGENTS_FILE'),
  WHOOSH_AGENT_LOG_RETENTION: duration('24h').describe(
    'The log of an agent process is deleted after this time',
  ),
  WHOOSH_AGENT_LOG_BYTES_MAX: integer(10_000_000, { min: 100_000 }).describe(
    'A longer log of an agent process is cut; the part before stays in a second file',
  ),
  WHOOSH_AGENT_VOUCHER_KEY: secret()
    .optional()
    .describe(
      'Vouches for the key that each agent gets to sign with (Ed25519, PEM); without it they sign nothing',
    ),
  WHOOSH_AGENT_POOL: agentPool.describe(
    'Agents without work that are kept ready, by role, such as `developer=2,reviewer=1`',
  ),
  WHOOSH_KACHING_URL: z
    .url({ protocol: /^https?$/ })
    .optional()
    .describe('The licence server that a health gate of scaling asks'),
  WHOOSH_AGENT_EGRESS: z
    .string()
    .optional()
    .describe('The proxy of agents in containers enforces it. This service warns where nothing does'),
  DISCOVERY_METHOD: z
    .enum(DISCOVERY_METHODS)
    .default('auto')
    .describe('How agents are found that have not registered: the tasks of the swarm, or DNS'),
  WHOOSH_DISCOVERY_SERVICE: z
    .string()
    .min(1)
    .default('chorus')
    .describe('The service of these agents, with or without the name of its stack'),
  WHOOSH_DISCOVERY_NETWORK: z
    .string()
    .min(1)
    .optional()
    .describe('Their network, with or without the name of its stack. Default: WHOOSH_DOCKER_NETWORK'),
  WHOOSH_STATE_DIR: z.string().min(1).default('.whoosh').describe('Holds the files of agent processes'),
  WHOOSH_WORK_DIR: z
    .string()
    .min(1)
    .default('~/.local/state/whoosh')
    .describe('Holds the checkouts of coding agents. It must not be inside a repository'),
  WHOOSH_WORK_RETENTION: duration('24h').describe(
    'The checkouts of agent processes are deleted this long after their attempt has ended',
  ),
  WHOOSH_BUDGET_TASK: budget('5').describe('What the model calls of a task may cost'),
  WHOOSH_BUDGET_PROJECT: budget('50').describe('The same for the councils and all steps of a brief'),
  WHOOSH_BUDGET_REPOSITORY: budget('100').describe('The same for a repository and month'),
  WHOOSH_BUDGET_DAY: budget('50').describe('The same for all tasks and a day'),
  WHOOSH_BUDGET_TOTAL: budget('500').describe('The same for all tasks and a month'),
  WHOOSH_MODEL_PRICES: z
    .string()
    .min(1)
    .default('{}')
    .describe('A YAML file with prices that have priority over the list prices of models, or its content'),
});
export type Env = z.infer<typeof Env>;

export function problems(env: Partial<Env>): string[] {
  return [
    ...databaseProblems(env),
    ...clusterProblems(env),
    ...trustProblems(env),
    ...voucherProblems(env),
    ...invalidAgentSeed(env),
    // With `auto`, a missing credential only keeps agents from starting: the service may run without any.
    ...(willRunAgents(env) ? agentCredentialProblems(env) : []),
    ...registryProblems(env),
    ...agentProfiles(env).problems,
  ];
}

/** Settings without which agents start and then fail. */
export function agentCredentialProblems(env: Partial<Env>): string[] {
  return [...missingVoucherKey(env), ...missingAgentSeed(env), ...missingAgentCredentials(env)];
}

/** Where signatures are required, the claims of an agent without a key are rejected and every deployment fails. */
function missingVoucherKey(env: Partial<Env>): string[] {
  const { BACKBEAT_REQUIRE_SIGNATURES: isRequired, WHOOSH_AGENT_VOUCHER_KEY: voucherKey } = env;
  if (!isRequired || voucherKey !== undefined) return [];
  return [
    'WHOOSH_AGENT_VOUCHER_KEY is required with BACKBEAT_REQUIRE_SIGNATURES=true: agents need it to sign their StatusClaims',
  ];
}

/** Agents run the code of a repository, so they never get the credentials of the services. */
function missingAgentCredentials(env: Partial<Env>): string[] {
  if (env.NATS_CREDENTIALS === undefined || env.WHOOSH_AGENT_NATS_CREDENTIALS !== undefined) return [];
  return [
    'WHOOSH_AGENT_NATS_CREDENTIALS_FILE is required with NATS_CREDENTIALS: without it, NATS rejects the agents',
  ];
}

/** With users on NATS, an agent can only connect when this service admits it. */
function missingAgentSeed({ NATS_USER: user, WHOOSH_AGENT_NATS_SEED: seed }: Partial<Env>): string[] {
  if (user === undefined || seed !== undefined) return [];
  return [
    'WHOOSH_AGENT_NATS_SEED is required with NATS_USER: without it, NATS rejects the agents. See docs/reference/settings.md',
  ];
}

function invalidAgentSeed(env: Partial<Env>): string[] {
  return (['WHOOSH_AGENT_NATS_SEED', 'WHOOSH_AGENT_NATS_SEED_PREVIOUS'] as const).flatMap((name) => {
    const { [name]: seed } = env;
    if (seed === undefined || isAccountSeed(seed.reveal())) return [];
    return [`${name} must be the seed of an account key, as \`nk -gen account\` prints it`];
  });
}

/** Whether these settings promise a runtime. Otherwise it depends on the Docker Engine. */
function willRunAgents(env: Partial<Env>): boolean {
  const { WHOOSH_AGENT_RUNTIME: choice = 'auto' } = env;
  return choice === 'auto' ? isDevelopment(env) : choice !== 'none';
}

/** Another program of the operator cannot wait for its variables. */
export function spareHostProgram(env: Env): string | undefined {
  return env.WHOOSH_AGENT_SPARE_HOST && env.WHOOSH_AGENT_HOST_PROGRAM === AGENT_HOST ? SPARE_HOST : undefined;
}

export function isDevelopment(env: Partial<Env>): boolean {
  return environmentName({ ...env, ENVIRONMENT: env.ENVIRONMENT ?? 'production' }) === 'development';
}

/** Variables that all agents get as this service has them. */
const PASSED_ON = [
  'WHOOSH_AGENT_DISK_MAX_MIB',
  'WHOOSH_AGENT_CACHE_MAX_MIB',
  'TZ',
  'BACKBEAT_REQUIRE_SIGNATURES',
  'LOG_LEVEL',
  'ENVIRONMENT',
  'WHOOSH_OPENTELEMETRY_ENABLED',
  'WHOOSH_OPENTELEMETRY_SAMPLE_RATE',
  'WHOOSH_OPENTELEMETRY_ENVIRONMENT',
];

/** Variables with paths of this machine. Only agent processes get them. */
const OF_THIS_MACHINE = ['NODE_COMPILE_CACHE', 'BACKBEAT_KEYS', 'BACKBEAT_KEYS_FILE'];

interface AgentAddresses {
  readonly endpoint: string;
  readonly natsUrl: string;
  readonly cluster: string;
}

/** The environment of an agent process. It contains no secret of this service. */
export function agentProcessEnvironment(
  own: Readonly<Record<string, string | undefined>>,
  addresses: AgentAddresses,
): Record<string, string> {
  const { WHOOSH_AGENT_NATS_CREDENTIALS: credentials, WHOOSH_AGENT_NATS_CREDENTIALS_FILE: file } = own;
  return {
    ...machineVariables(own),
    ...agentEnvironment(own, [...OF_THIS_MACHINE, ...PASSED_ON], addresses),
    ...(credentials && { NATS_CREDENTIALS: credentials }),
    ...(file && { NATS_CREDENTIALS_FILE: resolve(file) }),
    BACKBEAT_ADMIN_PORT: '0',
  };
}

/** The environment of an agent in a container. It contains no secret and no path of this service. */
export function agentContainerEnvironment(
  own: Readonly<Record<string, string | undefined>>,
  {
    keys,
    proxy,
    ...addresses
  }: AgentAddresses & { readonly keys: string | undefined; readonly proxy: string | undefined },
): Record<string, string> {
  return {
    ...agentEnvironment(own, PASSED_ON, addresses),
    ...(keys && { BACKBEAT_KEYS: keys }),
    ...(proxy && proxyEnvironment(proxy, [addresses.endpoint, addresses.natsUrl])),
  };
}

function agentEnvironment(
  own: Readonly<Record<string, string | undefined>>,
  names: readonly string[],
  addresses: AgentAddresses,
): Record<string, string> {
  const passedOn = names.flatMap((name) => {
    const value = own[name];
    // Agent processes have another working directory.
    return value ? [[name, name.endsWith('_FILE') ? resolve(value) : value] as const] : [];
  });
  return {
    ...Object.fromEntries(passedOn),
    WHOOSH_COORDINATOR: 'true',
    WHOOSH_ENDPOINT: addresses.endpoint,
    CHORUS_BACKBEAT_NATS_URL: addresses.natsUrl,
    CHORUS_BACKBEAT_CLUSTER_ID: addresses.cluster,
  };
}

export function discoverySettings(env: Env): DiscoverySettings {
  return {
    method: env.WHOOSH_DOCKER_ENABLED ? env.DISCOVERY_METHOD : 'dns',
    service: env.WHOOSH_DISCOVERY_SERVICE,
    network: env.WHOOSH_DISCOVERY_NETWORK ?? env.WHOOSH_DOCKER_NETWORK,
  };
}

/** The coding agents that teams can use. */
export function agentProfiles(env: Partial<Env>): ProfilesRead {
  return readProfiles(env, env.WHOOSH_AGENTS);
}

/** Outside of the checkout of WHOOSH: coding agents look for settings in parent folders too. */
export function workDirectory({ WHOOSH_WORK_DIR: path }: Pick<Env, 'WHOOSH_WORK_DIR'>): string {
  return path.startsWith('~/') ? join(homedir(), path.slice(2)) : resolve(path);
}

export function stateDirectory(env: Pick<Env, 'WHOOSH_STATE_DIR'>): string {
  return resolve(env.WHOOSH_STATE_DIR);
}
