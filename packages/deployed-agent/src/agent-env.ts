import * as z from 'zod';
import { signerFrom, type Signer } from '@whoosh/beat-signatures';
import { backbeatEnv, type EnvOfShape, natsEnv, secret, trustEnv } from '@whoosh/lifecycle/config';
import { AgentId } from '@whoosh/contracts';

const text = () => z.string().optional();

/** The variables of an agent that the orchestrator starts. Existing CHORUS agents know these names. */
export const agentEnv = {
  /** The run without a coding agent that this agent host carries out. */
  WHOOSH_AGENT_RUN_ID: z.uuid().optional(),
  /** The role. With it, agent-sim is one agent instead of a fleet. */
  CHORUS_AGENT_NAME: text(),
  /** The identity and the work of an agent. The orchestrator sets them. */
  CHORUS_AGENT_ID: AgentId.optional(),
  CHORUS_COUNCIL_ID: z.uuid().optional(),
  CHORUS_TEAM_ID: z.uuid().optional(),
  CHORUS_TASK_ID: z.uuid().optional(),
  CHORUS_PROJECT: text(),
  CHORUS_PRIORITY: text(),
  CHORUS_TASK_TITLE: text(),
  CHORUS_TASK_DESC: text(),
  CHORUS_EXTERNAL_URL: text(),
  CHORUS_CAPABILITIES: text(),
  CHORUS_MODEL: text(),
  CHORUS_BACKBEAT_NATS_URL: text(),
  CHORUS_BACKBEAT_CLUSTER_ID: text(),
  WHOOSH_COORDINATOR: text(),
  /** The join token of the deployment. */
  WHOOSH_AGENT_TOKEN: secret().optional(),
  /** The orchestrator recognises its process by this value. */
  WHOOSH_AGENT_NONCE: text(),
  /** The file of this process. The process ends when the file is deleted. */
  WHOOSH_AGENT_RECORD: text(),
  /** The trace that the agent continues. */
  TRACEPARENT: text(),
  /** The address of the gateway. */
  WHOOSH_ENDPOINT: z.url({ protocol: /^https?$/ }).optional(),
  /** @see services/pulse/src/config.ts */
  BACKBEAT_SIGNING_KEY: secret().optional(),
  BACKBEAT_SIGNING_KEY_NAME: text(),
};

const sessionEnv = { ...natsEnv, ...backbeatEnv, ...trustEnv, ...agentEnv };
/** What {@link AgentSession} reads. */
export type AgentSessionEnv = EnvOfShape<typeof sessionEnv>;

const REQUIRED = ['CHORUS_AGENT_ID', 'WHOOSH_ENDPOINT', 'WHOOSH_AGENT_TOKEN'] as const;

/** Whether the agent belongs to no council, team or run. It waits for work. */
export function isPoolAgent(env: Partial<AgentSessionEnv>): boolean {
  const { CHORUS_TASK_ID: taskId, CHORUS_COUNCIL_ID: councilId, CHORUS_TEAM_ID: teamId } = env;
  return [taskId, councilId, teamId, env.WHOOSH_AGENT_RUN_ID].every((id) => id === undefined);
}

/** Missing variables of the agent of a pool or run. */
export function poolAgentProblems(env: Partial<AgentSessionEnv>): string[] {
  return missingOf(env, REQUIRED);
}

/** Missing variables of the agent of a council or team. */
export function agentProblems(env: Partial<AgentSessionEnv>): string[] {
  const missing = missingOf(env, [...REQUIRED, 'CHORUS_TASK_ID']);
  const owners = [env.CHORUS_COUNCIL_ID, env.CHORUS_TEAM_ID].filter((id) => id !== undefined).length;
  return owners === 1
    ? missing
    : [...missing, 'exactly one of CHORUS_COUNCIL_ID and CHORUS_TEAM_ID is required'];
}

export function agentSigner(env: AgentSessionEnv): Signer | undefined {
  return signerFrom(env, env.CHORUS_AGENT_ID ?? '');
}

function missingOf(env: Partial<AgentSessionEnv>, names: readonly (keyof AgentSessionEnv)[]): string[] {
  return names.filter((name) => env[name] === undefined).map((name) => `${name} is required`);
}
