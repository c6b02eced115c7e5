/** Where a Markdown text has code blocks and headings. Lines are counted from 0. */
// oxlint-disable-next-line no-restricted-imports -- It only loads a module, as an import does.
import { createRequire } from 'node:module';
import type MarkdownIt from 'markdown-it';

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

let parser: InstanceType<typeof MarkdownIt> | undefined;

/** Every process imports this package and few read Markdown, so the parser is loaded at its first use. */
function parse(markdown: string) {
  if (parser === undefined) {
    const Parser = createRequire(import.meta.url)('markdown-it') as typeof MarkdownIt;
    parser = new Parser('commonmark', { html: false }).disable(['inline', 'reference']);
  }
  return parser.parse(markdown, {});
}

/** Includes the blocks in lists and quotes, and a last one that is not closed. */
export function fencedBlocks(markdown: string): FencedBlock[] {
  return parse(markdown).flatMap(({ type, map, content }) =>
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
  const tokens = parse(markdown);
  const headings = new Map<number, Heading>();
  for (const [index, { type, map, tag, level }] of tokens.entries()) {
    if (type !== 'heading_open' || map === null || level > 0) continue;
    const lines = tokens[index + 1]?.content.split('\n') ?? [''];
    headings.set(map[0] + lines.length - 1, { level: Number(tag.slice(1)), text: lines.at(-1) ?? '' });
  }
  return headings;
}
