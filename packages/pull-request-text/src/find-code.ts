import MarkdownIt from 'markdown-it';

// HTML is off, because a sanitized text has none.
const parser = new MarkdownIt('commonmark', { html: false }).disable(['inline', 'reference']);
/** Gitea also knows formulas, definition lists and footnotes. They can change where a later code block begins and ends. */
const GITEA_EXTENSION = /^[^\p{L}`]*?(?:\$\$|\\\[|\[\^|(?<![^\s>]):\s)/u;

export interface FoundCode {
  /** For each line, whether it lies between the fences of a code block. */
  readonly isCode: readonly boolean[];
  /** The number of lines that Gitea certainly reads in the same way. */
  readonly certainLines: number;
  /** The line that closes the last block. Undefined when it is closed. */
  readonly missingEnd: string | undefined;
}

/** Finds the fenced code blocks of a Markdown text. */
export function findCode(lines: readonly string[]): FoundCode {
  const isCode = lines.map(() => false);
  let missingEnd: string | undefined;
  for (const { type, map, content, markup, level } of parser.parse(`${lines.join('\n')}\n`, {})) {
    if (type !== 'fence' || map === null) continue;
    const [opening] = map;
    const end = opening + content.split('\n').length;
    isCode.fill(true, opening + 1, end);
    // An empty block in a list or quote ends with it, and shows nothing.
    if (end < lines.length || (level > 0 && content === '')) continue;
    const [prefix = ''] = (lines[opening] ?? '').split(markup, 1);
    missingEnd = prefix.replaceAll(/[^>\t]/g, ' ') + markup;
  }
  const extension = lines.findIndex((line, index) => !isCode[index] && GITEA_EXTENSION.test(line));
  return { isCode, certainLines: extension < 0 ? lines.length : extension, missingEnd };
}
