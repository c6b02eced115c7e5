import { type AgentProfile } from '@whoosh/agent-profiles';
import { type Bus } from '@whoosh/bus';
import { agents } from '@whoosh/contracts';
import { profileModels } from '../agents/domain/profile-models.ts';
import { registerAgent, type RegisterAgentOptions } from './register-agent.ts';
import { setAgentStatus, type SetAgentStatusOptions } from './set-agent-status.ts';

export type AgentsOptions = Omit<RegisterAgentOptions, 'onRegistered'> &
  SetAgentStatusOptions & {
    readonly bus: Bus;
    readonly profiles: () => readonly AgentProfile[];
  };

/** Serves the calls that change the registry of agents. */
export function startAgents(options: AgentsOptions): void {
  const { bus, profiles, onChanged } = options;
  bus.serve(agents.registerAgent, registerAgent({ ...options, onRegistered: onChanged }));
  bus.serve(agents.listProfileModels, () => Promise.resolve({ items: profileModels(profiles()) }));
  bus.serve(agents.setAgentStatus, setAgentStatus(options));
}
