/** Cuts the changed regions out of two screenshots, with enough of their surroundings, and marks them. */
import { previews } from '@whoosh/contracts';
import { type Bitmap, contentHeight, cover, joinHunks, type Region, sizeOf, type Span } from './regions.ts';

const CONTEXT_PIXELS = 48;
/** A heading above a region tells which part of the page it is. */
const ABOVE_PIXELS = 120;
/** Two crops of this width fit beside each other in a pull request, without shrinking. */
const WIDTH_MIN = 390;
const HEIGHT_MAX = 560;
const TOP_HEIGHT = { min: 160, max: 640 };
/** Few designs use this colour. Text beside a region stays readable through it. */
const MARK = { colour: [255, 0, 170], opacity: 0.6, distance: 5, width: 3 };

export interface Crops {
  readonly pairs: readonly Readonly<Record<'before' | 'after', Bitmap>>[];
  readonly isComplete: boolean;
}

/** Takes the largest groups of regions, in the order of the page. */
export function cropRegions(before: Bitmap, after: Bitmap, regions: readonly Region[]): Crops {
  const groups = joinHunks(regions, ABOVE_PIXELS);
  const heightOf = (each: Pick<Region, 'before' | 'after'>) =>
    Math.max(sizeOf(each.before), sizeOf(each.after));
  const area = ({ parts }: (typeof groups)[number]) =>
    parts.reduce((sum, part) => sum + heightOf(part) * sizeOf(part.columns), 0);
  const largest = groups.toSorted((one, other) => area(other) - area(one)).slice(0, previews.CROPS_MAX);
  const pairs = groups
    .filter((group) => largest.includes(group))
    .map((group) => {
      const changed = cover(group.parts.map(({ columns }) => columns));
      const width = Math.min(after.width, Math.max(WIDTH_MIN, sizeOf(changed) + 2 * CONTEXT_PIXELS));
      const left = clamp(Math.round((changed.from + changed.to - width) / 2), 0, after.width - width);
      const height = Math.min(HEIGHT_MAX, ABOVE_PIXELS + heightOf(group) + CONTEXT_PIXELS);
      const cutSide = (bitmap: Bitmap, side: 'before' | 'after') => {
        const top = Math.max(0, group[side].from - ABOVE_PIXELS);
        const crop = cut(bitmap, { from: left, to: left + width }, { from: top, to: top + height });
        for (const part of group.parts) mark(crop, shift(part.columns, left), shift(part[side], top));
        return crop;
      };
      return { before: cutSide(before, 'before'), after: cutSide(after, 'after') };
    });
  const fits = groups.every((group) => ABOVE_PIXELS + heightOf(group) <= HEIGHT_MAX);
  return { pairs, isComplete: fits && groups.length === pairs.length };
}

/** For a page with nothing to compare. */
export function cropTop(bitmap: Bitmap): Bitmap {
  const height = clamp(contentHeight(bitmap) + CONTEXT_PIXELS, TOP_HEIGHT.min, TOP_HEIGHT.max);
  return cut(bitmap, { from: 0, to: bitmap.width }, { from: 0, to: height });
}

function cut(source: Bitmap, columns: Span, rows: Span): Bitmap {
  const [width, height] = [sizeOf(columns), Math.min(source.height, rows.to) - rows.from];
  const data = new Uint8Array(4 * width * height);
  for (let row = 0; row < height; row += 1) {
    const start = 4 * ((rows.from + row) * source.width + columns.from);
    data.set(source.data.subarray(start, start + 4 * width), 4 * width * row);
  }
  return { width, height, data };
}

/** Draws a frame around the region, or a line where the other side has an insertion. A frame that would leave the crop follows its edge. */
function mark({ width, height, data }: Bitmap, columns: Span, rows: Span): void {
  if (rows.from > height) return;
  const outset = MARK.distance + MARK.width;
  const vertical = sizeOf(rows) === 0 ? 1 : outset;
  const [left, right] = [Math.max(0, columns.from - outset), Math.min(width, columns.to + outset)];
  const [top, bottom] = [Math.max(0, rows.from - vertical), Math.min(height, rows.to + vertical)];
  for (let y = top; y < bottom; y += 1)
    for (let x = left; x < right; x += 1)
      if (Math.min(x - left, right - 1 - x, y - top, bottom - 1 - y) < MARK.width)
        tint(data.subarray(4 * (y * width + x)));
}

function tint(pixel: Uint8Array): void {
  pixel.set(
    MARK.colour.map((value, at) => Math.round(MARK.opacity * value + (1 - MARK.opacity) * (pixel[at] ?? 0))),
  );
}

function shift({ from, to }: Span, origin: number): Span {
  return { from: from - origin, to: to - origin };
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(max, Math.max(min, value));
}
