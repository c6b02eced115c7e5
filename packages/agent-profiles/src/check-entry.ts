/** Finds what a profile asks for and cannot get. Each sentence follows the place of the profile. */
import { misspeltPlaceholders, nearestName } from '@whoosh/stdx';
import { agentOfEntry, completeProfile } from './complete-profile.ts';
import { Entry } from './entry.ts';
import { KNOWN_AGENT_NAMES } from './known-agents.ts';
import { type AgentProfile } from './profile.ts';

const PLACEHOLDERS = 'prompt prompt_file model model_url model_token checkout home'.split(' ');

/** The end of a message about an unknown name. */
export function didYouMean(name: string, known: readonly string[]): string {
  const nearest = nearestName(name.toLowerCase(), known) ?? known.find((one) => name.startsWith(`${one}-`));
  return nearest === undefined ? '' : `. Did you mean ${nearest}?`;
}

/** Returns the reasons why the profile cannot be used. */
export function entryProblems(entry: Entry): string[] {
  const known = agentOfEntry(entry);
  if (known === undefined && entry.command === undefined) {
    return [
      `the profile ${entry.id} needs a "command", or an "agent": ${KNOWN_AGENT_NAMES.join(', ')}${didYouMean(entry.id, KNOWN_AGENT_NAMES)}`,
    ];
  }
  if (known !== undefined && entry.provider !== undefined && !known.providers.includes(entry.provider)) {
    const possible = known.providers.join(', ') || 'none';
    return [`this agent cannot call the provider ${entry.provider}. Possible: ${possible}`];
  }
  const profile = completeProfile(entry);
  return [
    entry.endpoint === undefined ? undefined : relayProblem('endpoint', profile),
    apiProblem(entry, profile),
    webSearchProblem(entry, profile),
    mcpProblem(entry, profile),
  ].filter((problem) => problem !== undefined);
}

/** Returns what has no effect. Releases accepted these profiles, so they are still used. */
export function entryWarnings(entry: Entry): string[] {
  const { command, variables, files } = entry;
  const isOwnCommand = command !== undefined;
  const written = JSON.stringify([command, variables, files]);
  const warnings = misspeltPlaceholders(written, PLACEHOLDERS);
  for (const name of Object.keys(variables ?? {}).filter((key) => Object.hasOwn(Entry.shape, key)))
    warnings.push(
      `"${name}" below "variables" sets a variable. If you mean the key of the profile, indent it less`,
    );
  if (entry.model === undefined && written.includes('{model}')) {
    warnings.push('{model} stays as it is, because no model is set');
  }
  if (completeProfile(entry).provider === null && /\{model_(?:url|token)\}/.test(written)) {
    warnings.push('{model_url} and {model_token} stay as they are, because no provider is set');
  }
  if (entry.model !== undefined && startOf(entry) === startOf({ ...entry, model: `${entry.model}-other` })) {
    const cure = isOwnCommand
      ? 'Write {model} where the command takes it'
      : entry.login === 'operator'
        ? "With the operator's login, this agent reads its model only from its own settings"
        : 'Remove it';
    warnings.push(`the model ${entry.model} does not reach the agent. ${cure}`);
  }
  if (entry.provider !== undefined && entry.login === 'operator' && agentOfEntry(entry) === undefined) {
    warnings.push(`the provider ${entry.provider} has no effect on a command with the operator's login`);
  }
  return warnings;
}

function startOf(entry: Entry): string {
  const { command, variables, files } = completeProfile(entry);
  return JSON.stringify([command, variables, files]);
}

function relayProblem(field: keyof Entry, { login, provider }: AgentProfile): string | undefined {
  if (login === 'operator') {
    return `"${field}" cannot be combined with "login: operator", because the agent then calls its provider by itself`;
  }
  return provider === null ? `"${field}" needs a "provider"` : undefined;
}

function apiProblem(entry: Entry, profile: AgentProfile): string | undefined {
  const { api, model } = entry;
  if (api === undefined) return undefined;
  const problem = relayProblem('api', profile);
  if (problem !== undefined) return problem;
  if (profile.provider !== 'openai') return '"api" is only for the provider openai';
  if (model === undefined) return '"api" needs a "model"';
  const called = agentOfEntry(entry)?.calls?.({ provider: 'openai', model, api }).api ?? api;
  return called === api ? undefined : `this agent calls ${model} only with "api: ${called}"`;
}

function webSearchProblem(entry: Entry, profile: AgentProfile): string | undefined {
  if (entry.web_search !== true) return undefined;
  const known = agentOfEntry(entry);
  if (known === undefined) return relayProblem('web_search', profile);
  return known.lacks?.includes('web_search')
    ? 'this agent has no web search. Remove "web_search"'
    : undefined;
}

function mcpProblem(entry: Entry, { protocol }: AgentProfile): string | undefined {
  if (Object.keys(entry.mcp_servers ?? {}).length === 0) return undefined;
  if (agentOfEntry(entry)?.lacks?.includes('mcp_servers')) {
    return 'this agent cannot use MCP servers. Remove "mcp_servers"';
  }
  return protocol === 'acp'
    ? undefined
    : '"mcp_servers" needs the protocol acp. Give another program its servers through "files" or "variables"';
}
