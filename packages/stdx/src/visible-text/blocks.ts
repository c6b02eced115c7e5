/** Divides a Markdown text into the blocks that Gitea reads in different ways. */
import MarkdownIt, { type Token } from 'markdown-it';

export interface Block {
  /** A `definition` gives the address of a link. `doubtful` is code for CommonMark, but possibly not for Gitea. */
  readonly kind:
    | 'prose'
    | 'heading'
    | 'html'
    | 'doubtful'
    | 'code'
    | 'fence'
    | 'definition'
    | 'footnote'
    | 'extra_cells';
  readonly start: number;
  /** Has the length of the source, but spaces in place of the marks of quotes. */
  readonly text: string;
}

const KINDS: Readonly<Record<string, Block['kind']>> = {
  paragraph_open: 'prose',
  heading_open: 'heading',
  tr_open: 'prose',
  html_block: 'html',
  code_block: 'code',
  fence: 'fence',
  reference_definition: 'definition',
  footnote: 'footnote',
};
const FOOTNOTE = /^\[\^[^\]]+\]:/;
const NESTING_MAX = 100;

const parser = new MarkdownIt({ html: true, maxNesting: NESTING_MAX });
parser.core.ruler.enableOnly(['block']);
parser.validateLink = () => true;
// A footnote has its paragraph, and the indented lines after it.
parser.block.ruler.before(
  'reference',
  'footnote',
  (state, first, last, isSilent) => {
    const lineAt = (line: number): string =>
      state.src.slice((state.bMarks[line] ?? 0) + (state.tShift[line] ?? 0), state.eMarks[line]);
    if (!FOOTNOTE.test(lineAt(first))) return false;
    if (isSilent) return true;
    const continues = (line: number): boolean =>
      state.isEmpty(line) ||
      (state.sCount[line] ?? 0) - state.blkIndent >= 4 ||
      !(state.isEmpty(line - 1) || FOOTNOTE.test(lineAt(line)) || /^(?:```|~~~|<)/.test(lineAt(line)));
    let end = first + 1;
    while (end < last && continues(end)) end++;
    state.push('footnote', '', 0).map = [first, end];
    state.line = end;
    return true;
  },
  { alt: ['paragraph', 'reference'] },
);

/** @param markdown its lines end with a line feed */
export function readBlocks(markdown: string): Block[] {
  const starts = [0, ...Array.from(markdown.matchAll(/\n/g), ({ index }) => index + 1)];
  const isDoubtful = doubtsAbout(markdown);
  const blocks: Block[] = [];
  let [quotes, columns] = [0, 0];
  for (const token of parser.parse(markdown, {})) {
    const { type, tag, nesting, map, level } = token;
    if (tag === 'blockquote') quotes += nesting;
    if (type === 'table_open') columns = 0;
    // The parser skips what is nested deeper.
    const kind = level + nesting >= NESTING_MAX ? 'doubtful' : KINDS[type];
    if (kind === undefined || map === null) continue;
    const start = starts[map[0]] ?? markdown.length;
    let text = markdown.slice(start, starts[map[1]]);
    if (quotes > 0)
      text = text.replaceAll(new RegExp(`^(?:[ \\t]*>){1,${quotes}}`, 'gm'), (marks) =>
        ' '.repeat(marks.length),
      );
    const block = { kind, start, text };
    if (type !== 'tr_open') {
      blocks.push(isDoubtful(token, block) ? { ...block, kind: 'doubtful' } : block);
      continue;
    }
    const cells = cellsOf(block);
    columns ||= cells.length;
    for (const [column, cell] of cells.entries())
      blocks.push(column < columns ? cell : { ...cell, kind: 'extra_cells' });
  }
  return blocks;
}

function cellsOf({ start, text }: Block): Block[] {
  const indent = /^\s*\|?/.exec(text)?.[0].length ?? 0;
  return Array.from(
    text
      .slice(indent)
      .trimEnd()
      .matchAll(/.*?(?<!\\)\||.+/gs),
    ({ index, 0: cell }) => ({
      kind: 'prose',
      start: start + indent + index,
      text: cell,
    }),
  );
}

/** Gitea also knows front matter, formulas and definition lists. After a code block that begins in one of them, no block is certain. */
function doubtsAbout(markdown: string): (token: Token, block: Block) => boolean {
  const frontMatterEnd = /^ *-{3,} *\n.*?\n *-{3,} *\n/s.exec(markdown)?.[0].length ?? 0;
  let [isInFormula, isInList, hasDoubt] = [false, false, false];
  return ({ tag }, { start, text }) => {
    isInList &&= /^\s/.test(text);
    if (tag === 'code')
      hasDoubt ||= isInFormula || isInList || (start < frontMatterEnd && /```|~~~/.test(text));
    else
      for (const line of text.split('\n')) {
        isInList ||= /^\s*:\s/.test(line);
        isInFormula = isInFormula ? !line.trimEnd().endsWith('$$') : /^[\s*+-]*\$\$(?!.*\$\$)/.test(line);
      }
    return hasDoubt;
  };
}
