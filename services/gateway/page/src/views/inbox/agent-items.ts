import { beatMsOfTempo } from '../../live/received-beats.ts';
import type { Agent, LiveData } from '../../live/live-data.ts';
import { type Lateness, latenessOf, quietText } from '../../live/lateness.ts';
import { agentAddress } from '../../parts/agent-link.tsx';
import type { AttentionItem } from './attention.ts';

/** A shorter delay is only in the list of agents, because it usually ends by itself. */
const LATE_MS_MIN = 10_000;
const LISTED_MAX = 20;

/** Agents that have broken a promise for longer than a moment, and quiet ones. */
export function agentItems(live: LiveData, nowMs: number): AttentionItem[] {
  const beatMs = beatMsOfTempo(live.beats.value);
  const late = [...live.agents.value.values()].flatMap((agent): { agent: Agent; lateness?: Lateness }[] => {
    // The item of its task has the reason for the delay.
    const isWaiting = live.tasks.value.get(agent.last_claim?.task_id ?? '')?.provider_wait;
    if (isWaiting && agent.status === 'online') return [];
    const lateness = latenessOf(agent, { nowMs, beatMs });
    if (lateness !== undefined && lateness.lateMs >= LATE_MS_MIN) return [{ agent, lateness }];
    return quietText(agent) === undefined ? [] : [{ agent }];
  });
  const items = late
    .toSorted((a, b) => (b.lateness?.lateMs ?? 0) - (a.lateness?.lateMs ?? 0))
    .slice(0, LISTED_MAX)
    .map(({ agent, lateness }) => itemOf(agent, lateness));
  if (late.length <= LISTED_MAX) return items;
  return [
    ...items,
    {
      key: 'more-late-agents',
      urgency: 'late',
      kind: 'agents late',
      name: `${late.length - LISTED_MAX} more`,
      reason: 'More agents have broken a promise or are quiet.',
      advice: 'Check the machines and the network of these agents.',
      link: { text: 'Show agents', href: '#agents' },
      since: null,
    },
  ];
}

function itemOf(agent: Agent, late: Lateness | undefined): AttentionItem {
  const quiet = quietText(agent);
  const reasons = [late && `${late.by}. It promised ${late.promise}.`, quiet && `It is ${quiet}.`];
  return {
    key: agent.id,
    urgency: 'late',
    kind: agent.status === 'stale' ? 'agent not responding' : late ? 'agent late' : 'agent quiet',
    name: agent.agent_id,
    reason: reasons.filter(Boolean).join(' '),
    advice: adviceFor(agent),
    link: { text: 'Watch or stop the agent', href: agentAddress(agent.agent_id) },
    since: agent.last_seen,
  };
}

function adviceFor({ status, deployment_id: deployment, team_id: team, council_id: council }: Agent): string {
  if (deployment !== null && status === 'online')
    return 'Its transcript shows what it does. It goes on until its time limit, unless you stop it.';
  if (deployment !== null) return 'WHOOSH replaces an agent that stays silent. You can also stop its work.';
  if (team !== null || council !== null) return 'Check that its process runs.';
  return 'Check its process. It has no work from WHOOSH.';
}
