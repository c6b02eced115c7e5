import { parseDocument } from 'yaml';
import * as z from 'zod';
import { text, usage } from '@whoosh/contracts';
import { PROVIDER_VARIABLES } from './agents/known-agent.ts';
import { KNOWN_AGENT_NAMES, knownAgent } from './known-agents.ts';
import { AgentProfile } from './profile.ts';
import { splitCommand } from './split-command.ts';

/** The settings that create one profile without a file. */
export interface ProfileSettings {
  /** A known name, such as `claude`, or the id of a profile in the file. */
  readonly WHOOSH_AGENT?: string | undefined;
  /** Any program: `my-agent --acp`, or with `{prompt}` or `{prompt_file}` for one without ACP. */
  readonly WHOOSH_AGENT_COMMAND?: string | undefined;
  readonly WHOOSH_AGENT_MODEL?: string | undefined;
  readonly WHOOSH_AGENT_PROVIDER?: string | undefined;
  readonly WHOOSH_AGENT_LOGIN?: string | undefined;
}

export interface ProfilesRead {
  /** The profile of `WHOOSH_AGENT` is the first. Councils use the first profile. */
  readonly profiles: readonly AgentProfile[];
  /** One sentence per error. Profiles with errors are missing in `profiles`. */
  readonly problems: readonly string[];
}

const PROFILES_MAX = 100;
const FILE_CHARACTERS_MAX = 256 * 1024;
const AGENTS_MAX_DEFAULT = 4;
const TURN_MINUTES_DEFAULT = 30;
const TASK_MINUTES_DEFAULT = 240;

const { id, provider, login, protocol, image, capabilities, agents_max, variables, files, limits } =
  AgentProfile.shape;

/** One profile as a person writes it. */
const Entry = z.strictObject({
  id,
  agent: z.enum(KNOWN_AGENT_NAMES).optional(),
  command: z.union([z.string().min(1), z.array(z.string().min(1)).min(1)]).optional(),
  protocol: protocol.optional(),
  model: text(100)
    .regex(/^[A-Za-z0-9._:/@-]+$/)
    .optional(),
  provider: provider.unwrap().optional(),
  endpoint: AgentProfile.shape.endpoint,
  web_search: AgentProfile.shape.web_search,
  mcp_servers: AgentProfile.shape.mcp_servers,
  login: login.optional(),
  capabilities: capabilities.optional(),
  agents_max: agents_max.optional(),
  variables: variables.optional(),
  files: files.optional(),
  image: image.optional(),
  limits: limits.partial().optional(),
});
type Entry = z.infer<typeof Entry>;

/**
 * Reads the profiles from the settings and from the text of the profiles file (`WHOOSH_AGENTS_FILE`).
 *
 * @param fileName for error messages
 */
export function readProfiles(
  settings: ProfileSettings,
  fileText?: string,
  fileName = 'WHOOSH_AGENTS_FILE',
): ProfilesRead {
  const problems: string[] = [];
  const inFile = fileText === undefined ? [] : readFile(fileText, fileName, problems);
  const wanted = settings.WHOOSH_AGENT?.trim();
  const named = inFile.find((profile) => profile.id === wanted);
  if (named !== undefined && settings.WHOOSH_AGENT_COMMAND === undefined) {
    return { profiles: [named, ...inFile.filter((profile) => profile !== named)], problems };
  }
  const own = readSettings(settings, problems);
  return {
    profiles: own === undefined ? inFile : [own, ...inFile.filter((profile) => profile.id !== own.id)],
    problems,
  };
}

function readSettings(settings: ProfileSettings, problems: string[]): AgentProfile | undefined {
  const name = settings.WHOOSH_AGENT?.trim() || undefined;
  const command = settings.WHOOSH_AGENT_COMMAND?.trim() || undefined;
  if (name === undefined && command === undefined) return undefined;
  if (command === undefined && knownAgent(name ?? '') === undefined) {
    problems.push(
      `WHOOSH_AGENT names no known agent. Use one of ${KNOWN_AGENT_NAMES.join(', ')}, the id of a profile in WHOOSH_AGENTS_FILE, or set WHOOSH_AGENT_COMMAND`,
    );
    return undefined;
  }
  const read = Entry.safeParse({
    id: name ?? idOfCommand(command ?? ''),
    ...(command !== undefined && { command }),
    ...(settings.WHOOSH_AGENT_MODEL && { model: settings.WHOOSH_AGENT_MODEL }),
    ...(settings.WHOOSH_AGENT_PROVIDER && { provider: settings.WHOOSH_AGENT_PROVIDER }),
    ...(settings.WHOOSH_AGENT_LOGIN && { login: settings.WHOOSH_AGENT_LOGIN }),
  });
  if (!read.success) {
    for (const issue of read.error.issues) {
      const key = String(issue.path[0] ?? 'id');
      problems.push(`${SETTING_OF[key] ?? 'WHOOSH_AGENT'}: ${issue.message}`);
    }
    return undefined;
  }
  return complete(read.data, 'WHOOSH_AGENT', problems);
}

const SETTING_OF: Readonly<Record<string, string>> = {
  command: 'WHOOSH_AGENT_COMMAND',
  model: 'WHOOSH_AGENT_MODEL',
  provider: 'WHOOSH_AGENT_PROVIDER',
  login: 'WHOOSH_AGENT_LOGIN',
};

/** `./bin/My-Agent.js --acp` becomes `my-agent-js`. */
function idOfCommand(command: string): string {
  const program = command.split(/\s/)[0]?.split('/').at(-1) ?? '';
  const words = program.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-');
  return words.replace(/^[^a-z]+/, '').slice(0, 32) || 'custom';
}

function readFile(source: string, fileName: string, problems: string[]): AgentProfile[] {
  if (source.length > FILE_CHARACTERS_MAX) {
    problems.push(`${fileName} is larger than ${FILE_CHARACTERS_MAX} characters`);
    return [];
  }
  const document = parseDocument(source);
  const [broken] = document.errors;
  if (broken !== undefined) {
    problems.push(`${fileName} is not valid YAML: ${broken.message.split('\n')[0]}`);
    return [];
  }
  const File = z.strictObject({ agents: z.array(z.unknown()).max(PROFILES_MAX).nullable() }).nullable();
  const file = File.safeParse(document.toJS({ maxAliasCount: 100 }));
  if (!file.success) {
    problems.push(
      `${fileName} needs a list "agents" with at most ${PROFILES_MAX} profiles, and no other key`,
    );
    return [];
  }
  const profiles = new Map<string, AgentProfile>();
  for (const [index, value] of (file.data?.agents ?? []).entries()) {
    const place = `${fileName}, agents[${index}]`;
    const read = Entry.safeParse(value);
    if (!read.success) {
      problems.push(
        ...read.error.issues.map(({ path, message }) => `${[place, ...path].join('.')}: ${message}`),
      );
      continue;
    }
    const profile = complete(read.data, place, problems);
    if (profile === undefined) continue;
    if (profiles.has(profile.id)) problems.push(`${place}: the id ${profile.id} is used twice`);
    else profiles.set(profile.id, profile);
  }
  return [...profiles.values()];
}

/** Adds what is known about the agent, and the defaults. What the person wrote has priority. */
function complete(entry: Entry, place: string, problems: string[]): AgentProfile | undefined {
  const known = knownAgent(entry.agent ?? (entry.command === undefined ? entry.id : ''));
  if (known === undefined && entry.command === undefined) {
    problems.push(
      `${place}: the profile ${entry.id} needs a "command", or an "agent": ${KNOWN_AGENT_NAMES.join(', ')}`,
    );
    return undefined;
  }
  const chosen = entry.provider ?? known?.providers[0] ?? null;
  if (known !== undefined && chosen !== null && !known.providers.includes(chosen)) {
    const possible = known.providers.join(', ') || 'none';
    problems.push(`${place}: this agent cannot call the provider ${chosen}. Possible: ${possible}`);
    return undefined;
  }
  const model = entry.model ?? null;
  const start = known?.start({
    provider: chosen ?? usage.MODEL_PROVIDERS[0],
    model,
    web_search: entry.web_search,
  });
  const command = commandOf(entry) ?? start?.command ?? [];
  const usesRelay = entry.login !== 'operator';
  const common = start?.variables ?? (chosen === null ? {} : PROVIDER_VARIABLES[chosen]);
  return {
    id: entry.id,
    command: [...command],
    protocol: entry.protocol ?? known?.protocol ?? (hasPromptArgument(command) ? 'command' : 'acp'),
    model,
    capabilities: entry.capabilities ?? ['*'],
    agents_max: entry.agents_max ?? AGENTS_MAX_DEFAULT,
    provider: chosen,
    ...(entry.endpoint !== undefined && { endpoint: entry.endpoint }),
    ...(entry.web_search === true && { web_search: true }),
    ...(entry.mcp_servers !== undefined && { mcp_servers: entry.mcp_servers }),
    login: entry.login ?? 'relay',
    variables: { ...(usesRelay ? common : withoutRelay(common)), ...entry.variables },
    files: { ...(usesRelay ? start?.files : {}), ...entry.files },
    image: entry.image ?? null,
    limits: {
      turn_minutes: entry.limits?.turn_minutes ?? TURN_MINUTES_DEFAULT,
      task_minutes: entry.limits?.task_minutes ?? TASK_MINUTES_DEFAULT,
    },
  };
}

function commandOf({ command }: Entry): readonly string[] | undefined {
  return typeof command === 'string' ? splitCommand(command) : command;
}

function hasPromptArgument(command: readonly string[]): boolean {
  return command.some((argument) => /\{prompt(?:_file)?\}/.test(argument));
}

/** An agent with the operator's login keeps its own address and key of the provider. */
function withoutRelay(variables: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(variables).filter(([, value]) => !/\{model_(?:url|token)\}/.test(value)),
  );
}
