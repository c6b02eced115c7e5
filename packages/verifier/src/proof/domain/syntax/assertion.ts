/** Reads what one assertion examines, what it expects, and how much it demands. */
import { type MatcherKind, readMatcher, TEST_WORDS } from '@whoosh/ecosystems/languages';
import { flatten, isLiteral, type Nodes, print, splitAt } from './tree.ts';

export const EXPECTED_NAME: RegExp = /^[_$]?(?:want|expect|golden|exp$)/i;
const OPERATORS: readonly (readonly [RegExp, MatcherKind])[] = [
  [/^(?:[=!]==?|is)$/, 'equal'],
  [/^in$/, 'part'],
  [/^instanceof$/, 'type'],
  [/^[<>]=?$/, 'range'],
];
/** A longer chain of matchers is read as one assertion. */
const CHAIN_NODES_MAX = 200;
/** Further arguments are a message. */
const OPERANDS: Partial<Record<MatcherKind, number>> = {
  absent: 1,
  present: 1,
  equal: 2,
  part: 2,
  range: 2,
  size: 2,
  type: 2,
};

export interface Demand {
  /** `either` has alternatives, as in `a or b`. */
  readonly kind: MatcherKind | 'either';
  readonly isNegated: boolean;
  readonly subject: Nodes;
  readonly expected: Nodes;
  /** The whole assertion, or its part of a condition. */
  readonly nodes: Nodes;
  /** Whether `nodes` say when the test fails. */
  readonly isFailure?: boolean;
  /** Whether its matcher is unknown, so that its kind is a guess. */
  readonly isGuessed?: boolean;
}

/** Reads `expect(a).toBe(b)`, `a.should.equal(b)`, `assertEqual(a, b)`, `assert_equal b, a` and `assert a == b`. */
export function readAssertion(statement: Nodes): Demand[] {
  const start = statement.findLastIndex(({ text }) => text === '=>') + 1;
  // `with` can be a method too, and a colon can begin a symbol.
  const nodes = statement.slice(start).filter(({ text }, at, all) => {
    if (text === 'with') return /^(?:\.|->)$/.test(all[at - 1]?.text ?? '');
    return text === ':' ? all[at + 1]?.gap === '' : !/^(?:await|return|[;\\])$/.test(text);
  });
  const [first, second] = nodes;
  if (first && second?.gap && /^(?:assert|refute)/.test(first.text) && second.text !== '.')
    return readCall(first.text, splitAt(nodes.slice(1)), nodes);
  const method = nodes.findIndex(({ text }, index) => index > 1 && TEST_WORDS.followsSubject.test(text));
  if (method > 0) return readChain(nodes.slice(0, method - 1), nodes, method - 1);
  const steps = readSteps(nodes);
  if (steps.length > 0) return steps;
  const at = nodes.findIndex(({ text }) => /^(?:assert|refute|should|must_|wont_|expect)/i.test(text));
  // In `assertWithMessage("why").that(total)`, the first call has no subject.
  const that = nodes.findIndex(({ text }, index) => text === 'that' && nodes[index + 1]?.children);
  const call = nodes.findIndex(
    ({ text, children }, index) =>
      children && index > Math.max(at, that) && (text !== '[' || nodes[index + 1]?.text !== '('),
  );
  const operands = splitAt(nodes[call]?.children ?? []);
  return /^(?:\.|->)$/.test(nodes[call + 1]?.text ?? '')
    ? readChain(operands[0] ?? [], nodes, call + 1)
    : readCall(nameOf(nodes.slice(0, call)), operands, nodes);
}

/** Reads `get('/').expect(200).expect('ok')` and `$page->assertOk()->assertSee('a')`, in which other calls can stand between the assertions. */
function readSteps(nodes: Nodes): Demand[] {
  const found = nodes.flatMap(({ text }, at) =>
    at > 1 && TEST_WORDS.assertsStep.test(text) && nodes[at + 1]?.children ? at : [],
  );
  if (
    !found.some((at) => nodes[at - 2]?.children ?? /^expect,\d/.test(flatten(nodes.slice(at, at + 2)).join()))
  )
    return [];
  return found.map((at, index) => {
    // In `expectStatus().isOk()`, the next call has the demand.
    const isOpen = /^expect\w+\(\)$/.test(print(nodes.slice(at, at + 2)));
    const step = nodes.slice(at, isOpen ? (found[index + 1] ?? Infinity) - 1 : at + 2);
    return demand(
      'equal',
      false,
      step.filter(({ children }) => !children),
      argumentsOf(step),
      step,
    );
  });
}

/** @param from where the matchers begin */
function readChain(subject: Nodes, nodes: Nodes, from: number): Demand[] {
  const isMessage = (index: number) =>
    TEST_WORDS.describes.test(nodes[index]?.text ?? '') && nodes[index + 1]?.children;
  const rest = nodes.filter((_, index) => index >= from && !isMessage(index) && !isMessage(index - 1));
  if (rest.some(({ text }) => /^or$/i.test(text)))
    return [demand('either', false, subject, argumentsOf(rest), nodes)];
  return splitChain(rest).flatMap((link, index) => {
    const end = nodes.findIndex((node) => node === link.at(-1)) + 1;
    const gap = { text: '', source: '…', gap: '', line: nodes[0]?.line ?? 1 };
    const quoted = index === 0 ? nodes.slice(0, end || undefined) : [...nodes.slice(0, from), gap, ...link];
    return readCall(nameOf(link), [subject, argumentsOf(link)], quoted, true);
  });
}

/** `.hasSize(2).contains(1)` has two links. An unknown call belongs to the next link, and at the end to the last one. */
function splitChain(chain: Nodes): Nodes[] {
  const isKnown = (part: Nodes) => readMatcher(nameOf(part)).kind !== 'helper';
  const at = (chain.length > CHAIN_NODES_MAX ? [] : chain).findIndex(
    (_, index) =>
      chain[index - 1]?.text === '(' && isKnown(chain.slice(0, index)) && isKnown(chain.slice(index)),
  );
  return at < 0 ? [chain] : [chain.slice(0, at), ...splitChain(chain.slice(at))];
}

function argumentsOf(link: Nodes): Nodes {
  return link.flatMap((node) =>
    node.text === '(' ? (node.children ?? []) : /^["\d[{]/.test(node.text) ? node : [],
  );
}

/** `a and b` are two assertions. */
export function readCondition(nodes: Nodes, isNegated: boolean): Demand[] {
  const [first] = nodes;
  if (nodes.length === 1 && first?.text === '(') return readCondition(first.children ?? [], isNegated);
  for (const [separator, needsAll] of [
    [/^(?:\|\||or)$/, isNegated],
    [/^(?:&&|and)$/, !isNegated],
  ] as const) {
    const parts = splitAt(nodes, separator);
    if (parts.length < 2) continue;
    const all = parts.flatMap((part) => readCondition(part, isNegated));
    if (needsAll) return all;
    const [subject, expected] = [all.flatMap((each) => each.subject), all.flatMap((each) => each.expected)];
    return [demand('either', false, subject, expected, nodes)];
  }
  if (first?.text === '!' || first?.text === 'not')
    return readCondition(nodes.slice(1), !isNegated).map((each) => ({ ...each, nodes }));
  for (const [operator, kind] of OPERATORS) {
    const sides = splitAt(
      nodes.filter(({ text }) => text !== 'not'),
      operator,
    );
    const hasNot = nodes.some(
      ({ text }) => /^(?:not$|!=)/.test(text) || (kind === 'range' && text[0] === '<'),
    );
    if (sides.length > 1) return compare(kind, hasNot !== isNegated, sides, nodes);
  }
  const { kind } = readMatcher(nodes.at(-2)?.text ?? '');
  if (OPERANDS[kind] === 1 && /^\. is\w+$/.test(flatten(nodes.slice(-3)).join(' ')))
    return [demand(kind, isNegated, nodes.slice(0, -3), [], nodes)];
  if (nodes.at(-1)?.text !== '(' || OPERANDS[kind] !== 2)
    return [demand('truth', isNegated, nodes, [], nodes)];
  const operands = splitAt(nodes.at(-1)?.children ?? []);
  const isFunction = operands.length > 1 && !flatten(operands.flat()).every(isLiteral);
  return compare(
    kind,
    isNegated,
    isFunction ? operands : [nodes.slice(0, -3), nodes.at(-1)?.children ?? []],
    nodes,
  );
}

function readCall(name: string, all: readonly Nodes[], nodes: Nodes, isOrdered = false): Demand[] {
  const { kind, isNegated } = readMatcher(name);
  const hasHandle =
    !isOrdered &&
    all.length > 1 &&
    /^\w+ [A-Z]|^\w+$/.test(name) &&
    TEST_WORDS.handle.test(flatten(all[0] ?? []).join());
  const hasMessage =
    TEST_WORDS.takesMessageFirst.test(name) &&
    all.length > (OPERANDS[kind] ?? 0) &&
    all[0]?.[0]?.text.startsWith('"') &&
    !all.at(-1)?.some(({ text }) => /^"|^->$|msg|message/i.test(text));
  const operands = all.slice(hasHandle || hasMessage ? 1 : 0).slice(0, OPERANDS[kind]);
  const [subject = [], expected = [], ...rest] = operands;
  // In `c.Assert(total, qt.Equals, 3)`, the matcher is an argument.
  const matcher =
    /\b(?:Assert|Check)$/.test(name) && /^(?:\w+\.)?([A-Z][a-z]\w+)$/.exec(print(expected))?.[1];
  if (matcher && readMatcher(matcher).kind !== 'helper')
    return readCall(matcher, [subject, ...rest], nodes, true);
  if (kind === 'truth' || kind === 'boolean') {
    const condition = operands.find((each) => each.length > 1 || !each[0]?.text.startsWith('"')) ?? subject;
    return readCondition(condition, isNegated).map((each, _, { length }) => ({
      ...each,
      ...(each.kind === 'truth' && { kind }),
      ...(length === 1 && { nodes }),
    }));
  }
  if (isOrdered && kind !== 'equal')
    return [
      {
        kind,
        isNegated,
        subject,
        expected,
        nodes,
        ...(kind === 'helper' && { kind: 'part', isGuessed: true }),
      },
    ];
  if (kind === 'helper' || (operands.length < 2 && kind !== 'throws'))
    return [demand(kind, isNegated, operands.flat(), [], nodes)];
  if (kind !== 'throws') return compare(kind, isNegated, operands, nodes);
  const isCode = (operand: Nodes) =>
    operand.some(({ text }) => /^(?:[=-]>|\(|lambda)$/.test(text)) && operand[1]?.text !== '=';
  const [code, errors] = [operands.filter(isCode), operands.filter((each) => !isCode(each))];
  return [demand(kind, isNegated, code.flat(), errors.flat(), nodes)];
}

/** Libraries and people disagree about the order of the two sides, so the one that looks more like a value is the expected one. */
function compare(
  kind: MatcherKind,
  isNegated: boolean,
  [one = [], other = []]: readonly Nodes[],
  nodes: Nodes,
): Demand[] {
  const isSwapped = rankAsValue(one) > rankAsValue(other);
  const [subject, expected] = isSwapped ? [other, one] : [one, other];
  const value = flatten(expected).join().toLowerCase();
  if (kind === 'equal' && (value === 'true' || value === 'false')) {
    const inner = readCondition(subject, isNegated !== (value === 'false'));
    if (inner[0]?.kind !== 'truth') return inner.map((each) => ({ ...each, nodes }));
  }
  return [demand(kind, isNegated !== (isSwapped && kind === 'range'), subject, expected, nodes)];
}

function rankAsValue(nodes: Nodes): number {
  const texts = nodes.flatMap(({ text, children }) =>
    text === '(' && nodes.length === 1 && children?.length === 1 ? flatten(children) : text,
  );
  if (texts.every((text) => isLiteral(text) || /^[-+[{fbr]$/.test(text))) return 3;
  if (texts.at(-1) === '{' || texts.some((text) => EXPECTED_NAME.test(text))) return 2;
  return texts.includes('(') || texts.some((text) => /^(?:got|actual|result)/.test(text)) ? 0 : 1;
}

function nameOf(nodes: Nodes): string {
  return nodes.flatMap(({ text }) => (/^[a-z]/i.test(text) ? text : [])).join(' ');
}

function demand(
  kind: Demand['kind'],
  isNegated: boolean,
  subject: Nodes,
  expected: Nodes,
  nodes: Nodes,
): Demand {
  return { kind, isNegated, subject, expected, nodes };
}
