import { type AgentProfile } from '@whoosh/agent-profiles';
import { type Bus } from '@whoosh/bus';
import { agents } from '@whoosh/contracts';
import { untilAvailable } from '@whoosh/db';
import { profileModels } from '../agents/domain/profile-models.ts';
import { registerAgent, type RegisterAgentOptions } from './register-agent.ts';
import { saveProfiles, type SaveProfilesOptions } from './save-profiles.ts';
import { setAgentStatus, type SetAgentStatusOptions } from './set-agent-status.ts';

export type AgentsOptions = SaveProfilesOptions &
  Omit<RegisterAgentOptions, 'onRegistered'> &
  SetAgentStatusOptions & {
    readonly bus: Bus;
    readonly profiles: readonly AgentProfile[];
    readonly stopping: AbortSignal;
  };

/** Stores the configured profiles, and serves the calls that change the registry of agents. */
export async function startAgents(options: AgentsOptions): Promise<void> {
  const { bus, profiles, onChanged, stopping } = options;
  await untilAvailable(() => saveProfiles(options, profiles), stopping);
  bus.serve(agents.registerAgent, registerAgent({ ...options, onRegistered: onChanged }));
  bus.serve(agents.listProfileModels, () => Promise.resolve({ items: profileModels(profiles) }));
  bus.serve(agents.setAgentStatus, setAgentStatus(options));
}
