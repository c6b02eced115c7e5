import { beatMsOfTempo } from '../../live/received-beats.ts';
import type { Agent, LiveData } from '../../live/live-data.ts';
import { latenessOf } from '../../live/lateness.ts';
import { agentAddress } from '../../parts/agent-link.tsx';
import type { AttentionItem } from './attention.ts';

/** A shorter delay is only in the list of agents, because it usually ends by itself. */
const LATE_MS_MIN = 10_000;
const LISTED_MAX = 20;

/** Agents that have broken a promise for longer than a moment. */
export function agentItems(live: LiveData, nowMs: number): AttentionItem[] {
  const beatMs = beatMsOfTempo(live.beats.value);
  const late = [...live.agents.value.values()].flatMap((agent) => {
    // The item of its task has the reason for the delay.
    const isWaiting = live.tasks.value.get(agent.last_claim?.task_id ?? '')?.provider_wait;
    if (isWaiting && agent.status === 'online') return [];
    const lateness = latenessOf(agent, { nowMs, beatMs });
    return lateness !== undefined && lateness.lateMs >= LATE_MS_MIN ? [{ agent, lateness }] : [];
  });
  const listed = late.toSorted((a, b) => b.lateness.lateMs - a.lateness.lateMs).slice(0, LISTED_MAX);
  const items = listed.map(({ agent, lateness: { by, promise } }): AttentionItem => ({
    key: agent.id,
    urgency: 'late',
    kind: agent.status === 'stale' ? 'agent not responding' : 'agent late',
    name: agent.agent_id,
    reason: `${by}. It promised ${promise}.`,
    advice: adviceFor(agent),
    link: { text: 'Watch or stop the agent', href: agentAddress(agent.agent_id) },
    since: agent.last_seen,
  }));
  if (late.length <= LISTED_MAX) return items;
  return [
    ...items,
    {
      key: 'more-late-agents',
      urgency: 'late',
      kind: 'agents late',
      name: `${late.length - LISTED_MAX} more`,
      reason: 'More agents have broken a promise.',
      advice: 'Check the machines and the network of these agents.',
      link: { text: 'Show agents', href: '#agents' },
      since: null,
    },
  ];
}

function adviceFor({ deployment_id: deployment, team_id: team, council_id: council }: Agent): string {
  if (deployment !== null) return 'WHOOSH replaces an agent that stays silent. You can also stop its work.';
  if (team !== null || council !== null) return 'Check that its process runs.';
  return 'Check its process. It has no work from WHOOSH.';
}
