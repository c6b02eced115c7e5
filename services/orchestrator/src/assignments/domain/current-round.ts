import { type teams } from '@whoosh/contracts';
import { PROFILE_PREFIX } from '../../agents/domain/agent.ts';

const TEAM_WANTS_AGENTS = new Set<teams.TeamView['status']>(['composed', 'deployed', 'working']);

/** The seat of the current round, when the team has chosen a running agent for it. */
export interface RunningAgentSeat {
  readonly role: string;
  readonly round: number;
  readonly agentId: string;
}

export function runningAgentSeat(view: teams.TeamView): RunningAgentSeat | undefined {
  const current = currentRound(view);
  if (current === undefined || !isRunningAgent(current.holder)) return undefined;
  return { role: current.role, round: current.number, agentId: current.holder };
}

export function currentRound({ status, round, members }: teams.TeamView) {
  if (!TEAM_WANTS_AGENTS.has(status) || round == null) return undefined;
  const holder = members.find((member) => member.role === round.role)?.agent_id ?? null;
  return { ...round, holder };
}

/** The other holders of seats are profiles, with which an agent is started. */
export function isRunningAgent(holder: string | null): holder is string {
  return holder !== null && !holder.startsWith(PROFILE_PREFIX);
}
