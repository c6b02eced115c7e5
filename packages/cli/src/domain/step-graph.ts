/** Draws the dependencies of steps as `git log --graph` does: one row for each step, and a line down to each step that needs it. */
import type { briefs } from '@whoosh/contracts';

type Step = briefs.StepView;

const MARKS: Readonly<Record<Step['status'], string>> = {
  waiting: '○',
  in_work: '●',
  in_review: '◐',
  merged: '✓',
  unchanged: '✓',
  skipped: '×',
  dropped: '×',
  failed: '!',
};

export interface GraphRow {
  readonly step: Step;
  readonly row: string;
  /** The lines between this row and the next. */
  readonly below: string;
}

export function drawGraph(steps: readonly Step[]): GraphRow[] {
  const ordered = inOrder(steps);
  /** The step whose line runs down in each column. */
  const lines: (number | undefined)[] = [];
  return ordered.map((step, index) => {
    const isNeeded = (number: number | undefined): boolean =>
      number !== undefined &&
      ordered.slice(index + 1).some(({ depends_on: after }) => after.includes(number));
    const joined = [...lines.keys()].filter((column) => step.depends_on.includes(lines[column] ?? 0));
    const free = [...lines, undefined].indexOf(undefined);
    const own = joined.find((column) => !isNeeded(lines[column])) ?? free;
    const [left, right] = [Math.min(own, ...joined), Math.max(own, ...joined)];
    const cellAt = (column: number): string => {
      const side = column === left ? 0 : column === right ? 2 : 1;
      // A newer WHOOSH can have further states.
      if (column === own) return (MARKS as Partial<typeof MARKS>)[step.status] ?? '?';
      if (joined.includes(column)) return (isNeeded(lines[column]) ? '├┼┤' : '└┴┘').charAt(side);
      if (lines[column] !== undefined) return '│';
      return column > left && column < right ? '─' : ' ';
    };
    const columns = Array.from({ length: Math.max(lines.length, own + 1) }, (_, column) => column);
    const row = columns
      .map((column) => cellAt(column) + (column >= left && column < right ? '─' : ' '))
      .join('');
    lines[own] = step.step;
    for (const column of columns) if (!isNeeded(lines[column])) lines[column] = undefined;
    const below = lines.map((number) => (number === undefined ? '  ' : '│ ')).join('');
    return { step, row: row.trimEnd(), below: below.trimEnd() };
  });
}

/** An amendment can add a step that an earlier number needs. A circle keeps its given order. */
function inOrder(steps: readonly Step[]): Step[] {
  const [rest, ordered] = [[...steps], [] as Step[]];
  while (rest.length > 0) {
    const ready = rest.findIndex(({ depends_on: after }) => !rest.some(({ step }) => after.includes(step)));
    ordered.push(...rest.splice(Math.max(0, ready), 1));
  }
  return ordered;
}
