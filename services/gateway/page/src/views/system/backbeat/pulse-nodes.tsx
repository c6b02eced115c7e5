import type { gateway } from '@whoosh/contracts';
import { plain } from '../../../live/format.ts';
import { Ago } from '../../../parts/bits.tsx';
import { Chip } from '../../../parts/chip.tsx';

/** The leader and its followers, with the time of the last answer of each. */
export function PulseNodes({ status }: { status: gateway.BackbeatStatus | undefined }) {
  const pulse = status?.pulse;
  return (
    <section class="card pulse-nodes" aria-labelledby="pulse-title">
      <header>
        <h3 id="pulse-title">Pulse</h3>
        <span class="line">
          {status?.cluster_id}
          {pulse && pulse.term !== null && ` · term ${pulse.term}`}
        </span>
      </header>
      {pulse?.reason && (
        <p class="reason" role="status">
          {pulse.reason}
        </p>
      )}
      {pulse ? (
        <table>
          <thead>
            <tr>
              <th>Node</th>
              <th>Role</th>
              <th>Term</th>
              <th>Raft</th>
              <th>NATS</th>
              <th>Last contact</th>
            </tr>
          </thead>
          <tbody>
            {pulse.nodes.map((node) => (
              <NodeRow key={node.node} node={node} />
            ))}
          </tbody>
        </table>
      ) : (
        <p class="hint">{status ? 'No pulse has answered yet. Check that a pulse runs.' : 'Loading …'}</p>
      )}
    </section>
  );
}

function NodeRow({ node }: { node: gateway.PulseNode }) {
  const connected = node.nats.filter(({ connected }) => connected).length;
  return (
    <tr class={node.leads ? 'leads' : ''}>
      <td class="main">
        {node.node}
        <small>{node.address}</small>
      </td>
      <td data-label="Role">{roleOf(node)}</td>
      <td data-label="Term">{node.term ?? '–'}</td>
      <td data-label="Raft">
        <Chip state={node.connected ? 'connected' : 'disconnected'} tone={node.connected ? 'good' : 'bad'} />
      </td>
      <td data-label="NATS">{node.answers ? `${connected} of ${node.nats.length}` : '–'}</td>
      <td data-label="Last contact">
        {node.answers ? (
          'just now'
        ) : node.last_contact_at === null ? (
          'never'
        ) : (
          <Ago at={node.last_contact_at} />
        )}
      </td>
    </tr>
  );
}

function roleOf({ answers, leads, role }: gateway.PulseNode) {
  if (!answers) return <Chip state="no answer" tone="bad" />;
  if (leads) return <Chip state="leader" tone="good" />;
  return <Chip state={plain(role ?? 'unknown')} tone={role === 'follower' ? 'quiet' : 'wait'} />;
}
