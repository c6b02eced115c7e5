import { blockAfter, type Failure, findAll, hasLine, type Reader, sumOf } from '../report.ts';

/**
 * The output names only failures. A run has stopped early when the counts of a summary do not add up to its total.
 *
 *      FAIL  a.test.js > math > adds
 *      FAIL  b.test.js [ b.test.js ]
 *           Tests  1 failed | 2 passed (3)
 */
export const readVitest: Reader = (printed) => {
  const lines = withoutRepeatedSummaries(printed);
  const summaries = findAll(lines, /^ +Tests {2}(no tests|\d+ .*\(\d+\))$/);
  if (summaries.length === 0) return undefined;
  const failures: Failure[] = [];
  // Files with the same error are listed together, and the error follows once.
  let files: string[] = [];
  for (const [index, line] of lines.entries()) {
    const [, name, isFile] = /^ FAIL {2}(.+?)( \[ .+ \])?$/.exec(line) ?? [];
    if (name === undefined) continue;
    if (isFile === undefined) failures.push({ name });
    else files.push(name);
    if (files.length === 0 || lines[index + 1]?.startsWith(' FAIL ')) continue;
    const detail = blockAfter(lines, index, /^(?:⎯| FAIL )/);
    for (const file of files) failures.push({ name: file, detail });
    files = [];
  }
  const totals = findAll(lines, /^ +(?:Tests|Test Files) {2}(\d+ .*\(\d+\))$/).map((summary) =>
    (summary.match(/\d+/g) ?? []).map(Number),
  );
  return {
    skipped: sumOf(summaries, /(\d+) skipped/),
    passed: sumOf(summaries, /(\d+) passed/),
    failures,
    isComplete: failures.length >= sumOf(summaries, /(\d+) failed/),
    isStopped: totals.some((counts) => counts.slice(0, -1).reduce((a, b) => a + b, 0) < (counts.at(-1) ?? 0)),
  };
};

/**
 * Each reporter of a run prints the failures and the summary, up to a line such as `Duration  1.2s (transform 20ms)`. Such a part is a
 * repetition when it has the figures of the part before it, and no line `RUN  v3.2.4` has begun another run.
 */
function withoutRepeatedSummaries(lines: readonly string[]): string[] {
  const parts: string[][] = [[]];
  for (const line of lines) {
    parts.at(-1)?.push(line);
    if (/^ +Duration {2}/.test(line)) parts.push([]);
  }
  const figures = parts.map((part) => findAll(part, /^ +(?:Tests {2}|Duration {2}\S+)(.*)/).join());
  return parts
    .filter((part, index) => figures[index] !== figures[index - 1] || hasLine(part, /^ RUN {2}v/))
    .flat();
}
