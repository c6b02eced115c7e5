/** A transcript for a terminal, which cannot replace what it has printed. */
import type { taskDetails, transcripts } from '@whoosh/contracts';
import { plural } from '@whoosh/stdx';
import { unixMs } from '../unix-ms.ts';
import { clock, indent, words } from './words.ts';

type Entry = transcripts.TranscriptEntry;

/** The end of the output of a tool or check that has failed. */
const OUTPUT_LINES_MAX = 12;
const JSON_BLOCK = '```json';
const MARKS = { running: '…', done: '✓', failed: '✗', none: '–' };

export function agentHeading({ role, profile, attempt, round }: taskDetails.TaskAgent): string {
  const parts = [
    profile ? `${role} (${profile})` : role,
    (attempt ?? 1) > 1 && `attempt ${attempt}`,
    round && `round ${round}`,
  ];
  return `── ${parts.filter(Boolean).join(', ')} ──`;
}

/** A shared agent has one transcript for all its tasks. */
export function belongsTo(
  { is_shared: isShared, started_at: from, ended_at: to }: taskDetails.TaskAgent,
  { at }: Entry,
): boolean {
  return !isShared || (unixMs(at) >= unixMs(from) && (to === null || unixMs(at) <= unixMs(to)));
}

/** Turns the entries of one agent into lines. A text that grows is printed line by line, and a tool when it ends or takes long. */
export class TranscriptText {
  readonly #isFull: boolean;
  readonly #running = new Map<string, { readonly entry: Entry; readonly isShown: boolean }>();
  /** The status of each tool that has ended. Agents can report it twice. */
  readonly #ended = new Map<string, string>();
  #growing: { readonly entry: Entry; printed: string } | undefined;

  constructor({ isFull }: { readonly isFull: boolean }) {
    this.#isFull = isFull;
  }

  add(entry: Entry): string[] {
    const { id, kind, status, text } = entry;
    if (kind === 'thought' && !this.#isFull) return this.#endText();
    if (kind === 'message' || kind === 'thought') {
      const isSame =
        id !== undefined && this.#growing?.entry.id === id && text.startsWith(this.#growing.printed);
      const before = isSame ? [] : this.#endText();
      this.#growing = { entry, printed: this.#growing?.printed ?? '' };
      // A block of JSON can be the result, which is readable only as a whole.
      const end = text.includes(JSON_BLOCK) ? text.lastIndexOf(JSON_BLOCK) : text.lastIndexOf('\n') + 1;
      return [...before, ...this.#printText(end)];
    }
    const before = this.#endText();
    if (id !== undefined && status === 'running') {
      this.#running.set(id, { entry, isShown: this.#running.get(id)?.isShown ?? false });
      return before;
    }
    const lines = this.#describe(entry);
    if (id === undefined) return [...before, ...lines];
    this.#running.delete(id);
    const isRepeated = status !== undefined && !this.#isFull && this.#ended.get(id) === status;
    if (status !== undefined) this.#ended.set(id, status);
    return isRepeated ? before : [...before, ...lines];
  }

  /** No further entry is there now. Names the tools that still run, and at the end also prints the unfinished line. */
  pause(isEnd: boolean): string[] {
    const lines: string[] = [];
    for (const [id, { entry, isShown }] of this.#running) {
      if (!isShown) lines.push(...this.#describe({ ...entry, text: '' }));
      this.#running.set(id, { entry, isShown: true });
    }
    return [...lines, ...(isEnd ? this.#endText() : [])];
  }

  #endText(): string[] {
    const lines = this.#printText(Infinity);
    this.#growing = undefined;
    return lines;
  }

  #printText(end: number): string[] {
    if (this.#growing === undefined) return [];
    const { entry, printed } = this.#growing;
    const added = entry.text.slice(printed.length, end).replace(/\n$/, '');
    const text = this.#isFull ? added : added.replaceAll(/```json\n([^]*?)\n```/g, resultText);
    if (text.trim() === '') return [];
    this.#growing.printed = entry.text.slice(0, end);
    if (printed !== '') return [indent(text)];
    return [stamped(entry, `${entry.kind === 'thought' ? 'Thinks: ' : ''}${text.trimStart()}`)];
  }

  #describe(entry: Entry): string[] {
    const { kind, status, text } = entry;
    const title = entry.title?.replaceAll(/\s+/g, ' ') ?? kind;
    const full = this.#isFull ? text : '';
    if (kind === 'error') return [stamped(entry, `Error: ${text}`)];
    if (kind === 'plan') return [stamped(entry, 'Plan:', text)];
    if (kind === 'prompt')
      return [stamped(entry, `Got a prompt of ${plural(text.split('\n').length, 'line')}.`, full)];
    if (kind === 'diff') return [stamped(entry, `± ${title}`, full)];
    const head = `${MARKS[status ?? 'none']} ${kind === 'check' ? 'Check: ' : ''}${title}`;
    return [stamped(entry, head, status === 'failed' && !this.#isFull ? lastLines(text) : full)];
  }
}

function stamped({ at }: Entry, head: string, output = ''): string {
  const body = output.trim() === '' ? '' : `\n${output.trimEnd().replaceAll(/^/gm, '  │ ')}`;
  return `${clock(at)}  ${indent(head + body).trimStart()}`;
}

/** An agent ends its turn with its result as JSON. Any other block stays as it is. */
function resultText(block: string, json: string): string {
  try {
    const { outcome, summary } = JSON.parse(json) as Record<string, unknown>;
    return typeof outcome === 'string' && typeof summary === 'string'
      ? `Result: ${words(outcome)}. ${summary}`
      : block;
  } catch {
    return block;
  }
}

function lastLines(text: string): string {
  const lines = text.trimEnd().split('\n');
  const hidden = lines.length - OUTPUT_LINES_MAX;
  return hidden <= 0
    ? text
    : [`(${plural(hidden, 'line')} before; see --full)`, ...lines.slice(hidden)].join('\n');
}
