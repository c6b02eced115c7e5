/** Finds the code blocks of a Markdown text, without a whole parser. */

/** The text after the backticks of a beginning contains no backtick. Otherwise it is code within a line. */
const BEGIN = /^( {0,3})(`{3,}(?=[^`]*$)|~{3,})/;
/** What may begin a block that this file does not know: a code block in a list or quote, or a formula. */
const UNKNOWN_BLOCK = /`{3}|~{3}|\$\$|\\\[/;

export interface FoundCode {
  /** For each line, whether Gitea certainly shows it as code. */
  readonly isCertain: readonly boolean[];
  /** The line that closes the last block. Undefined when it is closed. */
  readonly missingEnd: string | undefined;
}

export function findCode(lines: readonly string[]): FoundCode {
  let block: { readonly indent: string; readonly mark: string } | undefined;
  // After an unknown block, nobody knows which mark begins a block and which one ends it.
  let isKnown = true;
  const isCertain = lines.map((line) => {
    if (block === undefined) {
      const [, indent = '', mark] = BEGIN.exec(line) ?? [];
      if (mark !== undefined) block = { indent, mark };
      else if (UNKNOWN_BLOCK.test(line)) isKnown = false;
      return false;
    }
    const { indent, mark } = block;
    const isEnd = isEndOf(mark, line);
    // An indented block can belong to a list. It ends with the list, and other marks can end it.
    if (
      indent !== '' &&
      line.trim() !== '' &&
      !(isEnd ? line.startsWith(indent + mark) : isInside(line, indent))
    )
      isKnown = false;
    if (isEnd) block = undefined;
    return isKnown && !isEnd;
  });
  return { isCertain, missingEnd: block && block.indent + block.mark };
}

function isEndOf(mark: string, line: string): boolean {
  const end = BEGIN.exec(line)?.[2];
  return end?.startsWith(mark) === true && line.trim() === end;
}

function isInside(line: string, indent: string): boolean {
  return line.startsWith(indent) && !/^\s*(`{3}|~{3})/.test(line);
}
