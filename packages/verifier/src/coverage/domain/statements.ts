/** Reads code of any language as statements, so that neither its format nor a collector's idea of a line decides what counts. */
import { findCodeSyntax, type JoinedCodeSyntax } from '@whoosh/ecosystems/languages';
import { linesOf } from '../../proof/domain/change/changed-file.ts';
import { indentOf, tokensOf } from '../../proof/domain/change/code-lines.ts';

/** A longer statement is data, and the patterns would take too long on it. */
const SHAPE_CHARACTERS_MAX = 2_000;
const COMMENT = /^(?:\/[/*]|#)/;
/** The comments of scripts, SQL and templates. */
const EMPTY_LINE = /^\s*(?:$|(?:#|--|\/\/)(?: |$)|<!--(?:(?!-->).)*-->\s*$)/;
/** The end of a line and the beginning of the next one, either of which joins them. */
const OPEN_END = /(?:[,=&|?.<]|=>|(?<!\+)\+|(?<!-)-)$/;
const OPEN_START = /^[.?:&|{>]$/;
/** What precedes a brace that holds values or names, and no statements. Examples: `return `, `total = ` and `Cart`. */
const BEFORE_VALUES =
  /(?:[(,=[?|&<]|\b(?:return|import|export|default|const|let|type|enum \w+)|^(?!\s*(?:case|default)\b).*:)\s*$|[\w\]}](?<!\b(?:else|try|do|finally))$/;
/** What formatters add: a final comma or semicolon, but not that of the tuple `(1,)`, and the parentheses in `(a)=>` and around a whole value. */
const FINAL_SEPARATOR = /^;|;(?=\}|$)|,(?=[)\]}])(?<![^\w)\]]\([^,()]*,)/g;
const PARENTHESES =
  /\((\w+)\)(?==>)|(?<=^(?:return|assert)|=>?)\((.*)\)$|(?<=^(?:if|elif|while|with))\((.*)\)(?=:$)/g;
const CONDITION = /^(?:else)?(?:if|for|while)\(/;
const BRANCH = /^\s*\}\s*(?:else|catch|finally)\b/;
const CONTEXT_CHARACTERS = 200;

export interface Statement {
  /** The numbers of its lines, without those of its body and those that only close brackets. */
  readonly lines: readonly number[];
  /** Its code without format, types and the contents of strings. */
  readonly shape: string;
  readonly strings: readonly string[];
  /** The statements in whose bodies it lies, the innermost first. */
  readonly parents: readonly Statement[];
  /** It only introduces its body, as the first line of a function or `else` does. */
  readonly isHeader: boolean;
  /** It is not executable. */
  readonly isDeclaration: boolean;
  readonly isMinor: boolean;
}

interface Draft {
  readonly lines: Set<number>;
  readonly tokens: string[];
  readonly strings: string[];
  readonly indent: number;
}

export function readStatements(path: string, saved = ''): Statement[] {
  const lines = linesOf(saved.replace(/^\uFEFF/, ''));
  const syntax = findCodeSyntax(path);
  const drafts = syntax
    ? splitStatements(lines, syntax)
    : lines.flatMap((line, index): Draft[] =>
        EMPTY_LINE.test(line)
          ? []
          : [{ lines: new Set([index + 1]), tokens: [], strings: [line.trim()], indent: indentOf(line) }],
      );
  let open: { indent: number; statement: Statement }[] = [];
  return drafts.map(({ lines: numbers, tokens, strings, indent }) => {
    open = open.filter((each) => each.indent < indent);
    const parents = open.map((each) => each.statement);
    const code = tighten(tokens.join(' ')).replaceAll(FINAL_SEPARATOR, '');
    const patterns = code.length > SHAPE_CHARACTERS_MAX ? undefined : syntax;
    const shape = patterns
      ? tighten(code.replaceAll(patterns.annotations, '').replaceAll(PARENTHESES, ' $1$2$3'))
      : code;
    const is = (pattern: RegExp | undefined): boolean => pattern?.test(shape) === true;
    const statement = {
      lines: [...numbers],
      shape,
      strings,
      parents,
      isHeader: is(patterns?.headers) || is(/^(?:(?:else|try|finally|default)\W*$|(?:catch|except)\b)/),
      isDeclaration:
        numbers.size === 0 ||
        parents[0]?.isDeclaration === true ||
        (is(patterns?.declarations) && !is(/;[^}]*$/)),
      isMinor: parents[0]?.isMinor === true || is(patterns?.minor),
    };
    open.unshift({ indent, statement });
    return statement;
  });
}

function tighten(code: string): string {
  return code.replaceAll(/(?<![\w$]) | (?![\w$])/g, '');
}

function splitStatements(lines: readonly string[], syntax: JoinedCodeSyntax): Draft[] {
  const drafts: Draft[] = [];
  const brackets: { owner: Draft; isBody: boolean }[] = [];
  const begin = (indent: number): Draft => {
    const draft = { lines: new Set<number>(), tokens: [], strings: [], indent };
    drafts.push(draft);
    return draft;
  };
  let current: Draft | undefined;
  let isJoined = false;
  let isAfterCondition = false;
  for (const { text, line, column, isLiteral, isFirst } of readTokens(lines, syntax)) {
    const source = lines[line - 1] ?? '';
    const closed = /^[)\]}]$/.test(text) ? brackets.pop() : undefined;
    const isWord = /^\w/.test(text);
    // After a misread bracket, the next statement at the top level begins anew.
    if (column === 0 && isWord) brackets.length = 0;
    const isInside = isJoined || brackets.at(-1)?.isBody === false;
    if (closed) current = closed.owner;
    // The body of `if (a) return;` is a statement of its own, in whichever line it stands.
    else if (current && isAfterCondition && isWord) current = begin(current.indent + 0.5);
    else if (current === undefined || (isFirst && !isInside && !continues(current, text, syntax)))
      current = begin(indentOf(source));
    isAfterCondition =
      !isInside && !syntax.isIndented && text === ')' && CONDITION.test(current.tokens.slice(0, 3).join(''));
    isJoined = text === '\\';
    if (/^[([{]$/.test(text)) {
      const isBody =
        text === '{' &&
        !syntax.isIndented &&
        !(isFirst && isInside) &&
        !BEFORE_VALUES.test(source.slice(Math.max(0, column - CONTEXT_CHARACTERS), column));
      brackets.push({ owner: current, isBody });
    }
    if (isLiteral) current.strings.push(/^(?:'(?!'')|"(?!""))/.test(text) ? tokensOf(text).join('') : text);
    if (!isJoined) current.tokens.push(isLiteral ? '""' : text);
    if (!/^[)\]},;]$/.test(text))
      for (const offset of text.split('\n').keys()) current.lines.add(line + offset);
    if (isFirst && BRANCH.test(source)) current = undefined;
  }
  return drafts;
}

/** Whether a line that begins with `next` belongs to the statement before. A decorator goes on until its function or class. */
function continues({ tokens }: Draft, next: string, { isIndented }: JoinedCodeSyntax): boolean {
  const tail = tokens.slice(-2).join('');
  if (!isIndented) return OPEN_END.test(tail) || OPEN_START.test(next);
  return tokens[0] === '@' && !tokens.includes('def') && !tokens.includes('class');
}

/** Leaves out the comments. */
function* readTokens(lines: readonly string[], { literals }: JoinedCodeSyntax) {
  const pattern = new RegExp(String.raw`(?<literal>${literals.source})|[\w$]+|\S|\n`, 'g');
  let [line, start, isFirst] = [1, 0, true];
  for (const { 0: text, index, groups } of lines.join('\n').matchAll(pattern)) {
    const isLiteral = groups?.['literal'] !== undefined;
    const isCode = text !== '\n' && !(isLiteral && COMMENT.test(text));
    if (isCode) yield { text, line, column: index - start, isLiteral, isFirst };
    const breaks = text.split('\n').length - 1;
    if (breaks > 0) [line, start] = [line + breaks, index + text.lastIndexOf('\n') + 1];
    isFirst = !isCode && (isFirst || breaks > 0);
  }
}
