/** Queries about commands and their output. One check can run several languages, so each query asks all of them. */
import { type Messages } from './language.ts';
import { LANGUAGES } from './list.ts';
import { anyOf } from './patterns.ts';

const STATIC_TOOL = new RegExp(
  String.raw`lint|\b(?:${anyOf(LANGUAGES.flatMap(({ staticTools = [] }) => staticTools)).source})\b`,
  'i',
);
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
  kind: 'missingName' | 'missingExport' | 'missingDependency',
  output: string,
): string[] {
  const matches = output.matchAll(new RegExp(messagePattern(kind), 'gm'));
  return [...new Set(matches.map((groups) => groups.slice(1).join('')))];
}

/** Whether a command, or the name of a check, names a linter, formatter, type check or compiler. */
export function namesStaticTool(text: string): boolean {
  return STATIC_TOOL.test(text);
}
