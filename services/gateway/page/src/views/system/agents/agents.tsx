import { activityOf } from '@whoosh/contracts/words';
import { plural } from '@whoosh/stdx/words';
import { useState } from 'preact/hooks';
import { isAgent, isConnectedAgent } from '../../../live/counts.ts';
import { percent } from '../../../live/format.ts';
import { type Lateness, latenessOf, openPromise, quietText } from '../../../live/lateness.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { useNow, useObservable } from '../../../live/observable.ts';
import { beatMsOfTempo } from '../../../live/received-beats.ts';
import { useParts } from '../../../live/use-resource.ts';
import { type Agent } from '../../../live/views.ts';
import { AgentLink } from '../../../parts/agent-link.tsx';
import { Ago, EmptyList, LoadError, Meter } from '../../../parts/bits.tsx';
import { Chip, toneOf } from '../../../parts/chip.tsx';
import { ViewCount } from '../view-count.tsx';

export function AgentsView({ live }: { live: LiveData }) {
  useParts(live, 'agents', 'online agents');
  useObservable(live.agents);
  const nowMs = useNow(2_000);
  const beatMs = beatMsOfTempo(live.beats.value);
  const [withOffline, setWithOffline] = useState(false);
  const known = [...live.agents.value.values()];
  const configured = known.filter((one) => !isAgent(one) && one.status === 'online');
  const rows = known
    .filter((agent) => (withOffline ? isAgent(agent) : isConnectedAgent(agent)))
    .map((agent) => ({ agent, late: latenessOf(agent, { nowMs, beatMs }) }))
    .toSorted(latestFirst);
  const lateCount = rows.filter(({ late }) => late !== undefined).length;
  const quietCount = rows.filter(({ agent }) => quietText(agent) !== undefined).length;
  const troubles = [
    ...(lateCount > 0 ? [`${plural(lateCount, 'agent')} late`] : []),
    ...(quietCount > 0 ? [`${plural(quietCount, 'agent')} quiet`] : []),
  ].join(', ');
  if (known.length === 0) {
    return (
      <EmptyList live={live} part="agents" title="No agents yet">
        WHOOSH starts agents for each council and team. Your own agents register with{' '}
        <code>POST /api/v1/agents/register</code>.
      </EmptyList>
    );
  }
  return (
    <section class="card agents">
      <header>
        <div>
          <ViewCount
            active={known.filter(isConnectedAgent).length}
            all={known.filter(isAgent).length}
            noun="connected agent"
          />
          <p class={troubles === '' ? 'hint' : 'lateness'}>{troubles || 'No agent is late.'}</p>
        </div>
        <label class="switch">
          <input
            type="checkbox"
            checked={withOffline}
            onChange={(event) => setWithOffline(event.currentTarget.checked)}
          />
          Show offline agents
        </label>
      </header>
      <LoadError live={live} part="agents" />
      {configured.length > 0 && (
        <p class="hint">
          Teams work with{' '}
          {configured.map(({ name, model }) => (model === null ? name : `${name} (${model})`)).join(', ')}.
        </p>
      )}
      <table>
        <thead>
          <tr>
            <th>Agent</th>
            <th>State</th>
            <th>Promise</th>
            <th>Progress</th>
            <th>Skills</th>
            <th>Last seen</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ agent, late }) => (
            <AgentRow key={agent.id} agent={agent} late={late} beatMs={beatMs} />
          ))}
        </tbody>
      </table>
    </section>
  );
}

interface Row {
  readonly agent: Agent;
  readonly late: Lateness | undefined;
}

const RANK: Readonly<Record<string, number>> = { online: 0, stale: 0, offline: 1 };

function latestFirst(a: Row, b: Row): number {
  return (
    (RANK[a.agent.status] ?? 2) - (RANK[b.agent.status] ?? 2) ||
    (b.late?.lateMs ?? -1) - (a.late?.lateMs ?? -1) ||
    Number(quietText(b.agent) !== undefined) - Number(quietText(a.agent) !== undefined) ||
    a.agent.agent_id.localeCompare(b.agent.agent_id)
  );
}

function AgentRow({ agent, late, beatMs }: Row & { readonly beatMs: number }) {
  const { last_claim: claim } = agent;
  const quiet = quietText(agent);
  return (
    <tr>
      <td class="main">
        <AgentLink id={agent.agent_id} />
        <small>{descriptionOf(agent)}</small>
      </td>
      <td data-label="State">
        <span>
          {agent.status === 'online' && claim ? (
            <Chip state={activityOf(claim)} tone={toneOf(claim.state)} />
          ) : (
            <Chip state={agent.status} />
          )}{' '}
          {quiet && <b class="lateness">{quiet}</b>}
        </span>
      </td>
      <td data-label="Promise" class="promise">
        {late ? (
          <span>
            <b class="lateness">{late.by}</b> <small>promised {late.promise}</small>
          </span>
        ) : (
          (openPromise(agent, beatMs) ?? '–')
        )}
      </td>
      <td data-label="Progress">
        {typeof claim?.progress === 'number' ? (
          <Meter share={claim.progress} label={`progress ${percent(claim.progress)}`} />
        ) : (
          '–'
        )}
      </td>
      <td data-label="Skills" class="labels">
        {agent.capabilities.slice(0, 6).map((one) => (
          <span key={one}>{one}</span>
        ))}
      </td>
      <td data-label="Last seen">
        <Ago at={agent.last_seen} />
      </td>
    </tr>
  );
}

function descriptionOf(agent: Agent): string {
  const { agent_id: id, name, role, source, council_id: council, team_id: team } = agent;
  const parts = [
    role ?? (name === id ? null : name),
    source === 'discovered' && 'found on the network, not registered',
    council && 'in a council',
    team && 'in a team',
  ];
  return parts.filter(Boolean).join(' · ');
}
