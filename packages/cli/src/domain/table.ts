import { oneLine, truncate } from '@whoosh/stdx';

export interface TableOptions {
  /** Columns of the terminal. Undefined: nothing is shortened. */
  readonly width?: number | undefined;
}

const GAP = '  ';
const LAST_COLUMN_MIN = 10;

/** Aligns the cells of each column. Only the last column is shortened, so it should have the longest texts. */
export function table(
  titles: readonly string[],
  rows: readonly (readonly string[])[],
  { width }: TableOptions = {},
): string {
  const lines = [titles, ...rows].map((cells) => cells.map((cell) => oneLine(cell)));
  const widths = titles.map((_, column) => Math.max(...lines.map((cells) => cells[column]?.length ?? 0)));
  const before = widths.slice(0, -1).reduce((sum, column) => sum + column + GAP.length, 0);
  const lastMax = width === undefined ? Infinity : Math.max(LAST_COLUMN_MIN, width - before);
  return lines
    .map((cells) =>
      cells
        .map((cell, column) =>
          column === titles.length - 1 ? truncate(cell, lastMax) : cell.padEnd(widths[column] ?? 0),
        )
        .join(GAP)
        .trimEnd(),
    )
    .join('\n');
}

/** Lines with a name and a value, aligned. */
export function fields(
  pairs: readonly (readonly [name: string, value: string | null | undefined])[],
): string {
  const given = pairs.filter(([, value]) => value !== null && value !== undefined && value !== '');
  const width = Math.max(0, ...given.map(([name]) => name.length));
  return given.map(([name, value]) => `${name.padEnd(width)}${GAP}${value ?? ''}`).join('\n');
}
