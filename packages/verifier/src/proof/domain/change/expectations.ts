/** Reads what the lines of a test expect. */
import { type Syntax } from '@whoosh/ecosystems/languages';
import { indentOf, openBrackets, withoutStrings } from './code-lines.ts';

const STATEMENT_LINES_MAX = 100;
/** Matches `if total != 3 {` and `} else {`. */
const BRANCH = /^\s*(?:\} )?(?:if|else|elif|case)\b/;
/** Matches `void assertEmpty(Cart cart) {`, but not `expect(() => {`. */
const OPENS_FUNCTION = /^(?!\s*(?:await )?(?:expect|assert|t\.)).*(?:\)|=>) *\{$/;

export interface Expectations {
  readonly assertions: readonly string[];
  readonly rows: readonly string[];
  /** Whether the test always ends before one of its assertions. */
  readonly endsEarly: boolean;
}

/**
 * Walks over the lines once. An assertion, or a row of a table, counts with all lines of its statement, so that a change of any argument shows.
 * Where a test fails by `if (total != 3)` and `fail()` in the next line, the condition counts as the assertion. Words in strings do not count,
 * except in commands.
 */
export function readExpectations(lines: readonly string[], { tests, hasCommands }: Syntax): Expectations {
  const assertions: string[] = [];
  const rows: string[] = [];
  let reachable: number | undefined;
  for (let index = 0; index < lines.length; index += 1) {
    const [previous = '', line = '', next = ''] = [lines[index - 1], lines[index], lines[index + 1]];
    const isInBranch = BRANCH.test(previous);
    // Only an exit of the test itself counts, so the next line must be on its level.
    if (tests.earlyEnds.test(line) && !isInBranch && indentOf(next) === indentOf(line))
      reachable ??= assertions.length;
    if (tests.imports.test(line)) continue;
    const code = hasCommands ? line : withoutStrings(line);
    const isRow = tests.rows.test(line);
    if (isRow || tests.assertions.test(code) || tests.assertingCommands.test(line)) {
      const end = hasCommands ? index + 1 : endOfStatement(lines, index);
      (isRow ? rows : assertions).push(lines.slice(index, end).join('\n'));
      index = end - 1;
    } else if (tests.failures.test(code)) {
      const isCounted = isInBranch && tests.assertingCommands.test(previous);
      if (!isCounted) assertions.push(isInBranch ? previous : line);
    }
  }
  return { assertions, rows, endsEarly: reachable !== undefined && assertions.length > reachable };
}

/** A statement continues while a bracket is open, a line ends with `=`, `+` or `\`, or the next one begins with `.` or `+`. */
function endOfStatement(lines: readonly string[], start: number): number {
  if (OPENS_FUNCTION.test(lines[start] ?? '')) return start + 1;
  let open = 0;
  for (let index = start; index < Math.min(lines.length, start + STATEMENT_LINES_MAX); index += 1) {
    open += openBrackets(lines[index] ?? '');
    if (open <= 0 && !/^\s*[.+]/.test(lines[index + 1] ?? '') && !/[=+\\]$/.test(lines[index] ?? ''))
      return index + 1;
  }
  return start + 1;
}
