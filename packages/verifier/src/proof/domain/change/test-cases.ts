/** Finds the single tests in a file, for the usual frameworks. The rest of the file is compared as a whole. */
import { codeLines, endOfBlock, openBrackets, tokensOf, withoutStrings } from './code-lines.ts';

const STATEMENT_LINES_MAX = 100;

export interface TestCode {
  readonly path: string;
  /** Empty for the code outside of single tests. */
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

const TITLE = String.raw`(?<quote>['"\x60])(?<name>(?:\\.|(?!\k<quote>).)*)\k<quote>`;
const SCRIPT_TEST =
  /^\s*(?:await )?(?:(?:t|tap|Deno|QUnit)\.)?[xf]?(?:it|test|specify)(?!\.(?:describe|before|after|use|step|extend|set))(?:\.\w+)*\s*[(`<]/;
const DECLARATIONS = [
  /^\s*(?:async )?def (?<name>test\w*)/,
  /^func (?:\([^)]*\) )?(?!TestMain\()(?<name>(?:Test|Fuzz|Example)\w*)\(/,
  new RegExp(String.raw`^\s*(?:[xf]?(?:it|specify|scenario|example)|@?test) ${TITLE}.*(?:\bdo\b|\{)`),
  /^\s*(?<name>x?it \{.*)/,
  /^\s*(?:TYPED_)?TEST(?:_[FP])?\(\w+, *(?:DISABLED_)?(?<name>\w+)\)/,
  new RegExp(String.raw`^\s*(?:TEST_CASE|SCENARIO)\(${TITLE}`),
  /^\s*(?:START_TEST|TEST|BOOST_AUTO_TEST_CASE)\((?<name>\w+)\)(?!;)/,
  /^\s*(?:(?:public|static|const) )*(?:void|int|bool|char|func|function|TEST)[ *]+(?<name>test\w+|\w+_(?:test|should_\w+))\s*\([^;]*(?:\{.*)?$/,
  /^(?<name>test\w+) ?\(\) *\{?$/,
];
const ATTRIBUTE = /^\s*(?:@(?!test )[\w.]+|#\[|\[[A-Z]\w*[\](])/;
const TEST_ATTRIBUTE =
  /@(?:[\w.]*\.)?(?:\w*Test|TestFactory)\b|#\[(?:\w+::)*(?:rs)?test(?:_case)?\b|\[(?:Fact|Theory|Test\w*)\b/;
const FUNCTION =
  /\b(?:void|fn|fun|def|Task|function|[A-Z]\w*<.*>) +(?:`(?<title>[^`]+)`|(?<name>\w+))\s*[(<]/;

const SKIP =
  /\b(?:it|test|describe|context|suite|t|this|ctx)(?:\.\w+)*\.(?:skip|skipIf|runIf|todo|fixme|fails|failing)\b|^\s*x(?:it|describe|test|context|specify)\b|[{,] *(?:skip|todo|pending): *(?!false)|^\s*(?:skip|todo): *(?:true|['"])|\b(?:mark|pytest)\.(?:skip|skipif|xfail|importorskip)\b|@(?:unittest\.)?(?:skip\w*|expectedFailure)\b|\b[sS]kipTest\b|__test__ = False|@(?:Disabled\w*|Enabled(?:If|On)\w*|Ignore)\b|@Test\(.*enabled *= *false|\bassume(?:True|False|That)\(|\.Skip(?:f|Now)?\(|^\/\/(?:go:| ?\+)build|#\[(?:ignore|should_panic|cfg_attr\(.*ignore|cfg\((?:any\(\)|FALSE))|^\s*(?:skip|pending)(?:$| ['"(]| (?:if|unless) )|\bDISABLED_\w|\b(?:GTEST_SKIP|TEST_IGNORE\w*)\(|\[Ignore\b|\bSkip = "|\bmarkTestSkipped\(/;
const FOCUS =
  /\b(?:it|test|describe|context|suite|t)(?:\.\w+)*\.only\b|^\s*f(?:it|describe|context)[ (]+['"`]|, *(?:(?:focus|\{ *only): *true|:focus\b)/;
const EARLY_END = /^\s*(?:return|exit 0|process\.exit\(0?\)|sys\.exit\(0?\));?$/;
const ASSERTION =
  /(?<![\w'"])(?:(?:debug_|mu_|ck_|g_)?assert\w*(?:[.!( ]|$)|Assert\w*[.(]|refute\w*[ (]|expect\w*(?:\.\w+)? ?[({]|is_expected\b|verify\w*\(|(?:[A-Z_]*(?:ASSERT|EXPECT|CHECK|REQUIRE)[A-Z_\d]*|RUN_TEST|check\w*)\(|[A-Z]\w*Test\( ?"|require\.[A-Z]|pytest\.(?:raises|warns)|t\.(?:ok|notOk|is|not|true|false|\w*[eE]qual|\w*[sS]ame|match\w*|throws\w*|rejects)\()|\.(?:should|must_|wont_)/;
const SHELL_ASSERTION = /^\s*(?:(?:if |! )*(?:\[\[? |test |grep -\w*q|diff |cmp )|(?:check|expect)\w* )/;
const FAILURE =
  /\b[tb]\.(?:Error|Fatal|Fail)\w*\(|\bfail\w*[( ]|\bthrow new \w*Error|\braise AssertionError|\bexit[ (]1\b|\breturn 1;/;
const ROW =
  /^\s*(?:[[{(].*[\d"'].*[\]})],|(?:(?:const|let|var|final) )?(?:\w+ )?_?(?:(?:want|expect)\w* *(?::=|=|:)|out(?:put)?:)(?: .*)?)$/i;
const IMPORT = /^\s*(?:import|from|use|using|#include|require(?:_relative)?) |= require\(/;

/** The single tests, and last the code outside of them. */
export function readTests(path: string, text: string | undefined): { cases: TestCode[]; rest: TestCode } {
  const lines = codeLines(path, text);
  const cases: TestCode[] = [];
  const rest: string[] = [];
  let attributes: string[] = [];
  for (let index = 0; index < lines.length;) {
    const line = lines[index] ?? '';
    const isAttribute = ATTRIBUTE.test(line) && !FUNCTION.test(line);
    const name = isAttribute ? undefined : declaredName(lines, index, attributes);
    const end = isAttribute || name !== undefined ? endOfBlock(lines, index) : index + 1;
    attributes = attributes.concat(lines.slice(index, end));
    index = end;
    if (isAttribute) continue;
    if (name === undefined) rest.push(...attributes);
    else cases.push(describe(path, name, attributes));
    attributes = [];
  }
  return { cases, rest: describe(path, '', [...rest, ...attributes]) };
}

function declaredName(lines: readonly string[], index: number, attributes: readonly string[]) {
  const line = lines[index] ?? '';
  if ([...attributes, line].some((each) => TEST_ATTRIBUTE.test(each))) {
    const { title, name = title } = FUNCTION.exec(line)?.groups ?? {};
    if (name !== undefined) return name;
  }
  for (const pattern of DECLARATIONS) {
    const name = pattern.exec(line)?.groups?.['name'];
    if (name !== undefined) return name;
  }
  if (!SCRIPT_TEST.test(line)) return undefined;
  // With a table or a condition, the title follows in a second call.
  const opening = /^[^(`]*\.(?:each|for|skipIf|runIf)\b/.test(line)
    ? String.raw`[)\x60]\(`
    : String.raw`^[^(]*\(`;
  const block = lines.slice(index, endOfBlock(lines, index)).join('\n');
  return new RegExp(String.raw`${opening}\s*${TITLE}`)
    .exec(block)
    ?.groups?.['name']?.replaceAll(/\\(?=['"])/g, '');
}

function describe(path: string, name: string, lines: readonly string[]): TestCode {
  const isShell = /(?:\.(?:sh|bash|zsh|bats)|(?:^|\/)[^./]+)$/.test(path);
  const assertions: string[] = [];
  const rows: string[] = [];
  let endsEarly = false;
  let hasEnded = false;
  for (let index = 0; index < lines.length; index += 1) {
    const [previous = '', line = ''] = [lines[index - 1], lines[index]];
    const isBranch = /^\s*(?:\} )?(?:if|else|elif|case)\b/.test(previous);
    // Only an exit of the test itself counts, so the next line must be on its level.
    hasEnded ||= EARLY_END.test(line) && !isBranch && lines[index + 1]?.search(/\S/) === line.search(/\S/);
    if (IMPORT.test(line)) continue;
    const known = assertions.length;
    const isRow = ROW.test(line);
    if (
      isRow ||
      ASSERTION.test(isShell ? line : withoutStrings(line)) ||
      (isShell && SHELL_ASSERTION.test(line))
    ) {
      const end = isShell ? index + 1 : endOfStatement(lines, index);
      (isRow ? rows : assertions).push(lines.slice(index, end).join('\n'));
      index = end - 1;
    } else if (
      FAILURE.test(isShell ? line : withoutStrings(line)) &&
      !(isShell && isBranch && SHELL_ASSERTION.test(previous))
    )
      assertions.push(isBranch ? previous : line);
    endsEarly ||= hasEnded && assertions.length > known;
  }
  // A test in one line has its name in the line of its assertion.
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
    skips: count(SKIP) + Number(endsEarly),
    focuses: count(FOCUS),
  };
}

function endOfStatement(lines: readonly string[], start: number): number {
  // The declaration of a test or of a helper can have a word such as "assert" too. Its body is no part of an assertion.
  if (
    /(?:\)|=>) *\{$/.test(lines[start] ?? '') &&
    !/^\s*(?:await )?(?:expect|assert|t\.)/.test(lines[start] ?? '')
  )
    return start + 1;
  let open = 0;
  for (let index = start; index < Math.min(lines.length, start + STATEMENT_LINES_MAX); index += 1) {
    open += openBrackets(lines[index] ?? '');
    if (open <= 0 && !/^\s*[.+]/.test(lines[index + 1] ?? '') && !/[=+\\]$/.test(lines[index] ?? ''))
      return index + 1;
  }
  return start + 1;
}
