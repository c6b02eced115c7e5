import {
  type Plan,
  type SessionUpdate,
  type ToolCallContent,
  type ToolCallUpdate,
} from '@agentclientprotocol/sdk';
import { transcripts } from '@whoosh/contracts';
import { BoundedMap, shorten } from '@whoosh/stdx';
import { editText } from './diff-entries.ts';
import { type NewEntry } from './entry.ts';

const TITLE_CHARACTERS_MAX = 300;
const INPUT_CHARACTERS_MAX = 1_000;
const OUTPUT_CHARACTERS_MAX = 4_000;
/** The agent can still change the newest tool calls. */
const TOOLS_KNOWN_MAX = 200;

const STATES = { pending: 'running', in_progress: 'running', completed: 'done', failed: 'failed' } as const;
const MARKS = { pending: '[ ]', in_progress: '[~]', completed: '[x]' } as const;

interface Tool {
  readonly id: string;
  readonly title: string;
  readonly status: 'running' | 'done' | 'failed';
  readonly input: string;
  readonly output: string;
}

/** Turns what a coding agent reports over ACP into entries. A text that grows, and a tool that ends, replace their earlier entry. */
export class UpdateReader {
  readonly #tools = new BoundedMap<string, Tool>(TOOLS_KNOWN_MAX);
  readonly #newId: () => string;
  #text: (NewEntry & { readonly id: string }) | undefined;

  constructor(newId: () => string) {
    this.#newId = newId;
  }

  read(update: SessionUpdate): NewEntry[] {
    switch (update.sessionUpdate) {
      case 'user_message_chunk':
        this.#text = undefined;
        return [
          { kind: 'prompt', text: shorten(textOf(update.content), transcripts.TRANSCRIPT_CHARACTERS_MAX) },
        ];
      case 'agent_message_chunk':
        return this.#add('message', textOf(update.content));
      case 'agent_thought_chunk':
        return this.#add('thought', textOf(update.content));
      case 'tool_call':
      case 'tool_call_update':
        this.#text = undefined;
        return [this.#readTool(update)];
      case 'plan':
        this.#text = undefined;
        return [{ kind: 'plan', text: planText(update) }];
      default:
        return [];
    }
  }

  /** A text that is too long for one entry continues in the next one, if possible on a new line. */
  #add(kind: 'message' | 'thought', chunk: string): NewEntry[] {
    const entries: NewEntry[] = [];
    if (this.#text?.kind !== kind) this.#text = { kind, id: this.#newId(), text: '' };
    let rest = this.#text.text + chunk;
    while (rest.length > transcripts.TRANSCRIPT_CHARACTERS_MAX) {
      const line = rest.lastIndexOf('\n', transcripts.TRANSCRIPT_CHARACTERS_MAX - 1) + 1;
      const end = line > 0 ? line : transcripts.TRANSCRIPT_CHARACTERS_MAX;
      entries.push({ ...this.#text, text: rest.slice(0, end).toWellFormed() });
      rest = rest.slice(end);
      this.#text = { kind, id: this.#newId(), text: '' };
    }
    this.#text = { ...this.#text, text: rest };
    return rest.trim() === '' ? entries : [...entries, this.#text];
  }

  #readTool(update: ToolCallUpdate): NewEntry {
    const { toolCallId, title, status, content, rawInput, rawOutput } = update;
    const known = this.#tools.get(toolCallId);
    const shown = (content ?? []).filter(({ type }) => type !== 'terminal');
    const printed = printedIn(update);
    const output =
      printed === ''
        ? shown.map(contentText).join('\n') || valueText(rawOutput)
        : (known?.output ?? '') + printed;
    const tool: Tool = {
      id: known?.id ?? this.#newId(),
      title: title ? shorten(title, TITLE_CHARACTERS_MAX) : (known?.title ?? 'Tool'),
      status: status ? STATES[status] : (known?.status ?? 'running'),
      input: shorten(inputText(rawInput), INPUT_CHARACTERS_MAX) || (known?.input ?? ''),
      output: shorten(output, OUTPUT_CHARACTERS_MAX) || (known?.output ?? ''),
    };
    this.#tools.set(toolCallId, tool);
    const { input, output: result, ...entry } = tool;
    // The changed lines of an edit say everything that its input says.
    const isInTitle = tool.title.includes(input.replace(/^\$ /, '')) || result.startsWith('@@ ');
    return { kind: 'tool', ...entry, text: [isInTitle ? '' : input, result].filter(Boolean).join('\n\n') };
  }
}

/** Some agents run their commands themselves, and report only what a terminal would show since the last update. */
function printedIn({ _meta: meta }: ToolCallUpdate): string {
  const terminal = meta?.['terminal_output'];
  const data = typeof terminal === 'object' && terminal !== null && 'data' in terminal ? terminal.data : '';
  return typeof data === 'string' ? data : '';
}

function textOf(content: { readonly type: string; readonly text?: unknown }): string {
  return typeof content.text === 'string' ? content.text : `[${content.type.replace('_', ' ')}]`;
}

function contentText(content: ToolCallContent): string {
  if (content.type === 'diff') return editText(content.path, content.oldText ?? '', content.newText);
  return content.type === 'content' ? textOf(content.content) : `[${content.type}]`;
}

function inputText(input: unknown): string {
  const command =
    typeof input === 'object' && input !== null && 'command' in input ? input.command : undefined;
  if (typeof command === 'string') return `$ ${command}`;
  const text = valueText(input);
  return text === '{}' ? '' : text;
}

function valueText(value: unknown): string {
  if (value === undefined || value === null) return '';
  return typeof value === 'string' ? value : JSON.stringify(value, null, 2);
}

function planText({ entries }: Plan): string {
  const lines = entries.map(({ content, status }) => `${MARKS[status]} ${content}`);
  return shorten(lines.join('\n'), transcripts.TRANSCRIPT_CHARACTERS_MAX);
}
