/**
 * Removes from a model call what the provider itself would do beside generating text. With such a tool, an agent could read and send data on
 * the web although its own machine prevents it, and the budgets would not count the cost. Only known tools pass, because providers add new ones.
 */
import { type usage } from '@whoosh/contracts';
import { type Json } from '@whoosh/agent-profiles/providers';
import { isRecord } from '@whoosh/stdx';

/** Tools that the agent runs. In the Messages API, its own tools may have no type. */
const AGENT_TOOLS =
  /^(?:undefined|null|function|custom|local_shell|apply_patch|computer|computer_use_preview|tool_search|tool_search_tool_\w+|(?:bash|text_editor|computer|memory)_\d+|functionDeclarations|function_declarations)$/;
const SEARCH_TOOLS = /^(?:web_search\w*|googleSearch|google_search|openrouter:web_search)$/;
/** The lists of a conversation. Each of their items can bring further tools. */
const CONVERSATION = ['input', 'messages', 'content'];
/** Messages, their parts, and the parts of a tool's result. */
const DEPTH_MAX = 4;
const NAME_CHARACTERS_MAX = 40;

/** Filters the tools of one request, in each place where an API takes them. */
export class ToolFilter {
  readonly #api: usage.ModelApi;
  readonly #maySearch: boolean;
  readonly #removed = new Set<string>();
  #hasKeptTool = false;

  constructor(api: usage.ModelApi, maySearch: boolean) {
    this.#api = api;
    this.#maySearch = maySearch;
  }

  get removed(): readonly string[] {
    return [...this.#removed];
  }

  get hasKeptTool(): boolean {
    return this.#hasKeptTool;
  }

  inRequest(request: Json, depth = 0): Json {
    const filtered: Record<string, unknown> = { ...request };
    // Gemini also takes one tool instead of a list.
    if (request['tools']) filtered['tools'] = [request['tools']].flat().flatMap((tool) => this.#tool(tool));
    for (const name of depth < DEPTH_MAX ? CONVERSATION : []) {
      const items = request[name];
      if (Array.isArray(items))
        filtered[name] = items.flatMap((item: unknown) => this.#item(item, depth + 1));
    }
    return filtered;
  }

  #item(item: unknown, depth: number): unknown[] {
    if (!isRecord(item)) return [item];
    const added =
      item['type'] === 'tool_addition' && isRecord(item['tool']) ? item['tool']['definition'] : undefined;
    if (added !== undefined) return this.#tool(added).length === 0 ? [] : [item];
    return [this.inRequest(item, depth)];
  }

  /** The tool as it may pass: a list with one item, or an empty one. */
  #tool(tool: unknown): unknown[] {
    if (!isRecord(tool)) return [];
    if (this.#api === 'gemini') {
      const left = Object.entries(tool).filter(([name]) => this.#passes(name));
      return left.length === 0 ? [] : [Object.fromEntries(left)];
    }
    const { type, tools, environment } = tool;
    // A group of tools.
    if (type === 'namespace' && Array.isArray(tools))
      return [{ ...tool, tools: tools.flatMap((inner: unknown) => this.#tool(inner)) }];
    // The provider can also run this one, in a container of its own.
    const isLocalShell = type === 'shell' && isRecord(environment) && environment['type'] === 'local';
    return this.#passes(isLocalShell ? 'local_shell' : String(type)) ? [tool] : [];
  }

  #passes(type: string): boolean {
    const passes = AGENT_TOOLS.test(type) || (this.#maySearch && SEARCH_TOOLS.test(type));
    // The name goes into a header.
    if (!passes) this.#removed.add(type.replaceAll(/[^\w.:-]/g, '_').slice(0, NAME_CHARACTERS_MAX));
    this.#hasKeptTool ||= passes;
    return passes;
  }
}

/** Data of tools, in which any name can occur. The provider reads no address there. */
const TOOL_DATA = new Set(['tools', 'args', 'response', 'parameters', 'input_schema']);

/**
 * Whether the provider would read a file or an image from an address. The address can contain data of the repository, and any server can be
 * behind it.
 */
export function hasAddress(body: Json): boolean {
  const open: unknown[] = [body];
  while (open.length > 0) {
    const value = open.pop();
    if (Array.isArray(value)) {
      for (const item of value as unknown[]) open.push(item);
    } else if (isRecord(value)) {
      if (isAddressPart(value)) return true;
      const isToolUse = value['type'] === 'tool_use';
      for (const [name, inner] of Object.entries(value)) {
        if (!TOOL_DATA.has(name) && !(isToolUse && name === 'input')) open.push(inner);
      }
    }
  }
  return false;
}

function isAddressPart(part: Json): boolean {
  const { type, url, image_url: image, file_url: file, fileData, file_data: geminiFile } = part;
  if (type === 'url' && url !== undefined) return true;
  if (isRecord(fileData) || isRecord(geminiFile)) return true;
  if (typeof type !== 'string') return false;
  const imageUrl = isRecord(image) ? image['url'] : image;
  return (typeof imageUrl === 'string' && !/^data:/i.test(imageUrl)) || typeof file === 'string';
}
