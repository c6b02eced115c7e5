/** What a test runner says about single tests, and the helpers that the readers share. */

export interface Failure {
  readonly name: string;
  /** Set when a whole file, package or program fails. Its name then says too little, because it can fail for any reason. */
  readonly detail?: string;
  /** The error of a single test, from a report file. */
  readonly message?: string;
}

export interface TestReport {
  readonly passed: number;
  /** Tests that a filter leaves out can count too. */
  readonly skipped?: number;
  /** The tests that have passed, as far as the runner names them. */
  readonly names?: readonly string[];
  /** Whether `passed` counts packages or programs, each with many tests. */
  readonly isCoarse?: boolean;
  readonly failures: readonly Failure[];
  /** False when the summary is missing or counts other failures than those that the output lists. */
  readonly isComplete: boolean;
  /** Whether the runner has stopped before its last test. */
  readonly isStopped: boolean;
}

/** Returns undefined when the lines are not from its runner. */
export type Reader = (lines: readonly string[]) => TestReport | undefined;

/** The patterns of the readers take too long on longer lines. */
const LINE_CHARACTERS_MAX = 1_000;

export function splitLines(text: string): string[] {
  return text.split(/\r?\n/).map((line) => line.slice(0, LINE_CHARACTERS_MAX).trimEnd());
}

export function combine(reports: readonly (TestReport | undefined)[]): TestReport | undefined {
  const found = reports.filter((report) => report !== undefined);
  if (found.length === 0) return undefined;
  return {
    passed: found.reduce((sum, { passed }) => sum + passed, 0),
    skipped: found.reduce((sum, { skipped = 0 }) => sum + skipped, 0),
    ...(found.some(({ names }) => names) && { names: found.flatMap(({ names = [] }) => names) }),
    isCoarse: found.some(({ isCoarse }) => isCoarse),
    failures: found.flatMap(({ failures }) => failures),
    isComplete: found.every(({ isComplete }) => isComplete),
    isStopped: found.some(({ isStopped }) => isStopped),
  };
}

/** The first group of each matching line, or the whole match. */
export function findAll(lines: readonly string[], pattern: RegExp): string[] {
  return lines.flatMap((line) => {
    const match = pattern.exec(line);
    return match === null ? [] : [match[1] ?? match[0]];
  });
}

export function sumOf(lines: readonly string[], pattern: RegExp): number {
  return findAll(lines, pattern).reduce((sum, number) => sum + Number(number), 0);
}

export function hasLine(lines: readonly string[], pattern: RegExp): boolean {
  return lines.some((line) => pattern.test(line));
}

/** The text after a line, up to the next line that matches. */
export function blockAfter(lines: readonly string[], index: number, end: RegExp): string {
  let last = index + 1;
  while (last < lines.length && !end.test(lines[last] ?? '')) last += 1;
  return lines.slice(index + 1, last).join('\n');
}

/** The lines of all blocks that have this heading. */
export function linesBelow(lines: readonly string[], heading: RegExp, end: RegExp): string[] {
  return lines.flatMap((line, index) =>
    heading.test(line) ? blockAfter(lines, index, end).split('\n') : [],
  );
}

/** Returns a function that numbers repeated names, so that one test cannot stand in for another of the same name. */
export function numbering(): (name: string) => string {
  const counts = new Map<string, number>();
  return (name) => {
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    return count === 1 ? name : `${name} (${count})`;
  };
}
