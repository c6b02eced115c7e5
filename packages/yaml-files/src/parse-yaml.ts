import { cleanFile } from '@whoosh/stdx';
import { type Document, LineCounter, parseDocument, type Scalar, visit } from 'yaml';

export interface ParsedYaml {
  /** The text that was parsed. Its lines are those of the file. */
  readonly text: string;
  readonly document: Document.Parsed;
  readonly lines: LineCounter;
}

const TYPOGRAPHIC = /[\u00A0\u2007\u202F\u200B\u2060\uFEFF“”„‘’‚]/;
const IN_TYPOGRAPHIC_QUOTES =
  /(?:[“”„]([^“”„\n]*)[”“]|[‘’‚]([^‘’‚\n]*)[’‘])(?=[ \t]*(?:$|[,\]}]|:(?:\s|$))|[ \t]+#)/gm;

/** Text from a web page or a word processor reads like typed text. Values in straight quotes and blocks stay as they are. */
export function parseYaml(source: string): ParsedYaml {
  // A separator at the end would begin a second document.
  const first = parse(cleanFile(source).replace(/\n---\s*$/, '\n'));
  if (!TYPOGRAPHIC.test(first.text)) return first;
  return parse(withStraightQuotes(parse(withPlainSpaces(first))));
}

function parse(text: string): ParsedYaml {
  const lines = new LineCounter();
  const options = { lineCounter: lines, prettyErrors: false, logLevel: 'error', merge: true } as const;
  return { text, lines, document: parseDocument(text, options) };
}

function scalarsOf(document: Document): Scalar[] {
  const scalars: Scalar[] = [];
  visit(document, { Scalar: (_, node) => void scalars.push(node) });
  return scalars;
}

function withPlainSpaces({ text, document }: ParsedYaml): string {
  const isLiteral = new Uint8Array(text.length);
  // A non-breaking space before a quote hides it from the parser.
  const spaced = parse(text.replaceAll(/[\u00A0\u2007\u202F]/g, ' ')).document;
  const literals = [
    ...scalarsOf(document).filter(({ type }) => type?.startsWith('BLOCK')),
    ...scalarsOf(spaced).filter(({ type }) => type?.startsWith('QUOTE')),
  ];
  for (const { range } of literals) if (range) isLiteral.fill(1, range[0], range[1]);
  return text.replaceAll(
    /([\u00A0\u2007\u202F])|[\u200B\u2060\uFEFF]/g,
    (found, space?: string, at: number = 0) => {
      if (isLiteral[at] === 1) return found;
      return space === undefined ? '' : ' ';
    },
  );
}

function withStraightQuotes({ text, document }: ParsedYaml): string {
  const starts = new Set(scalarsOf(document).map(({ range }) => range?.[0]));
  return text.replaceAll(IN_TYPOGRAPHIC_QUOTES, (found, double?: string, single?: string, at?: number) =>
    starts.has(at) ? singleQuoted(double ?? single ?? '') : found,
  );
}

function singleQuoted(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
