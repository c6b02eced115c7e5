import { agents } from '@whoosh/contracts';
import { type EntityType } from '@whoosh/outbox/entities';
import { Counter, type Registry } from '@whoosh/lifecycle/telemetry';
import { type Agent, type AgentInput, stepAgent } from './domain/agent.ts';
import { type AgentStore } from './store.ts';
import { agentView } from './view.ts';

/** For a part that may change this entity. */
export interface AgentEntity {
  readonly agent: EntityType<Agent, AgentInput>;
}

export function agentEntity(store: AgentStore, registry: Registry): EntityType<Agent, AgentInput> {
  const transitions = new Counter({
    name: 'whoosh_agent_transitions_total',
    help: 'Events of agents: registered, online, stale, offline.',
    labelNames: ['to'],
    registers: [registry],
  });
  // An increase from nothing to one is invisible in Prometheus.
  for (const to of ['registered', 'online', 'stale', 'offline']) transitions.inc({ to }, 0);
  return {
    step: stepAgent,
    lock: (trx, agentId) => store.lock(trx, agentId),
    insert: (trx, agent) => store.insert(trx, agent),
    update: (trx, _before, after) => store.update(trx, after),
    events: {
      registered: agents.agentRegistered,
      online: agents.agentOnline,
      stale: agents.agentStale,
      offline: agents.agentOffline,
    },
    toView: agentView,
    onTransition: ({ name }) => transitions.inc({ to: name }),
  };
}
