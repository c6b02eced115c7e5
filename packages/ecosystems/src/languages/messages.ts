/** Queries about commands and their output. One check can run several languages, so each query asks all of them. */
import { baseName } from '@whoosh/stdx';
import { COMPILE_ERRORS } from './conventions.ts';
import { findLanguage } from './files.ts';
import { type Messages } from './language.ts';
import { LANGUAGES } from './list.ts';
import { anyOf } from './patterns.ts';

const STATIC_TOOL = new RegExp(
  String.raw`lint|\b(?:${anyOf(LANGUAGES.flatMap(({ staticTools = [] }) => staticTools)).source})\b`,
  'i',
);
/** Matches `cart.c:3:`, `Cart.java:[3,` and `cart.ts(3,`. */
const POSITION = /([\w./-]+\.\w+)(?::\[?|\()(\d+)[:,]/;
const joined = new Map<keyof Messages, RegExp>();

/** Matches a message of this kind in a line or in a whole output. */
export function messagePattern(kind: keyof Messages): RegExp {
  return joined.getOrInsertComputed(kind, () =>
    anyOf(
      LANGUAGES.flatMap(({ messages }) => messages?.[kind] ?? []),
      kind === 'missingFile' || kind === 'failedAssertion' ? 'im' : 'm',
    ),
  );
}

/** The names that the output reports as missing, each once. */
export function findNames(
  kind: 'missingName' | 'wrongArguments' | 'missingExport' | 'missingModule' | 'missingDependency',
  output: string,
): string[] {
  const matches = output.matchAll(new RegExp(messagePattern(kind), 'gm'));
  return [...new Set(matches.map((groups) => groups.slice(1).join('')))];
}

/** Whether a command, or the name of a check, names a linter, formatter, type check or compiler. */
export function namesStaticTool(text: string): boolean {
  return STATIC_TOOL.test(text);
}

/** The indexes of the lines of a file that the compiler has rejected, according to the output. */
export function findRejectedLines(path: string, output: string): number[] {
  const errors = anyOf([...COMPILE_ERRORS, ...(findLanguage(path)?.compileErrors ?? [])]);
  const endsWithError = new RegExp(`(?:${errors.source}).*(?![^])`, 'm');
  const name = baseName(path);
  return output.split(/\r?\n/).flatMap((line, index, lines) => {
    if (!line.includes(name) || !endsWithError.test(`${lines[index - 1] ?? ''}\n${line}`)) return [];
    const [, printed = '', number] = POSITION.exec(line) ?? [];
    // A compiler prints an absolute path, or one that is relative to some folder of the project.
    const isHere =
      `/${printed}`.endsWith(`/${path}`) || `/${path}`.endsWith(`/${printed.replace(/^\.\//, '')}`);
    return isHere ? [Number(number) - 1] : [];
  });
}
