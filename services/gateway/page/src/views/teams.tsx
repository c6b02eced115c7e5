import { isActiveTeam } from '../live/counts.ts';
import { useObservable } from '../live/observable.ts';
import type { Team, LiveData } from '../live/live-data.ts';
import { percent, plain, profileName } from '../live/format.ts';
import { AgentLink } from '../parts/agent-link.tsx';
import { Ago, EmptyList, LoadError } from '../parts/bits.tsx';
import { Chip } from '../parts/chip.tsx';
import { ViewCount } from '../parts/view-count.tsx';
import { StopButton } from '../parts/work/stop-button.tsx';
import { TeamDecision } from './team-decision.tsx';

export function TeamsView({ live }: { live: LiveData }) {
  useObservable(live.teams);
  useObservable(live.tasks);
  useObservable(live.deployments);
  const teams = live.teams.newest.toSorted((a, b) => Number(isActiveTeam(b)) - Number(isActiveTeam(a)));
  if (teams.length === 0) {
    return (
      <EmptyList live={live} part="teams" title="No teams yet">
        To start a team, add the label <code>bzzz-task</code> to an issue.
      </EmptyList>
    );
  }
  return (
    <div class="teams">
      <ViewCount live={live} view="teams" />
      <LoadError live={live} part="teams" />
      {teams.map((team) => (
        <TeamCard key={team.id} live={live} team={team} />
      ))}
    </div>
  );
}

/** A member without an agent is already in the list of missing members. */
function isMissing(team: Team, member: Team['members'][number]): boolean {
  return member.agent_id === null && team.missing.some(({ role }) => role === member.role);
}

/** The agent that works or has worked on this seat last. */
function MemberAgent({ live, member }: { live: LiveData; member: Team['members'][number] }) {
  const deployment = live.deployments.value.get(member.deployment_id ?? '');
  if (deployment === undefined) return null;
  return (
    <>
      <AgentLink id={deployment.agent_id} />
      {member.reasons.length > 0 && ' · '}
    </>
  );
}

function TeamCard({ live, team }: { live: LiveData; team: Team }) {
  const { classification: kind, round } = team;
  return (
    <article class="card team">
      <header>
        <div>
          <p class="line">
            {team.project_name ?? 'no project'} · {plain(kind.task_type)} · {plain(team.strategy)}
          </p>
          <h3>{live.tasks.value.get(team.task_id)?.title ?? team.name}</h3>
        </div>
        <Chip state={team.status} />
      </header>
      {team.reason && <p class="reason">{team.reason}</p>}
      {round && (
        <p class="line round">
          Round {round.number}: {round.role}
          {round.number > 1 && `, because ${round.reason}`}
        </p>
      )}
      <ul class="members">
        {team.members
          .filter((member) => !isMissing(team, member))
          .map((member, index) => (
            <li key={index}>
              <span class="role">{member.role}</span>
              <div>
                <p class="who">
                  {profileName(member.agent_id) ?? 'no agent yet'}
                  {member.score !== null && <small>{percent(member.score)}</small>}
                  {isActiveTeam(team) && member.deployment_status && (
                    <Chip state={member.deployment_status} />
                  )}
                </p>
                <p class="why">
                  <MemberAgent live={live} member={member} />
                  {member.reasons.join(' · ')}
                </p>
              </div>
            </li>
          ))}
        {team.missing.map((gap, index) => (
          <li key={`missing-${index}`} class="gap">
            <span class="role">{gap.role}</span>
            <div>
              <p class="who">waits for an agent{gap.skills.length > 0 && ` with ${gap.skills.join(', ')}`}</p>
              <p class="why">{gap.reason}</p>
            </div>
          </li>
        ))}
      </ul>
      <TeamDecision live={live} team={team} />
      <footer>
        <span>priority {kind.priority}</span>
        <Ago at={team.updated_at} />
        <StopButton live={live} team={team} />
      </footer>
    </article>
  );
}
