/**
 * Reads goals, requirements and exclusions from the text of a Design Brief. The text comes from an issue, so it is cut to limits and
 * control characters are removed.
 */
import { headingsByLine, oneLine, truncate, withoutFencedBlocks } from '@whoosh/stdx';

export interface Brief {
  readonly title: string;
  readonly summary: string;
  readonly goals: readonly string[];
  readonly scope: readonly string[];
  readonly constraints: readonly string[];
  readonly acceptance: readonly string[];
  readonly outOfScope: readonly string[];
  readonly questions: readonly string[];
}

const BRIEF_CHARACTERS_MAX = 256 * 1024;
export const ITEM_CHARACTERS_MAX = 500;
export const ITEMS_MAX = 50;
const TITLE_CHARACTERS_MAX = 200;
const SUMMARY_CHARACTERS_MAX = 1_200;

type Topic = 'goals' | 'scope' | 'constraints' | 'acceptance' | 'outOfScope' | 'questions';

// The first match counts. Exclusions come first, because "out of scope" contains both words.
const HEADINGS: readonly (readonly [Topic, RegExp])[] = [
  ['outOfScope', /\b(out[- ]of[- ]scope|non[- ]?goals?|not included|exclud)/i],
  ['acceptance', /\b(accept|criteria|definition of done|success|verification|tests?\b|quality gates?)/i],
  ['constraints', /\b(constraint|non[- ]?functional|limit|security|performance|complian|assumption)/i],
  ['questions', /\b(question|risk|unknown|open point)/i],
  ['goals', /\b(goal|objective|outcome|purpose|vision|why)/i],
  ['scope', /\b(scope|requirement|feature|functional|deliverable|what|user stor|capabilit)/i],
];

interface Section {
  readonly topic: Topic | undefined;
  readonly items: string[];
  readonly prose: string[];
}

export function readBrief(title: string, body: string): Brief {
  const text = cleaned(body.slice(0, BRIEF_CHARACTERS_MAX));
  const sections = sectionsOf(text);
  const heading = titleOf(title);
  const prose = sections.flatMap((section) => section.prose);
  const summary = truncate((prose[0] ?? heading).trim(), SUMMARY_CHARACTERS_MAX);
  const of = (topic: Topic) => itemsOf(sections.filter((section) => section.topic === topic));
  const loose = sections.filter(({ topic }) => topic === undefined).flatMap(({ items }) => items);
  const goals = firstOf(of('goals'), of('scope'), unique(loose), sentencesOf(summary), [heading]);
  const asked = prose.flatMap(sentencesOf).filter((sentence) => sentence.endsWith('?'));
  return {
    title: heading,
    summary,
    goals,
    scope: firstOf(of('scope'), goals),
    constraints: of('constraints'),
    acceptance: of('acceptance'),
    outOfScope: of('outOfScope'),
    questions: unique([...of('questions'), ...asked]),
  };
}

// oxlint-disable-next-line no-control-regex -- taking control characters out is the point
const CONTROL = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u200b-\u200f\u202a-\u202e\u2066-\u2069]/g;

function cleaned(text: string): string {
  return text.replaceAll('\r\n', '\n').replaceAll('\t', ' ').replace(CONTROL, '').toWellFormed();
}

function titleOf(title: string): string {
  const bare = cleaned(title)
    .replaceAll('\n', ' ')
    .replace(/^\s*\[?\s*design brief\s*\]?\s*[:–—-]?\s*/i, '')
    .trim();
  return truncate(bare === '' ? 'Untitled project' : bare, TITLE_CHARACTERS_MAX);
}

const BOLD_LINE = /^\s*\*\*([^*]{2,80})\*\*:?\s*$/;
const UNDERLINE = /^\s*(?:=+|-+)\s*$/;

function sectionsOf(text: string): Section[] {
  const sections: Section[] = [{ topic: undefined, items: [], prose: [] }];
  let paragraph: string[] = [];
  const endParagraph = () => {
    if (paragraph.length > 0) sections.at(-1)?.prose.push(paragraph.join(' '));
    paragraph = [];
  };
  const prose = withoutFencedBlocks(text);
  const headings = headingsByLine(prose);
  for (const [index, line] of prose.split('\n').entries()) {
    if (UNDERLINE.test(line)) continue;
    const heading = headings.get(index)?.text ?? BOLD_LINE.exec(line)?.[1];
    const item = /^\s*(?:[-*+]|\d{1,3}[.)])\s+(?:\[[ xX]\]\s*)?(.+)$/.exec(line)?.[1];
    if (heading !== undefined || item !== undefined || line.trim() === '') endParagraph();
    if (heading !== undefined) sections.push({ topic: topicOf(heading), items: [], prose: [] });
    else if (item !== undefined) sections.at(-1)?.items.push(item);
    else if (line.trim() !== '') paragraph.push(line.trim());
  }
  endParagraph();
  return sections;
}

function topicOf(heading: string): Topic | undefined {
  return HEADINGS.find(([, pattern]) => pattern.test(heading))?.[0];
}

/** The list items of these sections, or the sentences of a section without a list. */
function itemsOf(sections: readonly Section[]): string[] {
  return unique(
    sections.flatMap(({ items, prose }) => (items.length > 0 ? items : prose.flatMap(sentencesOf))),
  );
}

function sentencesOf(text: string): string[] {
  return text
    .split(/(?<=[.!?])\s+/)
    .map((sentence) => sentence.trim())
    .filter((sentence) => sentence.length > 2);
}

function unique(items: readonly string[]): string[] {
  const tidy = items.map((item) => truncate(oneLine(item), ITEM_CHARACTERS_MAX));
  return [...new Set(tidy)].filter((item) => item !== '').slice(0, ITEMS_MAX);
}

function firstOf(...lists: readonly (readonly string[])[]): readonly string[] {
  return lists.find((list) => list.length > 0) ?? [];
}
