/** Puts names and notes of users into one line of WHOOSH, so that they stay text there. */
import { splitCodeSpans } from '@whoosh/stdx';
import { codeSpan, sanitizeLine } from './sanitize.ts';

export interface Style {
  strong(own: string): string;
  name(text: string): string;
  /** Words in backticks stay code. All else is literal. */
  text(text: string): string;
}

export const NAMES_MAX = 5;
const NAME_CHARACTERS_MAX = 300;
const TEXT_CHARACTERS_MAX = 1_000;
const COMMIT_CHARACTERS = 10;
/** A bare address counts too, because its link would take the backtick or the `<br>` that follows it. */
const MARKUP = /[\\`*_[\]~$<&]|:(?=\/\/)|(?<=www)\./gi;

/** Markdown that can neither end its table cell nor change what follows it. */
export const CELL: Style = {
  strong: (own) => `**${own}**`,
  name: (text) => escapePipes(codeSpan(text, NAME_CHARACTERS_MAX)),
  text: (text) =>
    splitCodeSpans(sanitizeLine(text, TEXT_CHARACTERS_MAX))
      .map((part) => escapePipes(part.kind === 'prose' ? part.text.replaceAll(MARKUP, '\\$&') : part.text))
      .join(''),
};

/** For the description of a commit status. */
export const PLAIN: Style = {
  strong: (own) => own,
  name: (text) => text,
  text: (text) => text.replaceAll('`', ''),
};

/** A table ends a cell at `|` also in code. */
function escapePipes(markdown: string): string {
  return markdown.replaceAll('|', '\\|');
}

export function names(all: readonly string[], style: Style): string {
  return someOf(all, (name) => style.name(name), ', ');
}

export function someOf(all: readonly string[], show: (item: string) => string, separator: string): string {
  const shown = all.slice(0, NAMES_MAX).map(show).join(separator);
  return all.length > NAMES_MAX ? `${shown} and ${countOf(all) - NAMES_MAX} more` : shown;
}

/** The agent host ends a list that it has cut with an item that counts the rest. */
export function countOf(all: readonly string[]): number {
  const rest = /^… and (\d+) more$/.exec(all.at(-1) ?? '')?.[1];
  return rest === undefined ? all.length : all.length - 1 + Number(rest);
}

export function shortCommit(commit: string): string {
  return commit.slice(0, COMMIT_CHARACTERS);
}

export function foldedSection(title: string, markdown: string): string {
  return `<details><summary>${title}</summary>\n\n${markdown}\n\n</details>`;
}
