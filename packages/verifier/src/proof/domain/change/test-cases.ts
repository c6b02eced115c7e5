/** Finds the single tests in a file, for the usual frameworks. The rest of the file is compared as a whole. */
import { findSyntax, TEST_WORDS } from '@whoosh/ecosystems/languages';
import { type Expectations, type Item, readExpectations } from '../syntax/expectations.ts';
import { parse } from '../syntax/parse.ts';
import {
  codeOf,
  has,
  isLiteral,
  marksWithin,
  nameOf,
  type Nodes,
  nodesOf,
  type Statement,
  tokensOutside,
  withInner,
} from '../syntax/tree.ts';
import { type Sides } from './changed-file.ts';
import { tokensOf } from './code-lines.ts';

/** A test in a form that formatting and comment lines do not change. */
export interface TestCode extends Omit<Expectations, 'names'> {
  readonly path: string;
  /** The name is empty for the code outside of single tests. */
  readonly name: string;
  /** The title of the suite or class directly around it. Several suites can have a test with the same name. */
  readonly suite?: string | undefined;
  readonly code: Statement;
  readonly tokens: readonly string[];
  readonly line: number;
  /** Its assertions and cases. */
  readonly items: readonly Item[];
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

/** The old and the new form of a test, or of the rest of a file. */
export type Forms = Sides<TestCode>;

export interface FileTests {
  readonly cases: readonly TestCode[];
  /** The code outside of single tests: imports, helpers, and tests that no query knows. */
  readonly rest: TestCode;
}

export function readTests(path: string, text: string | undefined): FileTests {
  const file = parse(path, text);
  const { names } = readExpectations(file, findSyntax(path));
  const shadowed = new Set(withInner(file).flatMap(findShadowed).flatMap(withInner));
  const suites = withInner(file).filter((each) => has(each, 'group'));
  const suiteOf = (test: Statement) => {
    // An inner suite comes later.
    const suite = suites.findLast(({ start, end }) => start <= test.start && test.end <= end);
    return suite && (nameOf(suite) ?? suite.tokens.find(({ text }) => isLiteral(text))?.text);
  };
  return {
    cases: findTests(file).map((test) => ({
      ...describe(path, nameOf(test) ?? '', test, names),
      suite: suiteOf(test),
      isShadowed: shadowed.has(test),
    })),
    rest: describe(path, '', withoutTests(file), names),
  };
}

/** A test includes its attributes and subtests. */
export function findTests(statement: Statement): Statement[] {
  const isTest = has(statement, 'test') && has(statement, 'name');
  return isTest ? [statement] : statement.body.flatMap(findTests);
}

/** Each test leaves an empty statement. */
function withoutTests(statement: Statement): Statement {
  const tests = findTests(statement);
  if (tests[0] === statement) return { ...statement, body: [], tokens: [], marks: [] };
  return {
    ...statement,
    body: statement.body.map(withoutTests),
    tokens: tokensOutside(statement.tokens, tests),
  };
}

/** The definitions in a body that a later one with the same name replaces, without an error. */
function findShadowed({ body }: Statement): Statement[] {
  const definitions = body.filter((each) => has(each, 'unique'));
  return [...Map.groupBy(definitions, nameOf).values()].flatMap((same) => same.slice(0, -1));
}

/** Imports, documentation, the titles of suites and the messages of failures have no values. */
function proseOf(statement: Statement): Nodes {
  const { tokens, body } = statement;
  if (has(statement, 'group')) return tokens.filter(({ line }) => line === tokens[0]?.line);
  const isMessage = has(statement, 'failure') && !has(statement, 'condition');
  return isMessage || has(statement, 'import', 'docstring') ? tokensOutside(tokens, body) : [];
}

function describe(path: string, name: string, code: Statement, names: Expectations['names']): TestCode {
  const { names: _names, ...found } = readExpectations(code, findSyntax(path), names);
  const { assertions, rows, endsEarly } = found;
  const prose = new Set(withInner(code).flatMap(proseOf));
  const literalsIn = (nodes: Nodes): Nodes =>
    nodes.flatMap((node, index) => {
      const isMessage =
        nodes[index - 1]?.text === ',' &&
        assertions.some(
          (each) =>
            each.nodes.at(-1) === node && !each.subject.includes(node) && !each.expected.includes(node),
        );
      const isValue = !isMessage && isLiteral(node.text) && node.text !== `"${name}"` && !prose.has(node);
      const inner = literalsIn(node.children ?? []);
      const isTarget =
        TEST_WORDS.namesCode.test(nodes[index - 1]?.text ?? '') && /^"(?!\/)/.test(inner[0]?.text ?? '');
      return isValue ? [node] : inner.slice(Number(isTarget));
    });
  return {
    path,
    name,
    code,
    line: code.tokens[0]?.line ?? 1,
    tokens: tokensOf(codeOf(code.tokens)),
    ...found,
    items: [...assertions, ...rows],
    literals: literalsIn(nodesOf(code.tokens)),
    helpers: names.helpers,
    skips: marksWithin(code, 'skip').length + Number(endsEarly),
    focuses: marksWithin(code, 'focus').length,
  };
}
