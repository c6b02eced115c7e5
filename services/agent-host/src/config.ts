import { homedir } from 'node:os';
import { join } from 'node:path';
import * as z from 'zod';
import { AgentProfile } from '@whoosh/agent-profiles';
import { signingProblems, trustProblems } from '@whoosh/beat-signatures';
import {
  backbeatEnv,
  clusterProblems,
  flag,
  integer,
  list,
  natsAddressProblems,
  natsEnv,
  requiredInteger,
  trustEnv,
  containerSandboxEnv,
  sandboxEnv,
} from '@whoosh/lifecycle/config';
import { agentEnv, agentProblems, isPoolAgent, poolAgentProblems } from '@whoosh/deployed-agent';
import { egressEnv } from '@whoosh/lifecycle/egress';

const ROUNDS_MAX = 1_000;
const EXTRA_RUNS_MAX = 1_000;

const profileJson = z.string().transform((text, context) => {
  try {
    const read = AgentProfile.safeParse(JSON.parse(text));
    if (read.success) return read.data;
    const [issue] = read.error.issues;
    context.addIssue({ code: 'custom', message: `${issue?.path.join('.')}: ${issue?.message}` });
  } catch {
    context.addIssue({ code: 'custom', message: 'must be JSON' });
  }
  return z.NEVER;
});

export const StartEnv = z.object({
  ...natsEnv,
  ...backbeatEnv,
  ...trustEnv,
  ...agentEnv,
  ...sandboxEnv,
  ...containerSandboxEnv,
  ...egressEnv,
  /** How to run the coding agent, as JSON. The orchestrator writes it. */
  WHOOSH_AGENT_PROFILE: profileJson.optional(),
  /** The round of the team that this agent works in. */
  WHOOSH_ROUND: integer(1, { min: 1, max: ROUNDS_MAX }),
  /** The profile that takes over when this agent cannot finish. The orchestrator sets it. */
  WHOOSH_FALLBACK: z.string().optional(),
  /** An agent whose files need more space is ended, with the reason in a comment. The orchestrator passes it on. */
  WHOOSH_AGENT_DISK_MAX_MIB: integer(10_240, { min: 1 }),
  /** The agents of a machine share a cache of tools, installs and builds, and as processes also of repositories. The least recently used entries are deleted, also when their disk has less than 2 GiB free. */
  WHOOSH_AGENT_CACHE_MAX_MIB: integer(20_480, { min: 1 }),
  /**
   * Runs of checks that agents on one machine may start beside other work, in the sandbox. By default, one for each core.
   *
   * @example 2
   */
  WHOOSH_AGENT_EXTRA_RUNS_MAX: requiredInteger({ min: 0, max: EXTRA_RUNS_MAX }).optional(),
  /** For an agent host that you start yourself: false when it does not share its work folder with the agents of the orchestrator. */
  WHOOSH_AGENT_CACHE_SHARED: flag(true),
  /** The orchestrator sets it in a container that serves one round. Code from forks runs only there, or in a sandbox. Do not set it here. */
  WHOOSH_AGENT_ISOLATED: flag(false),
  /** The cache of the node, in a container whose host is root and runs its sandboxes as other users. WHOOSH sets it. */
  WHOOSH_NODE_CACHE_DIR: z.string().startsWith('/', 'must be an absolute path').optional(),
  /** The orchestrator sets it in a container whose image the repository has named. */
  WHOOSH_REPOSITORY_IMAGE: z.string().optional(),
  /** The attempt of the task. The orchestrator sets it. */
  CHORUS_TASK_ATTEMPT: requiredInteger({ min: 1 }).optional(),
  /** @see services/orchestrator/src/config.ts */
  WHOOSH_WORK_DIR: z
    .string()
    .startsWith('/', 'must be an absolute path')
    .prefault(join(homedir(), '.local/state/whoosh')),
  WHOOSH_AGENT_RUNTIME: z.string().optional(),
  /** @see services/orchestrator/src/docker/docker-env.ts */
  WHOOSH_REPOSITORY_IMAGES: list(),
});
export type StartEnv = z.infer<typeof StartEnv>;
/** Only a run without a coding agent can lack the profile. */
export type Env = StartEnv & { WHOOSH_AGENT_PROFILE: AgentProfile };

export function problems(env: Partial<StartEnv>): string[] {
  const { CHORUS_AGENT_ID: agentId } = env;
  const isRun = env.WHOOSH_AGENT_RUN_ID !== undefined;
  return [
    ...clusterProblems(env),
    ...natsAddressProblems('CHORUS_BACKBEAT_NATS_URL', env.CHORUS_BACKBEAT_NATS_URL),
    ...trustProblems(env),
    ...signingProblems(env, {
      nameByDefault: agentId ?? '',
      agentIds: agentId === undefined ? [] : [agentId],
    }),
    ...(env.CHORUS_AGENT_NAME === undefined ? ['CHORUS_AGENT_NAME is required'] : []),
    ...(env.WHOOSH_AGENT_PROFILE === undefined && !isRun ? ['WHOOSH_AGENT_PROFILE is required'] : []),
    ...(isRun || isPoolAgent(env) ? poolAgentProblems(env) : agentProblems(env)),
  ];
}
