/** Puts names and notes of users into one line of WHOOSH, so that they stay text there. */
import { splitCodeSpans } from '@whoosh/stdx';
import { type Style } from './rows/index.ts';
import { codeSpan, sanitizeLine } from './sanitize.ts';

const NAME_CHARACTERS_MAX = 300;
const TEXT_CHARACTERS_MAX = 1_000;
/** A bare address counts too, because its link would take the backtick or the `<br>` that follows it. */
const MARKUP = /[\\`*_[\]~$<&]|:(?=\/\/)|(?<=www)\./gi;

/** Markdown that cannot change what follows it. */
export const LINE: Style = {
  strong: (own) => `**${own}**`,
  name: (text) => codeSpan(text, NAME_CHARACTERS_MAX),
  text: (text) =>
    splitCodeSpans(sanitizeLine(text, TEXT_CHARACTERS_MAX))
      .map((part) => (part.kind === 'prose' ? part.text.replaceAll(MARKUP, '\\$&') : part.text))
      .join(''),
  link: (styled, url) => `[${styled}](${url})`,
};

/** The same, and it cannot end its table cell. */
export const CELL: Style = {
  ...LINE,
  name: (text) => escapePipes(LINE.name(text)),
  text: (text) => escapePipes(LINE.text(text)),
};

/** A table ends a cell at `|` also in code. */
function escapePipes(markdown: string): string {
  return markdown.replaceAll('|', '\\|');
}

export function foldedSection(title: string, markdown: string): string {
  return `<details><summary>${title}</summary>\n\n${markdown}\n\n</details>`;
}
