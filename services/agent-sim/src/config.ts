import * as z from 'zod';
import { type Signer, signerFrom, signingProblems, trustProblems } from '@whoosh/beat-signatures';
import { backbeatEnv, clusterProblems, duration, integer } from '@whoosh/lifecycle/config';
import { natsAddressProblems, natsEnv, number, secret, trustEnv } from '@whoosh/lifecycle/config';
import { agentEnv, agentProblems } from '@whoosh/deployed-agent';
import { fleetProfile } from './domain/fleet-profiles.ts';

/** Larger fleets need more processes. */
const AGENTS_MAX = 20_000;

const text = () => z.string().optional();

const fleetEnv = {
  BACKBEAT_AGENTS: integer(10, { min: 1, max: AGENTS_MAX }),
  BACKBEAT_WORKLOAD: text().describe('A YAML file; workloads/default.yaml when not set'),
  BACKBEAT_SCORE: text().describe('Earlier name of BACKBEAT_WORKLOAD'),
  BACKBEAT_SEED: integer(1),
  BACKBEAT_RATE: number(1, { min: 0, max: 1 }).describe(
    'Share of beats on which an agent sends a StatusClaim',
  ),
  BACKBEAT_DURATION: duration('0').describe('Stops after this time; 0 runs until it is stopped'),
  BACKBEAT_JOIN_STAGGER: duration('0').describe('Time between the start of two agents'),
  BACKBEAT_AGENT_PREFIX: z
    .string()
    .regex(/^[a-zA-Z0-9_:-]{1,64}$/)
    .default('sim'),
  WHOOSH_SERVICE_TOKEN: secret().optional().describe('With WHOOSH_ENDPOINT: the fleet registers its agents'),
};

export const Env = z.object({
  ...natsEnv,
  ...backbeatEnv,
  ...trustEnv,
  ...agentEnv,
  ...fleetEnv,
});
export type Env = z.infer<typeof Env>;

/** Reports missing variables of a single agent, and invalid keys. */
export function problems(env: Partial<Env>): string[] {
  const common = [
    ...clusterProblems(env),
    ...natsAddressProblems('CHORUS_BACKBEAT_NATS_URL', env.CHORUS_BACKBEAT_NATS_URL),
    ...trustProblems(env),
    ...signingProblems(env, { nameByDefault: keyName(env), agentIds: signingAgents(env) }),
  ];
  if (env.CHORUS_AGENT_NAME === undefined) return common;
  // The agent host does the work of teams and pools.
  const isMember = env.CHORUS_COUNCIL_ID !== undefined;
  return [...common, ...agentProblems(env), ...(isMember ? [] : ['CHORUS_COUNCIL_ID is required'])];
}

/** All agents of a process sign with one key. The owner of a fleet's key is `<prefix>-*`. */
export function signerOf(env: Env): Signer | undefined {
  return signerFrom(env, keyName(env));
}

function keyName(env: Partial<Env>): string {
  return (env.CHORUS_AGENT_NAME && env.CHORUS_AGENT_ID) || (env.BACKBEAT_AGENT_PREFIX ?? '');
}

function signingAgents(env: Partial<Env>): string[] {
  if (env.CHORUS_AGENT_NAME !== undefined) {
    return env.CHORUS_AGENT_ID === undefined ? [] : [env.CHORUS_AGENT_ID];
  }
  const { BACKBEAT_AGENTS: agents = 0, BACKBEAT_AGENT_PREFIX: prefix } = env;
  if (prefix === undefined) return [];
  return Array.from({ length: agents }, (_, index) => fleetProfile(prefix, index).agentId);
}
