import { type ToolCallUpdate } from '@agentclientprotocol/sdk';
import { shellWord } from '@whoosh/stdx';
import { patchedFiles } from './shell-command.ts';

/** What an agent wants to do, in one form for all agents. */
export interface ToolRequest {
  /** The name of the tool, or else its title. */
  readonly tool: string;
  readonly kind: string;
  /** The name of the MCP server, if the agent names it beside the tool. */
  readonly server: string | undefined;
  readonly command: string | undefined;
  /** Where the command runs, and where relative paths begin. */
  readonly folder: string | undefined;
  readonly paths: readonly string[];
  /** Relative to the first path. */
  readonly globs: readonly string[];
  readonly leavesSandbox: boolean;
}

type Fields = Readonly<Record<string, unknown>>;

/** The names that coding agents use in the input of their tools. Contents of files are not checked. */
const PATH_FIELDS =
  'path paths file_path filePath notebook_path absolute_path dir_path source destination'.split(' ');
const FOLDER_FIELDS = ['cwd', 'workdir', 'directory'];
const SANDBOX_FIELDS = ['dangerouslyDisableSandbox', 'additionalPermissions', 'additional_permissions'];
/** pi and the hook of Codex give a tool no kind. */
const KINDS: Readonly<Record<string, RegExp>> = {
  read: /^(?:read|view_image|ls)$/,
  search: /^(?:grep|find|glob)$/,
  fetch: /^web_?(?:fetch|search)$/i,
  switch_mode: /^(?:enter|exit)_?plan_?mode$/i,
};

export function readToolRequest(call: ToolCallUpdate): ToolRequest {
  const meta = fieldsOf(call._meta);
  const input = inputOf(call);
  const [tool = ''] = texts(fieldsOf(call)['name'], meta['toolName'], call.title);
  const named = Object.keys(KINDS).find((kind) => KINDS[kind]?.test(tool));
  const kind = call.kind && call.kind !== 'other' ? call.kind : (named ?? 'other');
  const patched = texts(...Object.values(input)).flatMap(patchedFiles);
  const isTitleOnly = call.rawInput === undefined || call.rawInput === null;
  const described = isTitleOnly ? readDescription(call) : {};
  const isGlob = /^(?:glob|find)\b/i.test(tool);
  return {
    tool,
    kind,
    server: texts(fieldsOf(fieldsOf(meta['gemini-cli'])['mcp'])['server_name'])[0],
    command:
      described.command ?? (patched.length > 0 ? undefined : commandOf(input['command'] ?? input['cmd'])),
    folder: described.folder ?? texts(...FOLDER_FIELDS.map((name) => input[name]))[0],
    paths: [
      ...texts(...PATH_FIELDS.map((name) => input[name])),
      ...(described.paths ?? []),
      ...(call.locations ?? []).map(({ path }) => path),
      ...(call.content ?? []).flatMap((part) => (part.type === 'diff' ? [part.path] : [])),
      ...patched,
    ],
    globs:
      described.globs ??
      (kind === 'search' ? texts(input['glob'], input['include'], isGlob && input['pattern']) : []),
    leavesSandbox:
      tool === 'request_permissions' ||
      input['sandbox_permissions'] === 'require_escalated' ||
      SANDBOX_FIELDS.some((name) => Boolean(input[name])),
  };
}

/** pi asks through a dialog, whose message is the input of the tool. */
function inputOf({ rawInput }: ToolCallUpdate): Fields {
  const input = fieldsOf(rawInput);
  const isDialog = input['method'] === 'confirm' && typeof input['message'] === 'string';
  return isDialog ? fieldsOf(JSON.parse(String(input['message']))) : input;
}

/** Gemini CLI sends no input, only the texts that it would show to a person. */
function readDescription({ toolCallId, kind, title, content }: ToolCallUpdate): Partial<ToolRequest> {
  if (!title) return {};
  if (kind === 'execute') {
    const notes = texts(...(content ?? []).map((part) => fieldsOf(fieldsOf(part)['content'])['text']));
    return { command: title, folder: /^\[in (.*?)\](?: [([]|$)/s.exec(notes[0] ?? '')?.[1] };
  }
  if (toolCallId.startsWith('list_directory')) return { paths: [title] };
  const search = kind === 'search' ? /^'(.*)'(?: in .*?)?(?: within (.*)| across .*)?$/s.exec(title) : null;
  return { paths: texts(search?.[2]), globs: texts(toolCallId.startsWith('glob') && search?.[1]) };
}

function commandOf(value: unknown): string | undefined {
  if (!Array.isArray(value)) return texts(value)[0];
  return texts(value).map(shellWord).join(' ');
}

function texts(...values: readonly unknown[]): string[] {
  return values.flat().filter((value): value is string => typeof value === 'string' && value !== '');
}

function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {};
}
