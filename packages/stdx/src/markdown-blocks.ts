/** Where a Markdown text has code blocks and headings. Lines are counted from 0. */
import MarkdownIt from 'markdown-it';

export interface FencedBlock {
  /** The line of the opening fence. */
  readonly start: number;
  /** The first line after the block. */
  readonly end: number;
  readonly content: string;
}

export interface Heading {
  readonly level: number;
  readonly text: string;
}

const LINE_BREAK = /\r\n?|\n/;

const parser = new MarkdownIt('commonmark', { html: false }).disable(['inline', 'reference']);

/** Includes the blocks in lists and quotes, and a last one that is not closed. */
export function fencedBlocks(markdown: string): FencedBlock[] {
  return parser
    .parse(markdown, {})
    .flatMap(({ type, map, content }) =>
      type === 'fence' && map !== null ? [{ start: map[0], end: map[1], content }] : [],
    );
}

/** Replaces each line of a fenced block by an empty one. */
export function withoutFencedBlocks(markdown: string): string {
  const lines = markdown.split(LINE_BREAK);
  for (const { start, end } of fencedBlocks(markdown)) lines.fill('', start, end);
  return lines.join('\n');
}

/** The headings outside of lists and quotes, by their line. Of an underlined paragraph, only the last line counts. */
export function headingsByLine(markdown: string): Map<number, Heading> {
  const tokens = parser.parse(markdown, {});
  const headings = new Map<number, Heading>();
  for (const [index, { type, map, tag, level }] of tokens.entries()) {
    if (type !== 'heading_open' || map === null || level > 0) continue;
    const lines = tokens[index + 1]?.content.split('\n') ?? [''];
    headings.set(map[0] + lines.length - 1, { level: Number(tag.slice(1)), text: lines.at(-1) ?? '' });
  }
  return headings;
}
