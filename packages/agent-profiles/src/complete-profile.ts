import { usage } from '@whoosh/contracts';
import { type KnownAgent, PROVIDER_VARIABLES, type Provider } from './agents/known-agent.ts';
import { type Entry } from './entry.ts';
import { API_VARIABLE, knownAgent } from './known-agents.ts';
import { withOperatorPath } from './operator-path.ts';
import { type AgentProfile, TASK_MINUTES_DEFAULT, TURN_MINUTES_DEFAULT } from './profile.ts';

const AGENTS_MAX_DEFAULT = 4;

export function agentOfEntry(entry: Entry): KnownAgent | undefined {
  return knownAgent(entry.agent ?? (entry.command === undefined ? entry.id : ''));
}

/** Adds what is known about the agent, and the defaults. What the person wrote has priority. */
export function completeProfile(entry: Entry): AgentProfile {
  const known = agentOfEntry(entry);
  const { model = null, login = 'relay', api, web_search, mcp_servers } = entry;
  const provider = entry.provider ?? defaultProvider(entry, known);
  const choice = { model, login, api, web_search, mcp_servers: mcp_servers && withOperatorPath(mcp_servers) };
  const start = known?.start({ ...choice, provider: provider ?? usage.MODEL_PROVIDERS[0] });
  const withModel = (text: string): string => (model === null ? text : text.replaceAll('{model}', model));
  const merge = (ours: Texts = {}, written: Texts = {}): Texts =>
    Object.fromEntries([
      // An agent with the operator's login keeps its own address and key of the provider.
      ...Object.entries(ours).filter(([, text]) => login === 'relay' || !namesRelay(text)),
      ...Object.entries(written).map(([name, text]): [string, string] => [name, withModel(text)]),
    ]);
  const command = entry.command?.map(withModel) ?? start?.command ?? [];
  const variables = start?.variables ?? (provider === null ? {} : PROVIDER_VARIABLES[provider]);
  return {
    id: entry.id,
    command: [...command],
    protocol: entry.protocol ?? known?.protocol ?? (hasPromptArgument(command) ? 'command' : 'acp'),
    model,
    capabilities: entry.capabilities ?? ['*'],
    agents_max: entry.agents_max ?? AGENTS_MAX_DEFAULT,
    provider,
    ...(entry.endpoint !== undefined && { endpoint: entry.endpoint }),
    ...(web_search === true && { web_search }),
    ...(Object.keys(mcp_servers ?? {}).length > 0 && start?.hasMcpServers !== true && { mcp_servers }),
    ...(entry.fallbacks?.[0] !== undefined && { fallbacks: entry.fallbacks }),
    login,
    variables: { ...merge(variables, entry.variables), ...(api !== undefined && { [API_VARIABLE]: api }) },
    files: merge(start?.files, entry.files),
    ...(entry.sandbox !== undefined && { sandbox: entry.sandbox }),
    image: entry.image ?? null,
    limits: {
      turn_minutes: entry.limits?.turn_minutes ?? TURN_MINUTES_DEFAULT,
      task_minutes: entry.limits?.task_minutes ?? TASK_MINUTES_DEFAULT,
      ...(entry.limits?.check_minutes !== undefined && { check_minutes: entry.limits.check_minutes }),
    },
  };
}

type Texts = Readonly<Record<string, string>>;

/** With the operator's login, a person needs no key and so has no reason to name a provider. The model shows it then. */
function defaultProvider({ login, model = '' }: Entry, known: KnownAgent | undefined): Provider | null {
  const maker = model.startsWith('claude-')
    ? 'anthropic'
    : model.startsWith('gemini-')
      ? 'google'
      : undefined;
  const providers = known?.providers ?? [];
  return providers.find((one) => login === 'operator' && one === maker) ?? providers[0] ?? null;
}

function hasPromptArgument(command: readonly string[]): boolean {
  return command.some((argument) => /\{prompt(?:_file)?\}/.test(argument));
}

function namesRelay(text: string): boolean {
  return /\{model_(?:url|token)\}/.test(text);
}
