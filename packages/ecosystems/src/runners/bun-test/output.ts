import { blockAfter, type Failure, findAll, hasLine, numbering, type Reader, sumOf } from '../report.ts';

const START = /^bun test v\d/m;
const FILE = /^(\S.*\.[cm]?[jt]sx?):$/;
const RESULT = /^\((pass|fail|skip|todo)\) (.*?)(?: \[[\d.]+m?s\])?$/;
/** Example: `12 |   expect(total([])).toBe(0);`. */
const SOURCE_LINE = /^ *\d+ \| /;

/**
 * The output names each test below its file. A long run lists its failures again before the summary.
 *
 *     bun test v1.3.11 (af24e281)
 *     a.test.ts:
 *     (pass) math > adds [0.05ms]
 *     b.test.ts:
 *     # Unhandled error between tests
 *     1 tests failed:
 *      1 pass
 *      1 fail
 *     Ran 2 tests across 2 files. [47.00ms]
 */
export const readBunTest: Reader = (lines) => {
  const started = findAll(lines, START).length;
  if (started === 0) return undefined;
  const names: string[] = [];
  const failures: Failure[] = [];
  const numbered = numbering();
  let file: string | undefined;
  for (const [index, line] of lines.entries()) {
    if (/^\d+ tests (?:failed|skipped|todo):$|^Ran \d+ test/.test(line)) file = undefined;
    file = FILE.exec(line)?.[1] ?? file;
    if (file === undefined) continue;
    const [, state, title = ''] = RESULT.exec(line) ?? [];
    const name = `${file} › ${title.replaceAll(' > ', ' › ')}`;
    if (state === 'pass') names.push(numbered(name));
    if (state === 'fail') failures.push({ name: numbered(name) });
    if (line === '# Unhandled error between tests')
      failures.push({ name: file, detail: blockAfter(lines, index + 1, /^-{20,}$/) });
  }
  const ended = findAll(
    lines,
    /^Ran \d+ tests? across |^No tests found!|^error: (?:0 test files|regex .* matched 0 tests)/,
  ).length;
  return {
    // With the option `--only-failures`, only the summary counts the others.
    skipped: sumOf(lines, /^ +(\d+) skip$/),
    passed: Math.max(names.length, sumOf(lines, /^ +(\d+) pass$/)),
    names,
    failures,
    isComplete: ended === started && failures.length >= sumOf(lines, /^ +(\d+) fail$/),
    isStopped: ended < started || hasLine(lines, /^Bailed out after /),
  };
};

/** Moves the line of each failed test above its error. The quoted source goes, because it has the titles of other tests. */
export function putTitlesFirst(output: string): string {
  if (!START.test(output)) return output;
  const lines: string[] = [];
  let errorStart = 0;
  for (const line of output.split('\n').filter((each) => !SOURCE_LINE.test(each))) {
    lines.splice(line.startsWith('(fail) ') ? errorStart : lines.length, 0, line);
    if (RESULT.test(line) || FILE.test(line)) errorStart = lines.length;
  }
  return lines.join('\n');
}
