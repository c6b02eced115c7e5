/** The prose of a Markdown text that says what is wanted: without code, comments, links, and topics that the author excludes. */
import { type Heading, headingsByLine, withoutFencedBlocks } from './markdown-blocks.ts';

const COMMENT = /<!--[\s\S]*?(?:-->|$(?![\s\S]))/g;
const LINK = /\bhttps?:\/\/\S+/g;
const STRUCK_OUT = /~~[^~\n]+~~/g;

/** People also write `**Heading**` or `Heading:` on a line of its own. */
const INFORMAL_HEADING =
  /^ {0,3}(?:(?:\*\*|__)([^*_\n]+?)(?:\*\*|__)[ \t]*:?|([^\s#>*|-][^:.\n]{0,60}):)[ \t]*$/;
/** `Out of scope: payments` on one line, also as a list item. */
const INLINE_LABEL = /^\s*(?:[-*+]\s+|\d+[.)]\s+)?(?:\*\*|__)?([^:\n]{1,60}?)(?:\*\*|__)?:(?:\*\*|__)?\s+\S/;

const EXCLUDING =
  /^(?:explicitly |currently |strictly |things |what is |what's |topics |features )*(?:out(?:side)?(?:[- ]of)?(?: the)?[- ]scope|not in(?: the)? scope|out|non[- ]?goals?|anti[- ]?goals?|not (?:a )?goals?|no[- ]goals?|exclusions?|excluded|excludes|not (?:included|planned|needed|required|wanted|part of\b.*|now|yet|doing)|won['’]?t(?: do| have| build| be\b.*)?|(?:what )?(?:we|this|it)\b.*\b(?:not|won['’]?t|don['’]?t|doesn['’]?t)\b.*|will not\b.*|do(?:es)? not\b.*|future(?: (?:work|ideas|scope|versions?|releases?))?|later|for later|deferred|postponed|parking lot)(?: \(.*\)| for (?:now|this|v?\d|the\b).*)?$/i;

const EMPHASIS = /[*_`]/g;
/** Leading numbers, symbols and emoji: "3. Out of scope", "🚫 Non-goals". */
const DECORATION = /^[^\p{L}]+|[\s:.!]+$/gu;

/**
 * Removes sections under headings such as "Out of scope" or "Non-goals", up to the next heading of the same level. Keeps the
 * line breaks of what remains.
 */
export function relevantProse(markdown: string): string {
  const text = withoutFencedBlocks(markdown)
    .replace(COMMENT, ' ')
    .replace(LINK, ' ')
    .replace(STRUCK_OUT, ' ');
  const headings = headingsByLine(text);
  const kept: string[] = [];
  let excludedLevel: number | undefined;
  for (const [index, line] of text.split('\n').entries()) {
    const heading = headings.get(index) ?? informalHeading(line);
    if (heading !== undefined) {
      if (excludedLevel !== undefined && heading.level <= excludedLevel) excludedLevel = undefined;
      if (excludedLevel === undefined && isExcluding(heading.text)) excludedLevel = heading.level;
    }
    const label = INLINE_LABEL.exec(line)?.[1];
    const isExcluded = excludedLevel !== undefined || (label !== undefined && isExcluding(label));
    if (!isExcluded) kept.push(line);
  }
  return kept.join('\n');
}

/** Bold lines and lines that end with a colon are below all Markdown headings. */
const BOLD_LEVEL = 7;
const COLON_LEVEL = 8;

function informalHeading(line: string): Heading | undefined {
  const [, bold, colon] = INFORMAL_HEADING.exec(line) ?? [];
  if (bold !== undefined) return { level: BOLD_LEVEL, text: bold };
  return colon === undefined ? undefined : { level: COLON_LEVEL, text: colon };
}

function isExcluding(heading: string): boolean {
  return EXCLUDING.test(heading.replace(EMPHASIS, '').replace(DECORATION, ''));
}
