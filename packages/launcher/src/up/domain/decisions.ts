/** What `whoosh up` decides from flags and settings alone. */
import { type usage } from '@whoosh/contracts';
import { type Variables } from './layers.ts';

export type Provider = usage.ModelProvider;

export interface UpFlags {
  readonly detach?: boolean;
  readonly sample?: boolean;
  readonly once?: boolean;
  readonly gitea?: string;
  readonly giteaTokenFile?: string;
  readonly agent?: string;
  readonly agentCommand?: string;
  readonly install?: boolean;
  readonly model?: string;
  readonly provider?: Provider;
  readonly providerUrl?: string;
  readonly apiKeyFile?: string;
  readonly ownLogin?: boolean;
  readonly sandbox?: boolean;
  readonly upkeep?: boolean;
  readonly repository?: readonly string[];
  readonly listen?: string;
  readonly publicUrl?: string;
  readonly signIn?: boolean;
  readonly signInClientId?: string;
  readonly admin?: readonly string[];
  readonly reconfigure?: boolean;
  readonly input?: boolean;
}

export function isSet(env: Variables, name: string): boolean {
  return Boolean(env[name] || env[`${name}_FILE`]);
}

export function hasAgent(env: Variables): boolean {
  return ['WHOOSH_AGENT', 'WHOOSH_AGENT_COMMAND', 'WHOOSH_AGENTS'].some((name) => isSet(env, name));
}

export function changesAgent({
  agent,
  agentCommand,
  model,
  provider,
  providerUrl,
  apiKeyFile,
  ownLogin,
}: UpFlags): boolean {
  return [agent, agentCommand, model, provider, providerUrl, apiKeyFile, ownLogin].some(
    (each) => each !== undefined,
  );
}

/** The flags that a start without a terminal lacks. Whether it needs a key depends on the agent. */
export function missingFlags(flags: UpFlags, env: Variables): string[] {
  const lacksGitea = flags.gitea === undefined && !env['WHOOSH_GITEA_BASE_URL'];
  const lacksToken = flags.giteaTokenFile === undefined && !isSet(env, 'WHOOSH_GITEA_TOKEN');
  const lacksAgent = (flags.agent ?? flags.agentCommand) === undefined && !hasAgent(env);
  return [
    ...(lacksGitea ? ['--gitea ADDRESS'] : []),
    ...(lacksToken ? ['--gitea-token-file FILE'] : []),
    ...(lacksAgent ? ['--agent NAME or --agent-command COMMAND'] : []),
  ];
}

export function providerVariable(provider: Provider, what: 'API_KEY' | 'BASE_URL'): string {
  return `WHOOSH_${provider.toUpperCase()}_${what}`;
}

/** The provider of an agent that can call several. Undefined when nothing tells, because a key must not go to a guessed one. */
export function inferProvider(
  possible: readonly Provider[],
  env: Variables,
  { key, hasAddress }: { readonly key?: string | undefined; readonly hasAddress?: boolean },
): Provider | undefined {
  if (possible.length === 1) return possible[0];
  const having = (what: 'API_KEY' | 'BASE_URL') =>
    possible.filter((one) => isSet(env, providerVariable(one, what)));
  const only = (found: readonly Provider[]) => (found.length === 1 ? found[0] : undefined);
  if (key?.startsWith('sk-ant-')) return 'anthropic';
  if (key?.startsWith('AIza')) return 'google';
  // Local servers and most proxies have the API of OpenAI.
  if (hasAddress === true) return 'openai';
  if (key === undefined) return only(having('API_KEY')) ?? only(having('BASE_URL'));
  return only(having('BASE_URL')) ?? (key.startsWith('sk-') ? 'openai' : undefined);
}

/** What a running WHOOSH was started with. */
export interface Started {
  readonly isDetached: boolean;
  /** A hash of each setting, by its name. */
  readonly settings: Readonly<Record<string, string>>;
  /** The settings that came from the shell. */
  readonly fromShell: readonly string[];
}

export type SecondStart =
  | { readonly action: 'keep' }
  | { readonly action: 'restart'; readonly changed: readonly string[] }
  | { readonly action: 'refuse'; readonly changed: readonly string[]; readonly reason: string };

/** Decides about `whoosh up` while WHOOSH runs. Another shell lacks the variables of the first one, and that is no wish for a change. */
export function secondStart(running: Started, wanted: Started, fromFlags: readonly string[]): SecondStart {
  const lost = running.fromShell.filter(
    (name) => !wanted.fromShell.includes(name) && !fromFlags.includes(name),
  );
  const names = Object.keys({ ...running.settings, ...wanted.settings });
  const different = names.filter((name) => running.settings[name] !== wanted.settings[name]);
  const changed = different.filter((name) => !lost.includes(name));
  if (changed.length === 0) return { action: 'keep' };
  if (!running.isDetached) return { action: 'refuse', changed, reason: 'it runs in the foreground' };
  if (changed.length === different.length) return { action: 'restart', changed };
  const missing = different.filter((name) => lost.includes(name)).join(', ');
  return {
    action: 'refuse',
    changed,
    reason: `it was started with ${missing}, which this shell does not have`,
  };
}
