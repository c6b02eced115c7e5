import * as z from 'zod';
import { type Signer, signerFrom, signingProblems, trustProblems } from '@whoosh/beat-signatures';
import { backbeatEnv, clusterProblems, duration, integer } from '@whoosh/lifecycle/config';
import { natsAddressProblems, natsEnv, number, secret, trustEnv } from '@whoosh/lifecycle/config';
import { agentEnv, agentProblems } from '@whoosh/deployed-agent';
import { fleetProfile } from './domain/fleet-profiles.ts';

/** Larger fleets need more processes. */
const AGENTS_MAX = 20_000;

const text = () => z.string().optional();

export const fleetEnv = {
  /** The agents of a fleet, up to 20,000. */
  BACKBEAT_AGENTS: integer(10, { min: 1, max: AGENTS_MAX }),
  /** A YAML file. Default: workloads/default.yaml. */
  BACKBEAT_WORKLOAD: text(),
  /** Earlier name of BACKBEAT_WORKLOAD. */
  BACKBEAT_SCORE: text(),
  /** The same seed, workload and beats give the same claims. */
  BACKBEAT_SEED: integer(1),
  /** The share of beats on which an agent reports. */
  BACKBEAT_RATE: number(1, { min: 0, max: 1 }),
  /** Ends after this time. 0 means never. */
  BACKBEAT_DURATION: duration('0'),
  /** The time between two new agents. */
  BACKBEAT_JOIN_STAGGER: duration('0'),
  /** The beginning of their ids. */
  BACKBEAT_AGENT_PREFIX: z
    .string()
    .regex(/^[a-zA-Z0-9_:-]{1,64}$/)
    .default('sim'),
  /** With it and WHOOSH_ENDPOINT, the fleet registers its agents. */
  WHOOSH_SERVICE_TOKEN: secret().optional(),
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
