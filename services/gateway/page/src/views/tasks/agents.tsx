import type { taskDetails } from '@whoosh/contracts';
import { capitalized, plain } from '../../live/format.ts';
import type { LiveData } from '../../live/live-data.ts';
import { setFilters, useAddress } from '../../live/use-address.ts';
import { Empty } from '../../parts/bits.tsx';
import { Transcript } from '../../parts/transcript/transcript.tsx';

type Agent = taskDetails.TaskAgent;

/** Follows the newest agent until a person chooses one. */
export function Transcripts({ live, agents }: { live: LiveData; agents: readonly Agent[] | null }) {
  const chosen = useAddress().query.get('agent');
  if (agents === null)
    return <Empty title="The agents are unknown">The orchestrator does not answer. Try again later.</Empty>;
  const agent = agents.find((each) => keyOf(each) === chosen) ?? agents.at(-1);
  if (agent === undefined)
    return <Empty title="No agent has started">Its transcript appears here while it works.</Empty>;
  const hasAttempts = agents.some(({ attempt }) => attempt !== agent.attempt);
  return (
    <>
      <div class="task-agents" role="group" aria-label="Agents">
        {agents.map((each) => (
          <button
            key={keyOf(each)}
            type="button"
            aria-pressed={each === agent}
            onClick={() => setFilters({ agent: keyOf(each) })}
          >
            {capitalized(plain(each.role))}{' '}
            <small>
              {[
                each.profile ?? each.agent_id,
                hasAttempts && each.attempt && `attempt ${each.attempt}`,
                each.round && `round ${each.round}`,
                each.state !== 'ended' && each.state,
              ]
                .filter(Boolean)
                .join(' · ')}
            </small>
          </button>
        ))}
      </div>
      <AgentTranscript live={live} agent={agent} />
    </>
  );
}

export function AgentTranscript({ live, agent, newest }: { live: LiveData; agent: Agent; newest?: number }) {
  return (
    <Transcript
      key={keyOf(agent)}
      live={live}
      agentId={agent.agent_id}
      isOnline={agent.state !== 'ended'}
      hasExpired={agent.has_expired}
      newest={newest}
      between={agent.is_shared ? [agent.started_at, agent.ended_at] : undefined}
    />
  );
}

/** A running agent can work in several rounds. */
function keyOf({ agent_id: id, is_shared: isShared, attempt, round }: Agent): string {
  return isShared ? `${id}.${attempt}.${round}` : id;
}
