import MarkdownIt from 'markdown-it';

export interface MarkdownPart {
  /** A span includes its backticks. A block has whole lines, without its fences. */
  readonly kind: 'prose' | 'span' | 'block';
  readonly text: string;
}

interface Range {
  readonly kind: 'span' | 'block';
  readonly start: number;
  readonly end: number;
}

const parser = new MarkdownIt('commonmark', { html: false }).disable(['inline', 'reference']);

/** Splits a Markdown text, whose lines end with a line feed, into prose and code. The parts add up to the text. */
export function splitCode(markdown: string): MarkdownPart[] {
  const starts = [0, ...Array.from(markdown.matchAll(/\n/g), ({ index }) => index + 1)];
  const offset = (line: number) => starts[line] ?? markdown.length;
  const ranges = parser.parse(`${markdown}\n`, {}).flatMap(({ type, map, content }): Range[] => {
    if (map === null) return [];
    const [start, end] = [offset(map[0]), offset(map[1])];
    if (type === 'inline') return spansIn(markdown.slice(start, end), start);
    if (type === 'code_block') return [{ kind: 'block', start, end }];
    if (type !== 'fence') return [];
    return [{ kind: 'block', start: offset(map[0] + 1), end: offset(map[0] + content.split('\n').length) }];
  });
  return partsOf(markdown, ranges);
}

/** As {@link splitCode}, for a text that will stand within a line, and so has no blocks. */
export function splitCodeSpans(line: string): MarkdownPart[] {
  return partsOf(line, spansIn(line, 0));
}

function partsOf(text: string, ranges: readonly Range[]): MarkdownPart[] {
  const parts: MarkdownPart[] = [];
  let at = 0;
  for (const { kind, start, end } of ranges) {
    parts.push({ kind: 'prose', text: text.slice(at, start) }, { kind, text: text.slice(start, end) });
    at = end;
  }
  return [...parts, { kind: 'prose' as const, text: text.slice(at) }].filter((part) => part.text !== '');
}

/** A span ends at the next run of as many backticks. A backslash escapes a backtick only outside of a span. */
function spansIn(paragraph: string, offset: number): Range[] {
  const runs = Array.from(paragraph.matchAll(/`+/g), ({ index, 0: run }) => ({ index, length: run.length }));
  const lastFirst = Map.groupBy(runs.toReversed(), ({ length }) => length);
  const spans: Range[] = [];
  let at = 0;
  for (const { index, length } of runs) {
    if (index < at) continue;
    let backslashes = 0;
    while (paragraph[index - backslashes - 1] === '\\') backslashes += 1;
    const escaped = backslashes % 2;
    const later = lastFirst.get(length - escaped) ?? [];
    while ((later.at(-1)?.index ?? Infinity) <= index) later.pop();
    const closing = later.at(-1);
    if (closing === undefined) continue;
    at = closing.index + closing.length;
    spans.push({ kind: 'span', start: offset + index + escaped, end: offset + at });
  }
  return spans;
}
