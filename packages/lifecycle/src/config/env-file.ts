/** Reads `.env` files. No message quotes a value, because it can be a secret. */
import { cleanFile, trimValue } from '@whoosh/stdx';

export interface EnvFile {
  readonly values: Readonly<Record<string, string>>;
  /** By name: the line whose value holds. */
  readonly lines: ReadonlyMap<string, number>;
  /** Lines without one clear meaning, each with file, line and cure. The file must not be used then. */
  readonly problems: readonly string[];
  /** Lines that probably do not do what their author expects. */
  readonly warnings: readonly string[];
}

interface Value {
  readonly text: string;
  /** How many of the following lines belong to it. */
  readonly moreLines: number;
  readonly problem?: string;
  readonly warning?: string;
}

/** People paste settings from sh, cmd and PowerShell. */
const SETTING = /^(?:export\s+|set\s+|\$env:)?([A-Za-z_][\w.-]*)\s*=(.*)$/is;
const LOOKS_LIKE_SETTING = /^\s*(?:export\s+)?[A-Z][A-Z0-9]*_[A-Z0-9_]+=/;
const END_OF_LINE = /^\s*(?:#.*)?$/s;
const SHELL_EXPANSION = /\$(?:\{[A-Za-z_]|\(|[A-Z][A-Z0-9_]+(?![a-z]))/;
/** Word processors replace straight quotes by these pairs. */
const CLOSING_QUOTES: Readonly<Record<string, string>> = {
  '"': '"',
  "'": "'",
  '`': '`',
  '“': '”“"',
  '”': '”"',
  '„': '“”"',
  '‘': "’‘'",
  '’': "’'",
  '‚': "‘’'",
};

/** @param home replaces `~` at the beginning of a path without quotes, as in a shell */
export function parseEnvFile(source: string, fileName: string, home?: string): EnvFile {
  const values = new Map<string, string>();
  const lines = new Map<string, number>();
  const problems: string[] = [];
  const warnings: string[] = [];
  const rows = cleanFile(source).split('\n');
  for (let at = 0; at < rows.length; at += 1) {
    const line = at + 1;
    const place = `${fileName}, line ${line}`;
    const row = (rows[at] ?? '').replace(/^[\s\u200B\u2060]+/, '');
    if (row.includes('\0')) {
      problems.push(`${place}: this is not text, or it has another encoding. Save the file as UTF-8`);
      break;
    }
    if (END_OF_LINE.test(row)) continue;
    const [, name, rest = ''] = SETTING.exec(row) ?? [];
    if (name === undefined) {
      problems.push(`${place}: ${noSetting(row)}`);
      continue;
    }
    const value = Object.hasOwn(CLOSING_QUOTES, trimValue(rest).charAt(0))
      ? quotedValue([rest.replace(/^[\s\u200B\u2060]+/, ''), ...rows.slice(line)])
      : plainValue(rest, home);
    at += value.moreLines;
    if (value.problem !== undefined) problems.push(`${place}: the value of ${name} ${value.problem}`);
    if (value.warning !== undefined) warnings.push(`${place}: the value of ${name} ${value.warning}`);
    if (values.has(name) && values.get(name) !== value.text) {
      const cure = 'The later value holds. Remove one of both lines';
      warnings.push(`${place}: ${name} is also set in line ${lines.get(name)}. ${cure}`);
    }
    values.set(name, value.text);
    lines.set(name, line);
  }
  return { values: Object.fromEntries(values), lines, problems, warnings };
}

function noSetting(row: string): string {
  const name = /^(?:export\s+|-\s+)?([A-Z][A-Z0-9]*_[A-Z0-9_]+)(?:[\s:=]|$)/.exec(row)?.[1] ?? 'NAME';
  return `this line is no setting. Write ${name}=value, or begin a comment with #. A value of several lines needs quotes`;
}

function plainValue(rest: string, home: string | undefined): Value {
  const text = trimValue(rest.replace(/\s#.*/s, ''));
  // Releases have cut the value there, so stored data may be encrypted with the shorter key.
  if (text.includes('#')) {
    const warning = 'ends before its #. Put the value into single quotes, or a space before a comment';
    return { text: text.slice(0, text.indexOf('#')), moreLines: 0, warning };
  }
  const expanded = home === undefined ? text : text.replace(/^~(?=\/)/, () => home);
  return { text: expanded, moreLines: 0, ...expansionWarning(text) };
}

/** @param rows the first one begins with the opening quote */
function quotedValue(rows: readonly string[]): Value {
  const opening = rows[0]?.charAt(0) ?? '';
  const closing = CLOSING_QUOTES[opening] ?? '';
  const isDouble = closing.includes('"');
  let text = '';
  for (const [moreLines, row] of rows.entries()) {
    if (moreLines > 0 && LOOKS_LIKE_SETTING.test(row)) break;
    for (let at = moreLines === 0 ? 1 : 0; at < row.length; at += 1) {
      const character = row.charAt(at);
      if (!closing.includes(character)) text += character;
      else if (END_OF_LINE.test(trimValue(row.slice(at + 1)))) {
        if (!isDouble) return { text, moreLines };
        return { text: text.replaceAll(String.raw`\n`, '\n'), moreLines, ...expansionWarning(text) };
      } else if (isDouble && text.endsWith('\\')) text = text.slice(0, -1) + character;
      else {
        const problem = 'goes on after its closing quote. Put the whole value into the other kind of quotes';
        return { text, moreLines, problem };
      }
    }
    text += '\n';
  }
  return { text: '', moreLines: 0, problem: `has no closing quote. Add ${closing.at(-1)} at its end` };
}

function expansionWarning(text: string): Pick<Value, 'warning'> {
  if (!SHELL_EXPANSION.test(text)) return {};
  return {
    warning: 'is used as it stands: $ is not expanded. Write the value itself, or put it into single quotes',
  };
}
