/** Finds the assertions of test code, the cases of its tables, and its variables with expected values. */
import { type Syntax, TEST_WORDS } from '@whoosh/ecosystems/languages';
import { type Demand, EXPECTED_NAME, readAssertion, readCondition } from './assertion.ts';
import { meaningOf } from './strictness.ts';
import {
  flatten,
  has,
  headOf,
  isLiteral,
  marksOf,
  nameOf,
  type Nodes,
  nodesOf,
  ownNodesOf,
  print,
  splitAt,
  type Statement,
  type Token,
  tokensIn,
} from './tree.ts';

const TABLE_NAME = /(?:cases|tests|table|examples|scenarios|^tcs|^(?:in)?valid)$/i;
/** Functions can be nested in one statement without end, and each is read with all that is inside of it. */
const PARTS_MAX = 200;
const CALL = /^(?:await |self\.)*(\w+)\(/;

export interface Expectation {
  readonly nodes: Nodes;
  /** Two expectations with the same key demand the same. */
  readonly key: string;
}

export interface Assertion extends Expectation, Demand {
  /** The number of conditions, early returns and `try` blocks that can keep it from failing. */
  readonly guards: number;
  /** The last plain statement before it, which usually computes its subject. */
  readonly context: Nodes;
}

/** An assertion, or the case of a table. */
export type Item = Expectation | Assertion;

export interface Expectations {
  readonly assertions: Assertion[];
  readonly rows: Expectation[];
  /** The values of variables such as `want`. */
  readonly values: (Expectation & { readonly name: string })[];
  /** Whether the test always ends before one of its assertions. */
  endsEarly: boolean;
  /** What the other code of the file can use: tables that are looped over with the functions that take one, and functions that assert. */
  readonly names: Readonly<Record<'tables' | 'helpers', Set<string>>>;
}

/** @param known the `names` of the whole file */
export function readExpectations(
  code: Statement,
  syntax: Syntax,
  known?: Expectations['names'],
): Expectations {
  const reader = new Reader(syntax, known);
  reader.readBlock([code], 0);
  return reader.found;
}

/** Example: `if err != nil`. Most of these only guard the preparation of a test. */
export function isErrorCheck({ subject, expected, kind, isNegated, nodes }: Demand): boolean {
  if (kind === 'present') return isNegated && nodes.some(({ text }) => /Err/.test(text));
  // `ok(err)` demands an error.
  if (kind === 'truth' || kind === 'boolean') return false;
  return !isNegated && /^\w*err\d?(?:,nil)?$/i.test(flatten([...subject, ...expected]).join());
}

class Reader {
  readonly found: Expectations = {
    assertions: [],
    rows: [],
    values: [],
    endsEarly: false,
    names: { tables: new Set(), helpers: new Set() },
  };
  readonly #syntax: Syntax;
  readonly #known: Expectations['names'] | undefined;
  #context: Nodes = [];

  constructor(syntax: Syntax, known: Expectations['names'] | undefined) {
    this.#syntax = syntax;
    this.#known = known;
  }

  readBlock(statements: readonly Statement[], outer: number): void {
    const { assertions } = this.found;
    let [guards, reachable] = [outer, Infinity];
    for (const statement of statements) {
      const { length } = assertions;
      const nodes = headOf(statement);
      if (endsTest(statement)) reachable = Math.min(reachable, length);
      const isBranch =
        has(statement, 'condition') ||
        (nodes[0]?.text === 'else' && statement.body.length > 0 && !this.#syntax.hasCommands);
      if (!isBranch) this.#read(statement, nodes, guards + Number(has(statement, 'caught')));
      else if (this.#readBranch(statement, nodes, guards) && assertions.length === length) guards += 1;
    }
    this.found.endsEarly ||= assertions.length > reachable;
  }

  /** In `if (total != 3) fail()`, the condition is the assertion. Returns whether the branch leaves the test or its present case. */
  #readBranch(statement: Statement, nodes: readonly Token[], guards: number): boolean {
    const [[condition], [setup]] = [partsOf(statement, 'condition'), partsOf(statement, 'setup')];
    const others = statement.body.filter((each) => !condition || !fails(each, headOf(each)));
    const isFailure = !nodes.some(({ text }) => text === 'unless');
    this.#context = setup ?? this.#context;
    if (condition && others.length < statement.body.length)
      this.#add(
        readCondition(condition, isFailure).map((each) => ({ ...each, isFailure })),
        guards,
        setup,
      );
    this.readBlock(others, guards + 1);
    return statement.body.some((each) => endsTest(each) || each.tokens[0]?.text === 'continue');
  }

  #read(statement: Statement, nodes: readonly Token[], guards: number): void {
    if (has(statement, 'import')) return;
    const { assertions, names } = this.found;
    const { length } = assertions;
    for (const attribute of partsOf(statement, 'attribute')) {
      const inside = attribute.length <= 2 ? attribute.at(-1)?.children : undefined;
      if (inside && TEST_WORDS.oneCase.test(inside[0]?.text ?? '')) this.found.rows.push(expectation(inside));
    }
    const code = outline(nodes);
    const isFunction = has(statement, 'function');
    const defined = isFunction || code.includes('=>') ? nameOf(statement) : undefined;
    const demands = isFunction || /^(?:for|while)\b/.test(code) ? [] : this.#readDemands(statement, nodes);
    this.#add(demands, guards);
    if (demands.length === 0) {
      this.#readData(nodes);
      this.#readFields(ownNodesOf(statement));
      this.#context = defined || has(statement, 'test', 'group') ? [] : nodes;
      for (const lambda of partsOf(statement, 'lambda'))
        this.#add(this.#readDemands(statement, lambda), guards);
    }
    const context = this.#context;
    if (!this.#syntax.hasCommands || demands.length === 0) this.readBlock(statement.body, guards);
    // What a body in brackets computes is not visible after it.
    if (nodes.some(({ children }) => children) && nodes.at(-1)?.text !== ':') this.#context = context;
    const asserts = assertions.slice(length).some((each) => !isErrorCheck(each));
    if (defined && asserts && !has(statement, 'test', 'group')) names.helpers.add(defined);
    const inside = nodes.find(({ text }) => text === '(')?.children ?? [];
    if (defined && names.helpers.has(defined) && inside.some(({ text }) => names.tables.has(text)))
      names.tables.add(defined);
    if (demands.length > 0 && this.#known?.tables.has(CALL.exec(code)?.[1] ?? ''))
      for (const item of splitAt(inside)) if (item.length === 1) this.#readTable(item);
    if (asserts || code.includes(']struct') || has(statement, 'test', 'group', 'attribute'))
      for (const source of partsOf(statement, 'cases'))
        if (!this.#readTable(source)) for (const name of flatten(source)) names.tables.add(name);
  }

  #readDemands(statement: Statement, nodes: readonly Token[]): Demand[] {
    const code = outline(nodes);
    const whole = { isNegated: false, subject: nodes, expected: [], nodes };
    const asserts = isMarked(statement, nodes, 'assertion');
    if (this.#syntax.hasCommands && asserts)
      return [{ ...whole, kind: /\|\| *(?:true|:)/.test(code) ? 'either' : 'truth' }];
    // `const valid = checkToken()` calls the product.
    const isAssigned = /^[^=("']* :?= (?!.*(?:assert|expect\())/i.test(code);
    if (this.#known?.helpers.has(CALL.exec(code)?.[1] ?? '') || (asserts && !isAssigned))
      return readAssertion(nodes);
    return fails(statement, nodes) && !isAssigned
      ? [{ ...whole, kind: 'helper', subject: nodes.slice(0, 1) }]
      : [];
  }

  /** Reads the fields of objects at any depth, such as `want` in the case of a table. */
  #readFields(nodes: Nodes): void {
    for (const { text, children = [] } of nodes) {
      if (text === '{') this.#readData(children);
      this.#readFields(children);
    }
  }

  #readData(nodes: Nodes): void {
    const isFields = nodes[1]?.text === ':' && !nodes.some(({ text }) => text === '=');
    for (const item of isFields ? splitAt(nodes) : [nodes]) {
      const [left = [], value = []] = splitAt(item, isFields ? /^:$/ : /^(?::?=|;)$/);
      const name = splitAt(left, /^:$/)[0]?.at(-1)?.text ?? '';
      if (EXPECTED_NAME.test(name) && value.length > 0 && !this.#known?.tables.has(name))
        this.found.values.push({ ...expectation(value), name });
      else if (TABLE_NAME.test(name) || (!isFields && this.#known?.tables.has(name))) this.#readTable(value);
    }
  }

  /** Returns whether the value is a list, and no call or index. */
  #readTable(value: Nodes): boolean {
    const at = value.findLastIndex(({ children }) => children);
    const isList =
      at === 0 || value[at - 1]?.text === '!' || (value[at]?.text === '{' && value[at - 1]?.text !== '=>');
    for (const row of isList ? splitAt(value[at]?.children ?? []) : [])
      this.found.rows.push(expectation(row));
    return isList;
  }

  #add(demands: readonly Demand[], guards: number, first: Nodes = []): void {
    for (const each of demands) {
      const key = [...meaningOf(each), ...flatten(first)].join('\0');
      const isWhole = each.subject.some(
        ({ text, children = [] }) => text === '(' && flatten(children).some(isLiteral),
      );
      this.found.assertions.push({ ...each, key, guards, context: isWhole ? [] : this.#context });
    }
  }
}

function expectation(nodes: Nodes): Expectation {
  return { nodes, key: flatten(nodes).join('\0') };
}

function partsOf(statement: Statement, mark: string): Token[][] {
  return marksOf(statement, mark)
    .slice(0, PARTS_MAX)
    .map((each) => nodesOf(tokensIn(statement.tokens, each)));
}

/** A call among the arguments of another one does not count. */
function isMarked(statement: Statement, nodes: readonly Token[], mark: string): boolean {
  return marksOf(statement, mark).some((each) => tokensIn(nodes, each).length > 0);
}

function fails(statement: Statement, nodes: readonly Token[]): boolean {
  return isMarked(statement, nodes, 'failure') || TEST_WORDS.failingEnd.test(print(nodes.slice(0, 4)));
}

function endsTest({ tokens, body }: Statement): boolean {
  return body.length === 0 && TEST_WORDS.passingEnd.test(print(tokens));
}

/** A statement without the contents of its brackets. */
function outline(nodes: Nodes): string {
  return print(nodes, () => '');
}
