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
  const lanes: (number | undefined)[] = [];
  return ordered.map((step, index) => {
    const isNeeded = (number: number | undefined): boolean =>
      number !== undefined &&
      ordered.slice(index + 1).some(({ depends_on: after }) => after.includes(number));
    const joined = [...lanes.keys()].filter((lane) => step.depends_on.includes(lanes[lane] ?? 0));
    const free = [...lanes, undefined].indexOf(undefined);
    const own = joined.find((lane) => !isNeeded(lanes[lane])) ?? free;
    const [left, right] = [Math.min(own, ...joined), Math.max(own, ...joined)];
    const cellAt = (lane: number): string => {
      const side = lane === left ? 0 : lane === right ? 2 : 1;
      // A newer WHOOSH can have further states.
      if (lane === own) return (MARKS as Partial<typeof MARKS>)[step.status] ?? '?';
      if (joined.includes(lane)) return (isNeeded(lanes[lane]) ? '├┼┤' : '└┴┘').charAt(side);
      if (lanes[lane] !== undefined) return '│';
      return lane > left && lane < right ? '─' : ' ';
    };
    const columns = Array.from({ length: Math.max(lanes.length, own + 1) }, (_, lane) => lane);
    const row = columns.map((lane) => cellAt(lane) + (lane >= left && lane < right ? '─' : ' ')).join('');
    lanes[own] = step.step;
    for (const lane of columns) if (!isNeeded(lanes[lane])) lanes[lane] = undefined;
    const below = lanes.map((number) => (number === undefined ? '  ' : '│ ')).join('');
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
