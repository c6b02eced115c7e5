/** Finds the single tests in a file, for the usual frameworks. The rest of the file is compared as a whole. */
import { findSyntax, type Syntax, TITLE } from '@whoosh/ecosystems/languages';
import { endOfBlock, type Line, readCode, tokensOf, withoutStrings } from './code-lines.ts';
import { readExpectations } from './expectations.ts';

/** Example: `test('adds'`. */
const TITLE_IN_FIRST_CALL = new RegExp(String.raw`^[^(]*\(\s*${TITLE}`);
/** Example: `test.each(rows)('adds'`. */
const TITLE_IN_SECOND_CALL = new RegExp(String.raw`(?:[)\x60]|^\s*require\([^)]*\)[.\w]+)\(\s*${TITLE}`);

/** A test in a form that formatting and comment lines do not change. */
export interface TestCode {
  readonly path: string;
  /** The name is empty for the code outside of single tests. */
  readonly name: string;
  readonly tokens: readonly string[];
  readonly assertions: readonly string[];
  /** Rows of a table of cases, and variables with expected values. */
  readonly rows: readonly string[];
  /** The number of marks that skip a test or expect it to fail. */
  readonly skips: number;
  /** The number of marks that skip all other tests. */
  readonly focuses: number;
}

export interface FileTests {
  readonly cases: readonly TestCode[];
  /** The code outside of single tests: imports, helpers, and tests that no pattern knows. */
  readonly rest: TestCode;
}

/**
 * Walks over the lines of code. Attributes are kept until the line that they belong to. If that line declares a test, its whole block is the test,
 * with the attributes and any subtests. Any other line goes to the rest, so the walk enters classes and suites.
 */
export function readTests(path: string, text: string | undefined): FileTests {
  const { tests } = findSyntax(path);
  const lines = readCode(path, text);
  const cases: TestCode[] = [];
  const rest: string[] = [];
  let firstAttribute = 0;
  for (let index = 0; index < lines.length;) {
    const { text: line = '', isInLiteral } = lines[index] ?? {};
    if (!isInLiteral && tests.attributes.test(line) && !tests.functions.test(line)) {
      index = endOfBlock(lines, index);
      continue;
    }
    const name = isInLiteral ? undefined : declaredName(lines, firstAttribute, index, tests);
    index = name === undefined ? index + 1 : endOfBlock(lines, index);
    const block = slice(lines, firstAttribute, index);
    if (name === undefined) rest.push(...block);
    else cases.push(describe(path, name, block));
    firstAttribute = index;
  }
  return { cases, rest: describe(path, '', [...rest, ...slice(lines, firstAttribute)]) };
}

/** A test is a function with the attribute of a test, a declaration with a telling name, or a call with a title. */
function declaredName(
  lines: readonly Line[],
  firstAttribute: number,
  index: number,
  tests: Syntax['tests'],
): string | undefined {
  const line = lines[index]?.text ?? '';
  const isMarked = slice(lines, firstAttribute, index + 1).some((each) => tests.testAttributes.test(each));
  const declaration = (isMarked && tests.functions.exec(line)) || tests.declarations.exec(line);
  if (declaration) return declaration.groups?.['name'];
  if (!tests.titledCalls.test(line)) return undefined;
  const title = tests.curriedCalls.test(line) ? TITLE_IN_SECOND_CALL : TITLE_IN_FIRST_CALL;
  const call = slice(lines, index, endOfBlock(lines, index)).join('\n');
  return title.exec(call)?.groups?.['name']?.replaceAll(/\\(?=['"])/g, '');
}

function describe(path: string, name: string, lines: readonly string[]): TestCode {
  const syntax = findSyntax(path);
  const { assertions, rows, endsEarly } = readExpectations(lines, syntax);
  // A test in one line has its name in the line of its assertion, and a rename must not look like another assertion.
  const normalise = (code: string) =>
    tokensOf(code)
      .filter((token) => name === '' || (token !== name && token !== `"${name}"`))
      .join('\0');
  const count = (mark: RegExp) => lines.filter((line) => mark.test(withoutStrings(line))).length;
  return {
    path,
    name,
    tokens: tokensOf(lines.join('\n')),
    assertions: assertions.map(normalise),
    rows: rows.map(normalise),
    skips: count(syntax.tests.skips) + Number(endsEarly),
    focuses: count(syntax.tests.focuses),
  };
}

function slice(lines: readonly Line[], start: number, end?: number): string[] {
  return lines.slice(start, end).map(({ text }) => text);
}
