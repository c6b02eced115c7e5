import { type teams } from '@whoosh/contracts';
import { isoTime } from '@whoosh/stdx';
import { hasEarlyReview } from '../domain/rounds.ts';
import { type Team } from '../domain/team.ts';
import { teamReview } from '../domain/team-review.ts';
import { waitingFor } from '../domain/waiting-for.ts';

/** The public view of a team, for calls and events. */
export function teamView(team: Team): teams.TeamView {
  const review = teamReview(team);
  return {
    id: team.id,
    task_id: team.taskId,
    attempt: team.attempt,
    name: team.name,
    project_name: team.projectName,
    strategy: team.strategy,
    status: team.status,
    deployment_status: team.deploymentStatus,
    confidence: team.confidence,
    classification: team.classification,
    members: team.members.map((member) => ({
      role: member.role,
      agent_id: member.agentId,
      score: member.score,
      reasons: [...member.reasons],
      deployment_id: member.deploymentId,
      deployment_status: member.deploymentStatus,
      ...(team.round?.fallbacks?.[member.role] && { fallbacks: team.round.fallbacks[member.role]?.slice() }),
    })),
    round: team.round && {
      number: team.round.number,
      role: team.round.role,
      reason: team.round.reason,
      feedback: team.round.feedback,
      ...(hasEarlyReview(team.round) && { has_early_review: true }),
    },
    ...(review && { review }),
    ...(team.round?.queued && { queued: team.round.queued }),
    missing: team.missing.map(({ role, skills, reason }) => ({ role, skills: [...skills], reason })),
    reason: team.reason,
    waiting_for: waitingFor(team),
    revision: team.revision,
    created_at: isoTime(team.createdAt),
    updated_at: isoTime(team.updatedAt),
  };
}
