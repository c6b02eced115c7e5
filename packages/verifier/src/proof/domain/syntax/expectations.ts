/** Finds the assertions of test code, the cases of its tables, and its variables with expected values. */
import { type Syntax, TEST_WORDS } from '@whoosh/ecosystems/languages';
import { type Demand, EXPECTED_NAME, readAssertion, readCondition } from './assertion.ts';
import { flatten, isLiteral, type Nodes, print, splitAt, type Statement, statementsOf } from './tree.ts';

const TABLE_NAME = /(?:cases|tests|table|examples|scenarios|^tcs|^(?:in)?valid)$/i;
const CALL = /^(?:await |self\.)*(\w+)\(/;
const BRANCH = /^(?:if|unless|elif|elsif|else)$/;
/** Examples: `def check()`, `void assertEmpty() {}` and `const check = () => {}`. */
const DEFINITION =
  /^(?:\w+ )*(?:def|func|function|fn) (?:\(\) )?(\w+)|^(?:\w+ )+(\w+)\(\)[\w ]*\{\}$|^(?:\w+ )+(\w+) = (?:async )?\(\).*=>/;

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
export function readExpectations(tree: Nodes, syntax: Syntax, known?: Expectations['names']): Expectations {
  const reader = new Reader(syntax, known);
  reader.readBlock(statementsOf(tree), 0);
  return reader.found;
}

/** Example: `if err != nil`. Most of these only guard the preparation of a test. */
export function isErrorCheck({ subject, expected, kind, isNegated, nodes }: Demand): boolean {
  if (kind === 'present') return isNegated && nodes.some(({ text }) => /Err/.test(text));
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
    for (const [index, statement] of statements.entries()) {
      const [first] = statement.nodes;
      const { length } = assertions;
      const isCaught =
        /^(?:catch|except|rescue)$/.test(statements[index + 1]?.nodes[0]?.text ?? '') ||
        statement.nodes.some(({ text }) => text === 'suppress');
      if (this.#ends(statement)) reachable = Math.min(reachable, length);
      if (!BRANCH.test(first?.text ?? '') || this.#syntax.hasCommands)
        this.#read(statement, guards + Number(isCaught));
      else if (this.#readBranch(statement, guards) && assertions.length === length) guards += 1;
    }
    this.found.endsEarly ||= assertions.length > reachable;
  }

  /** In `if (total != 3) fail()`, the condition is the assertion. Returns whether the branch leaves the test or its present case. */
  #readBranch({ nodes, body }: Statement, guards: number): boolean {
    const rest = nodes.filter(({ text }, index) => index > 1 || !BRANCH.test(text));
    const colon = rest.findIndex(({ text }) => text === ':');
    const braces = rest.at(-1)?.text === '{' ? rest.at(-1)?.children : undefined;
    const hasCondition = nodes.slice(0, 2).some(({ text }) => text !== 'else' && BRANCH.test(text));
    const end = braces
      ? -1
      : colon >= 0
        ? colon
        : !hasCondition
          ? 0
          : rest[0]?.text === '('
            ? 1
            : rest.length;
    const inner = [...statementsOf(braces ?? rest.slice(end + Number(colon >= 0))), ...body];
    const [condition, first] = splitAt(rest.slice(0, end), /^;$/).toReversed();
    const others = inner.filter(
      (each) => !condition || !this.#syntax.tests.failures.test(outline(each.nodes)),
    );
    const isFailure = nodes[0]?.text !== 'unless';
    this.#context = first ?? this.#context;
    if (condition && others.length < inner.length)
      this.#add(
        readCondition(condition, isFailure).map((each) => ({ ...each, isFailure })),
        guards,
        first,
      );
    this.readBlock(others, guards + 1);
    return inner.some((each) => this.#ends(each) || print(each.nodes) === 'continue');
  }

  #read({ nodes, body }: Statement, guards: number): void {
    const { tests, hasCommands } = this.#syntax;
    const { assertions, names } = this.found;
    const code = hasCommands
      ? print(nodes, (inside) => ` ${print(inside)} `.replace(/^ +$/, ''))
      : outline(nodes);
    if (tests.imports.test(code)) return;
    const { length } = assertions;
    const defined = DEFINITION.exec(code)?.slice(1).join('');
    const isLoop = nodes.some(({ text }) => TEST_WORDS.repeats.test(text));
    const demands =
      (defined && !code.includes('=>')) || nodes[0]?.text === 'for' ? [] : this.#readDemands(nodes, code);
    this.#add(demands, guards);
    if (demands.length === 0) this.#readData(nodes);
    if (demands.length === 0) this.#context = defined || tests.titledCalls.test(code) ? [] : nodes;
    if (!hasCommands || demands.length === 0) this.#readGroups(nodes, guards, demands.length > 0);
    // A loop without braces has its body in the same line.
    const inline =
      nodes[0]?.text === 'for' && nodes[1]?.text === '(' && !/^(?:in|\{)$/.test(nodes[2]?.text ?? '');
    this.readBlock([...(inline ? statementsOf(nodes.slice(2)) : []), ...body], guards);
    const asserts = assertions.slice(length).some((each) => !isErrorCheck(each));
    if (defined && asserts && !tests.declarations.test(code)) names.helpers.add(defined);
    const inside = nodes.find(({ text }) => text === '(')?.children ?? [];
    if (defined && names.helpers.has(defined) && inside.some(({ text }) => names.tables.has(text)))
      names.tables.add(defined);
    if (demands.length > 0 && this.#known?.tables.has(CALL.exec(code)?.[1] ?? ''))
      for (const item of splitAt(inside)) if (item.length === 1) this.#readTable(item);
    if (
      isLoop &&
      (asserts || code.includes(']struct') || tests.attributes.test(code) || tests.curriedCalls.test(code))
    )
      this.#readLoop(nodes);
  }

  #readDemands(nodes: Nodes, code: string): Demand[] {
    const { tests, hasCommands } = this.#syntax;
    const isOwn = this.#known?.helpers.has(CALL.exec(code)?.[1] ?? '');
    const whole = { isNegated: false, subject: nodes, expected: [], nodes };
    if (hasCommands && (tests.assertingCommands.test(code) || tests.assertions.test(code)))
      return [{ ...whole, kind: /\|\| *(?:true|:)/.test(code) ? 'either' : 'truth' }];
    // `const valid = checkToken()` calls the product.
    const isAssigned = /^[^=(]* :?= (?!.*(?:assert|expect\())/i.test(code);
    if (isOwn || (tests.assertions.test(code) && !isAssigned)) return readAssertion(nodes);
    return tests.failures.test(code) && !isAssigned
      ? [{ ...whole, kind: 'helper', subject: nodes.slice(0, 1) }]
      : [];
  }

  /** Inside of an assertion, only the body of a function can have further ones. */
  #readGroups(nodes: Nodes, guards: number, isInAssertion: boolean): void {
    const context = this.#context;
    for (const [index, { text, children }] of nodes.entries()) {
      if (children === undefined) continue;
      if (text === '{' && (!isInAssertion || /^(?:[=-]>|\()$/.test(nodes[index - 1]?.text ?? '')))
        this.readBlock(statementsOf(children), guards);
      else
        for (const item of splitAt(children))
          if (!isInAssertion && item.some((node) => /^[=-]>$/.test(node.text)))
            this.#read({ nodes: item, body: [] }, guards);
          else this.#readGroups(item, guards, isInAssertion);
    }
    this.#context = context;
  }

  #readData(nodes: Nodes): void {
    const attribute = nodes.length <= 2 && /^[#[]$/.test(nodes[0]?.text ?? '') && nodes.at(-1)?.children;
    if (attribute && TEST_WORDS.oneCase.test(attribute[0]?.text ?? ''))
      this.found.rows.push(expectation(attribute));
    const isFields = nodes[1]?.text === ':' && !nodes.some(({ text }) => text === '=');
    for (const item of isFields ? splitAt(nodes) : [nodes]) {
      const [left = [], value = []] = splitAt(item, isFields ? /^:$/ : /^(?::?=|;)$/);
      const name = splitAt(left, /^:$/)[0]?.at(-1)?.text ?? '';
      if (EXPECTED_NAME.test(name) && value.length > 0 && !this.#known?.tables.has(name))
        this.found.values.push({ ...expectation(value), name });
      else if (TABLE_NAME.test(name) || (!isFields && this.#known?.tables.has(name))) this.#readTable(value);
    }
  }

  /** Examples: `for _, c := range cases {`, `for (const c of [1, 2])`, `cases.forEach(…)` and `each(cases)`. */
  #readLoop(nodes: Nodes): void {
    const at = nodes.findLastIndex(({ text }) => TEST_WORDS.repeats.test(text));
    const inside = nodes.slice(at).find(({ text }) => text === '(')?.children ?? [];
    const isEnclosed = nodes[1]?.text === '(' && nodes[2]?.text !== 'in';
    const header = isEnclosed ? inside : nodes.slice(1, nodes.at(-1)?.text === '{' ? -1 : undefined);
    const sources =
      at === 0
        ? splitAt(header, /^(?:in|of|range|:)$/).slice(1, 2)
        : [
            nodes.slice(0, at - 1),
            splitAt(inside)
              .filter((item) => !item.some(({ text }) => /^(?:=>?|function)$/.test(text)))
              .at(-1) ?? [],
          ];
    for (const source of sources)
      if (!this.#readTable(source)) for (const name of flatten(source)) this.found.names.tables.add(name);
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
      const key = [
        each.kind,
        each.isNegated,
        ...flatten([...first, ...each.subject]),
        '',
        ...flatten(each.expected),
      ].join('\0');
      const isWhole = each.subject.some(
        ({ text, children = [] }) => text === '(' && flatten(children).some(isLiteral),
      );
      this.found.assertions.push({ ...each, key, guards, context: isWhole ? [] : this.#context });
    }
  }

  #ends({ nodes }: Statement): boolean {
    return /^(?:return|\S*exit)\b/.test(outline(nodes)) && this.#syntax.tests.earlyEnds.test(print(nodes));
  }
}

function expectation(nodes: Nodes): Expectation {
  return { nodes, key: flatten(nodes).join('\0') };
}

/** A statement without the contents of its brackets and strings, as the patterns of a language expect it. */
function outline(nodes: Nodes): string {
  const blank = nodes.map((node) => (/^["/]./s.test(node.text) ? { ...node, source: '""' } : node));
  return print(blank, ([first]) => (first?.text.startsWith('"') ? '""' : ''));
}
