/** Finds where two screenshots differ. Rows of pixels are aligned like the lines of a text, so content that has only moved is no change. */
import { hash } from 'node:crypto';
import { diffArrays } from 'diff';
import pixelmatch from 'pixelmatch';

/** Aligning takes the square of this time. With more changed rows, all between the first and the last one is one region. */
const CHANGED_ROWS_MAX = 1_200;
/** Lines of text that are so close form one region. */
const GAP_PIXELS = 24;
/** A layout with fractions of a pixel moves a line by so much. */
const ROUNDING_PIXELS = 1;
/** Both sides come from one browser, so the smallest visible difference counts. */
const COMPARISON = { threshold: 0.01, includeAA: true, diffMask: true };

/** Four bytes per pixel. */
export interface Bitmap {
  readonly width: number;
  readonly height: number;
  readonly data: Uint8Array;
}

/** `to` is the first pixel after it. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** The rows of one side are empty where the other side has an insertion. */
export interface Region {
  readonly before: Span;
  readonly after: Span;
  readonly columns: Span;
}

type Hunk = Omit<Region, 'columns'>;

/** Equal rows that follow each other. */
interface Band extends Span {
  readonly key: string;
}

export const sizeOf = ({ from, to }: Span): number => to - from;

/** Both have the same width. The regions are in the order of the page. */
export function findRegions(before: Bitmap, after: Bitmap): Region[] {
  const { content, spacing } = align(bandsOf(before), bandsOf(after));
  const locate = (hunks: readonly Hunk[]): Region[] =>
    joinHunks(hunks, GAP_PIXELS).flatMap((hunk) => {
      const columns = changedColumns(before, after, hunk);
      return columns ? [{ before: hunk.before, after: hunk.after, columns }] : [];
    });
  // New content takes its room from a gap elsewhere, which is no change of its own.
  const found = locate(content);
  if (found.length > 0) return found;
  const gaps = locate(
    spacing.filter((hunk) => Math.abs(sizeOf(hunk.before) - sizeOf(hunk.after)) > ROUNDING_PIXELS),
  );
  return gaps.length > 0 ? gaps : locate(spacing);
}

/** The height without the empty rows at the end. */
export function contentHeight(bitmap: Bitmap): number {
  return bandsOf(bitmap).at(-1)?.from ?? 0;
}

export function joinHunks<Each extends Hunk>(
  hunks: readonly Each[],
  gap: number,
): (Hunk & { parts: Each[] })[] {
  const joined: (Hunk & { parts: Each[] })[] = [];
  for (const hunk of hunks) {
    const last = joined.at(-1);
    if (last === undefined || hunk.after.from - last.after.to > gap) joined.push({ ...hunk, parts: [hunk] });
    else
      joined[joined.length - 1] = {
        before: { from: last.before.from, to: hunk.before.to },
        after: { from: last.after.from, to: hunk.after.to },
        parts: [...last.parts, hunk],
      };
  }
  return joined;
}

function bandsOf(bitmap: Bitmap): Band[] {
  const bands: Band[] = [];
  for (let row = 0; row < bitmap.height; row += 1) {
    const key = hash('sha1', rowsOf(bitmap, { from: row, to: row + 1 }), 'base64');
    const from = bands.at(-1)?.key === key ? (bands.pop()?.from ?? row) : row;
    bands.push({ key, from, to: row + 1 });
  }
  return bands;
}

function align(before: readonly Band[], after: readonly Band[]): Record<'content' | 'spacing', Hunk[]> {
  const [left = [], right = []] = [before, after].map((bands) => bands.map(({ key }) => key));
  const changes = diffArrays(left, right, { maxEditLength: CHANGED_ROWS_MAX }) ?? changeOfMiddle(left, right);
  const span = (bands: readonly Band[], index: number, count: number): Span => {
    const edge = (at: number) => bands[at]?.from ?? bands.at(-1)?.to ?? 0;
    return { from: edge(index), to: edge(index + count) };
  };
  const [content, spacing]: [Hunk[], Hunk[]] = [[], []];
  let [old, now] = [0, 0];
  for (const { added, removed, count } of changes) {
    const [gone, come] = [added ? 0 : count, removed ? 0 : count];
    if (added || removed) {
      const hunk = { before: span(before, old, gone), after: span(after, now, come) };
      const last = added ? after[now + come - 1] : before[old + gone - 1];
      content.push(withinGap(hunk, last, before[old - 1], after[now - 1]));
    } else
      for (let index = 0; index < count; index += 1) {
        const hunk = { before: span(before, old + index, 1), after: span(after, now + index, 1) };
        if (sizeOf(hunk.before) !== sizeOf(hunk.after)) spacing.push(hunk);
      }
    [old, now] = [old + gone, now + come];
  }
  // The last gap only fills the screen.
  const inner = spacing.filter((hunk) => hunk.after.to !== after.at(-1)?.to);
  return { content, spacing: inner.length > 0 ? inner : spacing };
}

/** Content that is added to a gap, or removed from one, is aligned together with the rest of that gap, which is no change. */
function withinGap(hunk: Hunk, last?: Band, gapBefore?: Band, gapAfter?: Band): Hunk {
  if (!last || last.key !== gapBefore?.key || last.key !== gapAfter?.key) return hunk;
  const offset = Math.min(sizeOf(gapBefore), sizeOf(gapAfter));
  const trim = (rows: Span, gap: Band): Span =>
    sizeOf(rows) > 0
      ? { from: rows.from, to: last.from }
      : { from: gap.from + offset, to: gap.from + offset };
  return { before: trim(hunk.before, gapBefore), after: trim(hunk.after, gapAfter) };
}

function changeOfMiddle(left: readonly string[], right: readonly string[]) {
  const shorter = Math.min(left.length, right.length);
  let [start, end] = [0, 0];
  while (start < shorter && left[start] === right[start]) start += 1;
  while (start + end < shorter && left.at(-1 - end) === right.at(-1 - end)) end += 1;
  return [
    { added: false, removed: false, count: start },
    { added: false, removed: true, count: left.length - start - end },
    { added: true, removed: false, count: right.length - start - end },
  ];
}

/** Returns undefined when no eye would see the difference. */
function changedColumns(before: Bitmap, after: Bitmap, hunk: Hunk): Span | undefined {
  const { width } = after;
  const [old, now] = [rowsOf(before, hunk.before), rowsOf(after, hunk.after)];
  if (old.length === now.length) return differingColumns(old, now, width);
  // Rows without a counterpart are compared with the background, which is the row above them.
  const above = Math.max(0, hunk.after.from - 1);
  const background = rowsOf(after, { from: above, to: above + 1 });
  const spans = [old, now].flatMap((rows) => {
    const empty = new Uint8Array(rows.length);
    for (let at = 0; at < empty.length; at += background.length) empty.set(background, at);
    return differingColumns(rows, empty, width) ?? [];
  });
  return spans.length === 0 ? { from: 0, to: width } : cover(spans);
}

function differingColumns(one: Uint8Array, other: Uint8Array, width: number): Span | undefined {
  const mask = new Uint8Array(one.length);
  if (pixelmatch(one, other, mask, width, one.length / 4 / width, COMPARISON) === 0) return undefined;
  let [from, to] = [width, 0];
  for (let pixel = 0; pixel < mask.length / 4; pixel += 1)
    if (mask[4 * pixel + 3] !== 0)
      [from, to] = [Math.min(from, pixel % width), Math.max(to, (pixel % width) + 1)];
  return { from, to };
}

export function cover(spans: readonly Span[]): Span {
  return { from: Math.min(...spans.map(({ from }) => from)), to: Math.max(...spans.map(({ to }) => to)) };
}

function rowsOf({ data, width }: Bitmap, { from, to }: Span): Uint8Array {
  return data.subarray(4 * width * from, 4 * width * to);
}
