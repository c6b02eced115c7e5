/** Keeps the lines of a log that explain its failure, in a bounded size. */
import { BoundedSet } from '@whoosh/stdx';
import { classifyLine, comparableLine, type LineKind } from './log-lines.ts';

const LINES_BEFORE = 3;
const LINES_AFTER = 8;
const TAIL_LINES = 100;
/** This many of the first errors are kept, and as many of the last. The same holds for hints. */
const BLOCKS_AT_EACH_END = 25;
const DISTINCT_ERRORS_MAX = 1_000;

export interface Line {
  /** Counts the lines of the whole log. */
  readonly index: number;
  readonly text: string;
  readonly kind: LineKind;
}

/** A line of interest with those around it. */
interface Block {
  readonly line: Line;
  readonly around: Line[];
}

export function lineOf(index: number, text: string): Line {
  return { index, text, kind: classifyLine(text) };
}

export class LogPart {
  /** How often each error occurs, by its comparable text. Undefined when there are too many to compare. */
  errors: Map<string, number> | undefined = new Map();
  readonly tail: Line[] = [];
  readonly #blocks: Record<'error' | 'hint', Block[]> = { error: [], hint: [] };
  readonly #shapes = new BoundedSet<string>(DISTINCT_ERRORS_MAX);
  #open: Block[] = [];

  add(line: Line): void {
    this.#open = this.#open.filter((block) => line.index - block.line.index <= LINES_AFTER);
    for (const block of this.#open) block.around.push(line);
    if (line.kind === 'error') this.#count(line);
    if (line.kind === 'error' || line.kind === 'hint') this.#keep(line, this.#blocks[line.kind]);
    if (this.tail.push(line) > TAIL_LINES) this.tail.shift();
  }

  /** Lists of lines, the most important one first. A line can be in several. */
  ranked(): Line[][] {
    const [errors, hints] = [fromBothEnds(this.#blocks.error), fromBothEnds(this.#blocks.hint)];
    const lines = (blocks: Block[]) => blocks.map(({ line }) => line);
    const around = (blocks: Block[]) => blocks.flatMap((block) => block.around);
    const tail = this.tail.toReversed();
    return [lines(errors), tail.slice(0, LINES_AFTER), lines(hints), around(errors), tail, around(hints)];
  }

  #count({ text }: Line): void {
    if (this.errors === undefined) return;
    const { text: key, hasPosition } = comparableLine(text);
    this.errors.set(key, hasPosition ? (this.errors.get(key) ?? 0) + 1 : 1);
    if (this.errors.size > DISTINCT_ERRORS_MAX) this.errors = undefined;
  }

  /** Once the first errors are kept, a message that repeats with other numbers must not push the last ones out. */
  #keep(line: Line, blocks: Block[]): void {
    const shape = line.text.replaceAll(/\b[\da-f]{6,}\b|\d+/g, '');
    if (this.#shapes.has(shape) && blocks.length >= BLOCKS_AT_EACH_END) return;
    this.#shapes.add(shape);
    const block = { line, around: this.tail.slice(-LINES_BEFORE) };
    this.#open.push(block);
    if (blocks.push(block) > 2 * BLOCKS_AT_EACH_END) blocks.splice(BLOCKS_AT_EACH_END, 1);
  }
}

/** Compilers name the cause first, and test runners last. */
function fromBothEnds<T>(items: readonly T[]): T[] {
  const half = Math.ceil(items.length / 2);
  const last = items.slice(half).toReversed();
  return items.slice(0, half).flatMap((item, index) => [item, ...last.slice(index, index + 1)]);
}
