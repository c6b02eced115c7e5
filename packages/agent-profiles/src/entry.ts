import * as z from 'zod';
import { OPENAI_APIS } from './agents/known-agent.ts';
import { KNOWN_AGENT_NAMES } from './known-agents.ts';
import { AgentProfile, McpAddress, McpProgram, McpServerName } from './profile.ts';
import { splitCommand } from './split-command.ts';

const { shape } = AgentProfile;

const Command = z.preprocess(
  (value) => (typeof value === 'string' ? splitCommand(value) : value),
  z.array(z.string().min(1), 'Expected a command line or a list of words').min(1, 'The command is empty'),
);

const McpServer = z.union([McpProgram.extend({ command: Command }), McpAddress]);

/** One profile as a person writes it. */
export const Entry = z.strictObject({
  id: shape.id,
  agent: z.enum(KNOWN_AGENT_NAMES).optional(),
  command: Command.optional(),
  protocol: shape.protocol.optional(),
  // The name becomes part of JSON, TOML and texts with placeholders.
  model: shape.model
    .unwrap()
    .regex(/^[\w.:/@[\]+=,~-]+$/, 'The name of a model has only letters, digits and . _ - : / @ [ ] + = , ~')
    .optional(),
  provider: shape.provider.unwrap().optional(),
  api: z.enum(OPENAI_APIS).optional(),
  endpoint: shape.endpoint,
  web_search: shape.web_search,
  mcp_servers: z.record(McpServerName, McpServer).optional(),
  login: shape.login.optional(),
  capabilities: shape.capabilities.optional(),
  agents_max: shape.agents_max.optional(),
  fallbacks: shape.fallbacks,
  variables: shape.variables.optional(),
  files: shape.files.optional(),
  sandbox: shape.sandbox,
  image: shape.image.optional(),
  limits: shape.limits.partial().optional(),
});
export type Entry = z.infer<typeof Entry>;
