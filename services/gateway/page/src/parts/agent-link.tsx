import type { ComponentChildren } from 'preact';
import { addressOf } from '../live/address.ts';

/** The address of the view that shows what an agent says and does. */
export function agentAddress(agentId: string): string {
  return addressOf('system', 'agents', agentId);
}

export function AgentLink({ id, children }: { id: string; children?: ComponentChildren }) {
  return (
    <a href={agentAddress(id)} title="Watch this agent">
      {children ?? id}
    </a>
  );
}
