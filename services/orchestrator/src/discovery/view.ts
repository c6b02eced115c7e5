import { type agents } from '@whoosh/contracts';
import { type FoundAgent } from './domain/found-agents.ts';
import { toText } from '../time/convert.ts';

/** The port on which agents serve HTTP. */
const AGENT_PORT = 8080;

/** An agent that runs, but has not registered. */
export function foundAgentView({ id, agentId, name, address, since }: FoundAgent): agents.AgentView {
  const at = toText(since);
  return {
    id,
    agent_id: agentId,
    name,
    role: null,
    capabilities: [],
    model: null,
    endpoint: `http://${address.includes(':') ? `[${address}]` : address}:${AGENT_PORT}`,
    source: 'discovered',
    deployment_id: null,
    council_id: null,
    team_id: null,
    status: 'online',
    activity: 'idle',
    epoch: 1,
    last_seen: null,
    last_claim: null,
    revision: 0,
    created_at: at,
    updated_at: at,
  };
}
