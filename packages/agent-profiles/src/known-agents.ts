import { type usage } from '@whoosh/contracts';
import { aider } from './agents/aider.ts';
import { builtin } from './agents/builtin.ts';
import { claude } from './agents/claude.ts';
import { codex } from './agents/codex.ts';
import { gemini } from './agents/gemini.ts';
import { goose } from './agents/goose.ts';
import { opencode } from './agents/opencode.ts';
import { openhands } from './agents/openhands.ts';
import { pi } from './agents/pi.ts';
import { qwen } from './agents/qwen.ts';
import { type KnownAgent, type Provider } from './agents/known-agent.ts';
import { type AgentProfile } from './profile.ts';

const KNOWN_AGENTS = { claude, codex, gemini, qwen, opencode, pi, goose, openhands, aider, builtin } as const;

export type KnownAgentName = keyof typeof KNOWN_AGENTS;
export const KNOWN_AGENT_NAMES = Object.keys(KNOWN_AGENTS) as KnownAgentName[];

export function knownAgent(name: string): KnownAgent | undefined {
  return Object.hasOwn(KNOWN_AGENTS, name) ? KNOWN_AGENTS[name as KnownAgentName] : undefined;
}

function agentOf({ command }: Pick<AgentProfile, 'command'>): KnownAgent | undefined {
  return Object.values(KNOWN_AGENTS).find(
    ({ start }) => start({ provider: 'openai', model: null }).command[0] === command[0],
  );
}

/** How to install the program of a profile, for the message that it is missing. */
export function installHint(profile: Pick<AgentProfile, 'command'>): string | undefined {
  return agentOf(profile)?.install;
}

const USUAL_APIS: Readonly<Record<Provider, usage.ModelApi>> = {
  anthropic: 'messages',
  openai: 'chat',
  google: 'gemini',
};

/** The API and the model that the agent of a profile calls. The model is null when a program that WHOOSH does not know chooses it. */
export function expectedCall(
  profile: AgentProfile,
  provider: Provider,
): { readonly api: usage.ModelApi; readonly model: string | null } {
  return (
    agentOf(profile)?.calls?.({ ...profile, provider }) ?? { api: USUAL_APIS[provider], model: profile.model }
  );
}
