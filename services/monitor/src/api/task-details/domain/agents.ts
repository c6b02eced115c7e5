/** The agents that have worked on a task, from its deployments and assignments. */
import { type assignments, type deployments, STREAMS, taskDetails } from '@whoosh/contracts';
import { type Instant, isoTime } from '@whoosh/stdx';

type Agent = taskDetails.TaskAgent;

export interface AgentSources {
  readonly deployments: readonly deployments.DeploymentView[];
  readonly assignments: readonly assignments.AssignmentView[];
  /** The attempt that ran at this time. */
  readonly attemptOf: (time: string) => number | null;
}

export function agentsOf({ deployments, assignments, attemptOf }: AgentSources, now: Instant): Agent[] {
  const keptSince = isoTime(now - STREAMS.WHOOSH_TRANSCRIPTS.maxAgeMs);
  const started = deployments.map((each) => {
    const hasEnded = each.desired === 'absent' || (each.status === 'failed' && each.retry_at == null);
    return {
      agent_id: each.agent_id,
      role: each.role,
      attempt: attemptOf(each.created_at),
      round: each.owner_kind === 'team' && each.slot > 0 ? each.slot : null,
      profile: each.profile_agent_id?.replace(/^profile:/, '') ?? null,
      is_shared: false,
      ...progress(each, hasEnded, each.status === 'healthy'),
    };
  });
  const assigned = assignments.flatMap(({ agent_id: id, seat, status, ...each }) => {
    if (id === null) return [];
    const hasEnded = status === 'completed' || status === 'failed' || status === 'cancelled';
    return {
      agent_id: id,
      role: seat?.role ?? each.role ?? 'agent',
      attempt: seat?.attempt ?? null,
      round: seat?.round ?? null,
      profile: null,
      is_shared: true,
      ...progress(each, hasEnded, status === 'accepted'),
    };
  });
  return [...started, ...assigned]
    .map((agent) => ({ ...agent, has_expired: agent.ended_at !== null && agent.started_at < keptSince }))
    .toSorted((a, b) => a.started_at.localeCompare(b.started_at))
    .slice(-taskDetails.TASK_AGENTS_MAX);
}

function progress(
  {
    created_at: createdAt,
    updated_at: updatedAt,
  }: { readonly created_at: string; readonly updated_at: string },
  hasEnded: boolean,
  isWorking: boolean,
): Pick<Agent, 'state' | 'started_at' | 'ended_at'> {
  const state = hasEnded ? 'ended' : isWorking ? 'working' : 'starting';
  return { state, started_at: createdAt, ended_at: hasEnded ? updatedAt : null };
}
