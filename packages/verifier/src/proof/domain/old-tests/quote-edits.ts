/** Quotes the old and the new form of an expected value, as briefly as they are clear. */
import { proof as proofs } from '@whoosh/contracts';
import { oneLine } from '@whoosh/stdx';
import { findDifferences } from '../change/align.ts';
import { type ChangedFile, linesOf } from '../change/changed-file.ts';

/** A value up to this length is quoted whole. */
const WHOLE_CHARACTERS_MAX = 40;
/** With more different edits in one value or file, a link says more. */
const EDITS_MAX = 5;
const WORD = /\\.|["']\w+["']:|-?\d[\d.]*\w*|[\p{L}\d_]+|\s+|./gsu;
/** A snapshot begins with the version of its format, such as `// Runner Snapshot v1`. */
const SNAPSHOT_HEADER = /^\/\/ \w+ Snapshot v/;

/** `content` tells equal edits that are too long to quote. */
export type Edit = Omit<proofs.ChangedExpectation, 'count'> & { readonly content?: string };
type Place = Omit<Edit, 'was' | 'now'>;

export function quoteValue(place: Place, was: string, now: string, isStatement = false): Edit[] {
  if (
    Math.max(was.length, now.length) > (isStatement ? proofs.EXPECTED_CHARACTERS_MAX : WHOLE_CHARACTERS_MAX)
  )
    return orLink(place, quoteWords(place, was, now));
  const [old, text] = [was, now].map((each) => /^(["'`])((?!\s)(?:(?!\1).)+(?<!\s))\1$/.exec(each)?.[2]);
  return [old && text ? editOf(place, old, text) : editOf(place, was, now)];
}

/** Returns the edits of a file of data. A block of only new lines is usually the data of a new test, so it counts only when nothing else changes. */
export function quoteFile({ path, before, after, isOpaque }: ChangedFile): Edit[] {
  const all = isOpaque
    ? []
    : findDifferences(
        linesOf(before),
        linesOf(after),
        (line) => SNAPSHOT_HEADER.test(line) || line.replace(/,$/, ''),
      );
  const replaced = all.filter(({ removed }) => removed.length > 0);
  const edits = (replaced.length > 0 ? replaced : all).flatMap(({ at, removed, added }) =>
    removed.length === added.length
      ? removed.flatMap((line, index) => quoteWords({ path, line: at + index + 1 }, line, added[index] ?? ''))
      : quoteWords({ path, line: at + 1 }, removed.join('\n'), added.join('\n')),
  );
  return orLink({ path, line: edits[0]?.line ?? 1 }, edits);
}

/** Equal edits become one item, the most frequent first. */
export function groupEdits(edits: readonly Edit[]): proofs.ChangedExpectation[] {
  return [...Map.groupBy(edits, keyOfEdit).values()]
    .flatMap((same) => (same[0] ? { ...same[0], count: same.length } : []))
    .map(({ content: _content, ...item }) => item)
    .toSorted((one, other) => other.count - one.count);
}

export function keyOfEdit({ path, line, was, now, content }: Edit): string {
  return content || JSON.stringify((was ?? now) ? [was, now] : [path, line]);
}

/** Changed words that are close together are one edit. */
function quoteWords(place: Place, was: string, now: string): Edit[] {
  const [old = [], text = []] = [was, now].map((each): string[] => each.match(WORD) ?? []);
  const all = findDifferences(old, text);
  const [first, last] = [all[0], all.at(-1)];
  if (!first || !last) return [];
  const tail = text.length - last.at - last.added.length;
  const [from = '', to = ''] = [old, text].map((words) =>
    words.slice(first.at, words.length - tail).join(''),
  );
  const isRewritten = 2 * all.flatMap(({ added }) => added).join('').length >= to.length;
  return isRewritten || (all.length > 2 && to.length <= proofs.EXPECTED_CHARACTERS_MAX)
    ? [editOf(place, from, to)]
    : all.map(({ removed, added }) => editOf(place, removed.join(''), added.join('')));
}

function orLink(place: Place, edits: Edit[]): Edit[] {
  const isLong = edits.some(
    ({ was = '', now = '' }) => Math.max(was.length, now.length) > proofs.EXPECTED_CHARACTERS_MAX,
  );
  return isLong || edits.length === 0 || groupEdits(edits).length > EDITS_MAX
    ? [{ ...place, content: edits.map(keyOfEdit).join() }]
    : edits;
}

/** An edit of white space gets quotes and escapes, so that it can be seen. */
function editOf(place: Place, was: string, now: string): Edit {
  const show = oneLine(was) === oneLine(now) ? (text: string) => JSON.stringify(text) : oneLine;
  return { ...place, ...(show(was) && { was: show(was) }), ...(show(now) && { now: show(now) }) };
}

export function mayBeInput(edit: Edit): Edit {
  return { ...edit, may_be_input: true };
}
