import * as z from 'zod';
import { signerFrom, type Signer } from '@whoosh/beat-signatures';
import { backbeatEnv, type EnvOfShape, natsEnv, secret, trustEnv } from '@whoosh/lifecycle/config';
import { AgentId } from '@whoosh/contracts';

const text = () => z.string().optional();

/** The variables of an agent that the orchestrator starts. Existing CHORUS agents know these names. */
export const agentEnv = {
  CHORUS_AGENT_NAME: text().describe('The role'),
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
  WHOOSH_COORDINATOR: text().describe('`true`: WHOOSH coordinates this agent. For existing CHORUS agents'),
  WHOOSH_ENDPOINT: z.url({ protocol: /^https?$/ }).optional(),
  WHOOSH_AGENT_TOKEN: secret().optional().describe('The join token of the deployment'),
  WHOOSH_AGENT_RUN_ID: z
    .uuid()
    .optional()
    .describe('The run without a coding agent that this process carries out'),
  WHOOSH_AGENT_NONCE: text().describe('Proves to the orchestrator that this is the agent it started'),
  WHOOSH_AGENT_RECORD: text().describe('The lease of this process. The process stops when the file is gone'),
  BACKBEAT_SIGNING_KEY: secret().optional().describe('Signs the StatusClaims of this process'),
  BACKBEAT_SIGNING_KEY_NAME: text().describe('Default: the agent id, or the prefix of the fleet'),
  TRACEPARENT: text(),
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
