import * as z from 'zod';
import { AGENT_CAPABILITIES_MAX, Capability, takeovers, text, usage } from '@whoosh/contracts';

export const McpServerName = z.string().regex(/^[A-Za-z][\w-]{0,31}$/);

/** A server of the Model Context Protocol that the agent starts. */
export const McpProgram = z.strictObject({
  command: z.array(z.string().min(1)).min(1),
  variables: z.record(z.string(), z.string()).optional(),
});

/** A server of the Model Context Protocol that runs elsewhere. */
export const McpAddress = z.strictObject({
  url: z.url({ protocol: /^https?$/ }),
  headers: z.record(z.string(), z.string()).optional(),
});

/**
 * How to run one coding agent. Texts in `command`, `variables` and `files` may contain `{model_url}` (where the agent finds the
 * API of the provider, without the provider's own path such as `/v1`) and `{model_token}` (the key, which is valid only there). A profile contains no secret.
 * They may also contain `{checkout}` and `{home}`, the folder with the `files`, which is not `$HOME` with the operator's login.
 */
export const AgentProfile = z.strictObject({
  /** `claude`; its id among the agents is `profile:claude`. */
  id: z
    .string()
    .regex(
      /^[a-z][a-z0-9-]{0,31}$/,
      'an id has up to 32 small letters, digits and dashes, and begins with a letter',
    ),
  /**
   * Program and arguments. With the protocol `command`, also `{prompt}` or `{prompt_file}`. `{node}`, `{builtin}` and `{compile_cache}` are
   * for the built-in agent.
   */
  command: z.array(z.string().min(1)).min(1),
  /** `acp`: the Agent Client Protocol over stdio. `command`: one process per turn. */
  protocol: z.enum(['acp', 'command']),
  /** The agent host in an older image rejects a name of more than 100 characters. */
  model: text(200).nullable(),
  /** `*` covers every skill. */
  capabilities: z.array(Capability).min(1).max(AGENT_CAPABILITIES_MAX),
  /** The maximum number of agents with this profile that run at the same time. */
  agents_max: z.int().min(1).max(1_000),
  /** Where the agent sends its model calls. Null: it calls no model, or logs in by itself. */
  provider: usage.ModelProvider.nullable(),
  // The optional fields are left out when they are not set, because the agent host in an older image rejects fields that it does not know.
  /** The name of a server in `WHOOSH_MODEL_ENDPOINTS`. Without it, the server in the settings of the provider. */
  endpoint: usage.EndpointName.optional(),
  /** Whether the provider may search the web for the agent. */
  web_search: z.boolean().optional(),
  /** The servers that the host sends over ACP, by name. Some known agents get theirs in `files` instead. */
  mcp_servers: z.record(McpServerName, z.union([McpProgram, McpAddress])).optional(),
  /** The ids of the profiles that take over, in their order. The agent host does not get this field. */
  fallbacks: z.array(z.string()).max(takeovers.FALLBACKS_MAX).optional(),
  /** `relay`: the agent gets a token of the model relay. `operator`: it uses the login in the operator's home folder. */
  login: z.enum(['relay', 'operator']),
  variables: z.record(z.string().regex(/^[A-Za-z_][A-Za-z0-9_]*$/), z.string()),
  /** Files in the agent's home folder, by relative path, written before it starts. A file that begins with `#!` is executable. */
  files: z.record(z.string().regex(/^[A-Za-z0-9._-][A-Za-z0-9._/-]*$/), z.string()),
  /** More files that its sandbox may read, and ports on 127.0.0.1 of the machine that it may reach. */
  sandbox: z
    .strictObject({
      paths: z.array(z.string().startsWith('/', 'must be an absolute path')).optional(),
      ports: z.array(z.int().min(1_024).max(65_535)).optional(),
    })
    .optional(),
  image: z.string().nullable(),
  limits: z.strictObject({
    turn_minutes: z
      .number()
      .positive()
      .max(24 * 60),
    task_minutes: z
      .number()
      .positive()
      .max(7 * 24 * 60),
    /** The highest limit that a repository can give its checks. Missing: `task_minutes`. */
    check_minutes: z
      .number()
      .positive()
      .max(24 * 60)
      .optional(),
  }),
});
export type AgentProfile = z.infer<typeof AgentProfile>;

/** The id of a profile among the agents. */
export function profileAgentId({ id }: Pick<AgentProfile, 'id'>): string {
  return `profile:${id}`;
}

/** The limit of one turn, and of each command of a repository, unless a profile sets another. */
export const TURN_MINUTES_DEFAULT = 30;
export const TASK_MINUTES_DEFAULT = 240;

/** The file on the base branch with the rules of a repository for its agents. */
export const RULES_FILE = '.whoosh.yaml';

/** Whether the profile starts the built-in script, which has no model and can judge only what it has written itself. */
export function isBuiltin({ command }: Pick<AgentProfile, 'command'>): boolean {
  return command.includes('{builtin}');
}
