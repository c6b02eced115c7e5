/** Agents, deployments and inputs for the tests of the domain. */
import { type AgentProfile } from '@whoosh/agent-profiles';
import * as fc from 'fast-check';
import {
  type Agent,
  type AgentInput,
  type Origin,
  type Profile,
  stepAgent,
} from '../src/agents/domain/agent.ts';
import {
  type Deployment,
  type DeploymentInput,
  stepDeployment,
  type Want,
} from '../src/deployments/domain/deployment.ts';

export const wantedSeat: Want = {
  id: 'd1',
  ownerKind: 'council',
  ownerId: 'c1',
  taskId: 't1',
  project: 'acme/rocket',
  role: 'qa-lead',
  slot: 0,
  wave: null,
  agentId: 'qa-lead-1',
  profileAgentId: null,
  runtime: 'process',
  image: 'agent:1',
  environment: {},
};

export function newDeployment(want: Want = wantedSeat, ...inputs: readonly DeploymentInput[]): Deployment {
  const { state } = stepDeployment(undefined, {
    type: 'wanted',
    at: 0,
    reason: 'the council needs it',
    want,
  });
  return inputs.reduce((deployment, input) => stepDeployment(deployment, input).state, state);
}

/** The start of an attempt, whose agent must be healthy within a minute. */
export function begun(at = 1, joinTokenSha256 = 'x') {
  return {
    type: 'begun',
    at,
    joinTokenSha256,
    healthyDeadlineAt: at + 60_000,
    runtime: 'process',
  } as const satisfies DeploymentInput;
}

export const profile: Profile = {
  name: 'a',
  role: null,
  capabilities: ['typescript'],
  model: null,
  endpoint: null,
  acceptsAssignments: false,
};
export const noDeployment: Origin = {
  source: 'registered',
  deploymentId: null,
  generation: null,
  councilId: null,
  teamId: null,
};

export function registration(
  over: Partial<Extract<AgentInput, { type: 'registered' }>> = {},
): Extract<AgentInput, { type: 'registered' }> {
  return { type: 'registered', id: 'i', agentId: 'a', at: 1_000, profile, origin: noDeployment, ...over };
}

export function newAgent(over?: Parameters<typeof registration>[0]): Agent {
  return stepAgent(undefined, registration(over)).state;
}

const at = fc.integer({ min: 0, max: 200_000 });
const generation = fc.integer({ min: 1, max: 6 });

export const anyDeploymentInput: fc.Arbitrary<DeploymentInput> = fc.oneof(
  at.map((now) => begun(now)),
  fc.tuple(at, generation).map(([now, number]) => ({
    type: 'seen_running' as const,
    at: now,
    generation: number,
    runtimeRef: `d1.${number}`,
  })),
  at.map((now) => ({ type: 'claim_heard' as const, at: now })),
  fc.tuple(at, generation).map(([now, number]) => ({
    type: 'ended' as const,
    at: now,
    generation: number,
    reason: 'its agent ended',
    retryInMs: 1_000,
  })),
  fc.tuple(at, generation).map(([now, number]) => ({
    type: 'postponed' as const,
    at: now,
    generation: number,
    reason: 'no free node',
    retryInMs: 1_000,
  })),
  at.map((now) => ({ type: 'gone' as const, at: now })),
);

export function newProfile(more: Partial<AgentProfile> = {}): AgentProfile {
  return {
    id: 'claude',
    command: ['claude-agent-acp'],
    protocol: 'acp',
    model: null,
    capabilities: ['*'],
    agents_max: 4,
    provider: 'anthropic',
    login: 'relay',
    variables: {},
    files: {},
    image: null,
    limits: { turn_minutes: 30, task_minutes: 240 },
    ...more,
  };
}
