/** Finds the single tests in a file, for the usual frameworks. The rest of the file is compared as a whole. */
import { findSyntax, type Syntax, TEST_WORDS, TITLE } from '@whoosh/ecosystems/languages';
import { type Expectations, readExpectations } from '../syntax/expectations.ts';
import { isLiteral, type Nodes, parse } from '../syntax/tree.ts';
import { endOfBlock, indentOf, type Line, readCode, tokensOf, withoutStrings } from './code-lines.ts';

/** Example: `test('adds'`. */
const TITLE_IN_FIRST_CALL = new RegExp(String.raw`^[^(]*\(\s*${TITLE}`);
/** Example: `test.each(rows)('adds'`. */
const TITLE_IN_SECOND_CALL = new RegExp(String.raw`(?:[)\x60]|^\s*require\([^)]*\)[.\w]+)\(\s*${TITLE}`);

/** A later definition with the same name replaces such a function or class, without an error. */
const REPLACEABLE = /^\s*(?:async )?def \w+|^class \w+(?=.*:\s*$)/;

/** A test in a form that formatting and comment lines do not change. */
export interface TestCode extends Pick<Expectations, 'assertions' | 'rows' | 'values'> {
  readonly path: string;
  /** The name is empty for the code outside of single tests. */
  readonly name: string;
  readonly tokens: readonly string[];
  readonly line: number;
  /** Its strings, numbers and constants, without its title and messages. */
  readonly literals: Nodes;
  /** The functions of its file that assert something. */
  readonly helpers: ReadonlySet<string>;
  /** The number of marks that skip a test or expect it to fail. */
  readonly skips: number;
  /** Whether a later test or class with the same name replaces it. */
  readonly isShadowed?: boolean;
  /** The number of marks that skip all other tests. */
  readonly focuses: number;
}

export interface FileTests {
  readonly cases: readonly TestCode[];
  /** The code outside of single tests: imports, helpers, and tests that no pattern knows. */
  readonly rest: TestCode;
}

export function readTests(path: string, text: string | undefined): FileTests {
  const { cases, rest } = splitTests(path, text);
  const code = readCode(path, text);
  const { names } = readExpectations(parse(path, code), findSyntax(path));
  const shadowed = findShadowed(code);
  return {
    cases: cases.map(({ name, lines }) => ({
      ...describe(path, name, lines, names),
      isShadowed: shadowed.has(lines.find((line) => REPLACEABLE.test(line.text))?.number ?? 0),
    })),
    rest: describe(path, '', rest, names),
  };
}

/** Returns the numbers of the lines of all definitions that a later one in the same block replaces. */
function findShadowed(lines: readonly Line[]): Set<number> {
  const shadowed = new Set<number>();
  let later: { readonly indent: number; readonly name: string }[] = [];
  for (const [index, { text, isInLiteral }] of [...lines.entries()].toReversed()) {
    if (isInLiteral) continue;
    const [indent, name] = [indentOf(text), REPLACEABLE.exec(text)?.[0].replace('async ', '')];
    if ((later.at(-1)?.indent ?? 0) > indent) later = later.filter((each) => each.indent <= indent);
    if (name === undefined) continue;
    if (later.some((each) => each.name === name))
      for (const { number } of lines.slice(index, endOfBlock(lines, index))) shadowed.add(number);
    later.push({ indent, name });
  }
  return shadowed;
}

interface SplitFile {
  readonly cases: { readonly name: string; readonly lines: readonly Line[] }[];
  readonly rest: Line[];
}

/**
 * Walks over the lines of code. Attributes are kept until the line that they belong to. If that line declares a test, its whole block is the test,
 * with the attributes and any subtests. Any other line goes to the rest, so the walk enters classes and suites.
 */
export function splitTests(path: string, text: string | undefined): SplitFile {
  const { tests } = findSyntax(path);
  const lines = readCode(path, text);
  const { cases, rest }: SplitFile = { cases: [], rest: [] };
  let firstAttribute = 0;
  for (let index = 0; index < lines.length;) {
    const { text: line = '', isInLiteral } = lines[index] ?? {};
    if (!isInLiteral && tests.attributes.test(line) && !tests.functions.test(line)) {
      index = endOfBlock(lines, index);
      continue;
    }
    const name = isInLiteral ? undefined : declaredName(lines, firstAttribute, index, tests);
    index = name === undefined ? index + 1 : endOfBlock(lines, index);
    const block = lines.slice(firstAttribute, index);
    if (name === undefined) rest.push(...block);
    else cases.push({ name, lines: block });
    firstAttribute = index;
  }
  return { cases, rest: [...rest, ...lines.slice(firstAttribute)] };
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

function describe(
  path: string,
  name: string,
  lines: readonly Line[],
  names: Expectations['names'],
): TestCode {
  const syntax = findSyntax(path);
  const tree = parse(path, lines);
  const { assertions, rows, values, endsEarly } = readExpectations(tree, syntax, names);
  const { imports, failures, groups } = syntax.tests;
  const prose = new Set(
    lines.flatMap(({ text, number }) =>
      imports.test(text) || groups.test(text) || (failures.test(text) && !/\bif\b/.test(text)) ? number : [],
    ),
  );
  const literalsIn = (nodes: Nodes): Nodes =>
    nodes.flatMap((node, index) => {
      const isDocumentation =
        nodes[index - 1]?.text === ':' && /^(?:"{3}|'{3})/.test(node.source) && node.gap.includes('\n');
      const isMessage =
        nodes[index - 1]?.text === ',' &&
        assertions.some(
          (each) =>
            each.nodes.at(-1) === node && !each.subject.includes(node) && !each.expected.includes(node),
        );
      const isValue =
        !isMessage &&
        isLiteral(node.text) &&
        node.text !== `"${name}"` &&
        !isDocumentation &&
        !prose.has(node.line);
      const inner = literalsIn(node.children ?? []);
      const isTarget =
        TEST_WORDS.namesCode.test(nodes[index - 1]?.text ?? '') && /^"(?!\/)/.test(inner[0]?.text ?? '');
      return isValue ? [node] : inner.slice(Number(isTarget));
    });
  const count = (mark: RegExp) => lines.filter(({ text }) => mark.test(withoutStrings(text))).length;
  return {
    path,
    name,
    line: lines[0]?.number ?? 1,
    tokens: tokensOf(slice(lines, 0).join('\n')),
    assertions,
    rows,
    values,
    literals: literalsIn(tree),
    helpers: names.helpers,
    skips: count(syntax.tests.skips) + Number(endsEarly),
    focuses: count(syntax.tests.focuses),
  };
}

function slice(lines: readonly Line[], start: number, end?: number): string[] {
  return lines.slice(start, end).map(({ text }) => text);
}
