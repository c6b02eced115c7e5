import { type agents, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type CallContext } from '@whoosh/bus';
import { type KnownAgents } from './known-agents.ts';
import { type AgentStore } from '../agents/store.ts';
import { agentView } from '../agents/view.ts';
import { foundAgentView } from './view.ts';

export interface ListPeersOptions {
  readonly agents: Pick<AgentStore, 'onlineWithEndpoint'>;
  readonly known: Pick<KnownAgents, 'match'>;
}

/** The agents that a new agent contacts first. The oldest come first, because they have been reliable for the longest time. */
export function listPeers({ agents: store, known }: ListPeersOptions) {
  return async (
    { limit }: RequestOf<typeof agents.listPeers>,
    { principal }: Pick<CallContext, 'principal'>,
  ): Promise<ReplyOf<typeof agents.listPeers>> => {
    // One more, because the caller may be among them.
    const [stored, { unregistered }] = await Promise.all([
      store.onlineWithEndpoint(limit + 1),
      known.match(),
    ]);
    const peers = [...stored.map(agentView), ...unregistered.map(foundAgentView)]
      .filter(({ agent_id: id }) => !(principal?.kind === 'agent' && principal.id === id))
      .toSorted((a, b) => Date.parse(a.created_at) - Date.parse(b.created_at));
    return {
      items: peers
        .slice(0, limit)
        .flatMap(({ agent_id, name, role, source, endpoint }) =>
          endpoint === null ? [] : { agent_id, name, role, source, endpoint },
        ),
    };
  };
}
