/** Compares the old and the new form of one test. */
import { findDifferences, findPartners, similarity } from '../change/align.ts';
import { type Change } from '../change/change.ts';
import { subtract } from '../change/changed-file.ts';
import { type TestCode } from '../change/test-cases.ts';
import { type Assertion, type Expectation, isErrorCheck } from '../syntax/expectations.ts';
import { examinesNothing, isLooser, isNarrower } from '../syntax/strictness.ts';
import { flatten, literalsOf, type Nodes, print } from '../syntax/tree.ts';
import { type ChangedValues, findChangedValues, findRenamed, losesValue } from './changed-values.ts';

/** In another place of the test, an assertion or a case must be so similar to be the same one. */
const MOVED_SHARE_MIN = 0.9;

export interface CodeDifference extends ChangedValues {
  readonly lostAssertions: readonly Assertion[];
  readonly lostRows: readonly Expectation[];
  /** The cases in whose place quite another one stands. */
  readonly replacedRows: readonly Expectation[];
  readonly loosened: readonly [Assertion, Assertion] | undefined;
  readonly narrowed: readonly [Assertion, Assertion] | undefined;
  readonly guarded: Assertion | undefined;
}

export function codeComparer(change: Change): (before: TestCode, after: TestCode) => CodeDifference {
  const [hasMoved, renamed] = [findMoved(change), findRenamed(change)];
  return (before, after) => {
    const real = ({ assertions }: TestCode) => assertions.filter((each) => !examinesNothing(each));
    const assertions = align(real(before), real(after), hasMoved, scoreAssertions);
    const [rows, values] = [
      align(before.rows, after.rows, hasMoved),
      align(before.values, after.values, () => false),
    ];
    const isKept = findKept(change, after, assertions.added, rows.added);
    const changed = assertions.pairs.filter(
      ([was, is]) =>
        !isKept(was) ||
        literalsOf(is.expected).length === literalsOf(was.expected).length ||
        isLooser(was, is) ||
        assertions.lost.length === 0,
    );
    const hasMoreRows = after.rows.length > before.rows.length;
    const hasMore = hasMoreRows || after.assertions.length > before.assertions.length;
    return {
      lostAssertions: assertions.lost.filter(
        (each) => !isKept(each) && !wentWithItsCall(each, before, after),
      ),
      lostRows: rows.lost.filter(
        ({ nodes }) =>
          literalsOf(nodes).length === 0 ||
          subtract(
            literalsOf(nodes),
            assertions.added.flatMap((each) => literalsOf(each.nodes)),
          ).length > 0,
      ),
      replacedRows: rows.pairs.flatMap(([was, is]) => (isOtherCase(was, is) ? was : [])),
      loosened: changed.find(([was, is]) => isLooser(was, is) && !(hasMoreRows && is.kind === 'either')),
      narrowed: hasMore ? undefined : changed.find(([was, is]) => isNarrower(was, is)),
      guarded: hasMore
        ? undefined
        : after.assertions.find(
            (is, index) =>
              is.key === before.assertions[index]?.key && is.guards > before.assertions[index].guards,
          ),
      ...findChangedValues(
        before,
        after,
        { assertions: changed, rows: rows.pairs, values: values.pairs },
        renamed,
      ),
    };
  };
}

/** Returns the edited items with their new forms, the lost ones, and all that the old list lacks. */
function align<Item extends Expectation>(
  before: readonly Item[],
  after: readonly Item[],
  hasMoved: (item: Item) => boolean,
  score: (old: Item, now: Item) => number = () => 0,
): { pairs: (readonly [Item, Item])[]; lost: Item[]; added: Item[] } {
  const differences = findDifferences(before, after, ({ key }) => key);
  const partners = findPartners(differences, (old, now, isInPlace) => {
    if (old.key === now.key) return Number.MAX_SAFE_INTEGER;
    const share = similarity(old.key.split('\0'), now.key.split('\0'));
    const keepsValues = !losesValue(old.nodes, now.nodes);
    const isSame =
      isInPlace ||
      score(old, now) >= 2 ||
      (keepsValues && (share >= MOVED_SHARE_MIN || literalsOf(old.nodes).length > 1));
    return isSame ? 1 + share + score(old, now) + Number(isInPlace) : 0;
  });
  const removed = differences.flatMap((each) => each.removed).filter((item) => !hasMoved(item));
  return {
    pairs: removed.flatMap((old) => {
      const now = partners.get(old);
      return now && now.key !== old.key ? [[old, now] as const] : [];
    }),
    lost: removed.filter((old) => !partners.has(old)),
    added: differences.flatMap((each) => each.added),
  };
}

/** From 2 on, they are one assertion wherever they stand: a subject has only one exact value. */
function scoreAssertions(old: Assertion, now: Assertion): number {
  const share = similarity(flatten(old.subject), flatten(now.subject));
  const isSame = share === 1 && now.kind === 'equal' && print(old.context) === print(now.context);
  return (isSame ? 2 : 1.4 * share) + (isLooser(old, now) ? 0 : 0.5);
}

function isOtherCase(was: Expectation, is: Expectation): boolean {
  const [old = [], now = []] = [was, is].map(({ nodes }) =>
    literalsOf(nodes).filter((token) => /^\W|\d/.test(token)),
  );
  return subtract(now, old).length > 0 && 2 * subtract(old, now).length > old.length;
}

/** An expectation has moved when another test gains it, with the values of the statement before it. Many tests have the same assertion. */
function findMoved({ pairs, testFiles }: Change): (item: Expectation | Assertion) => boolean {
  const keyOf = (item: Expectation | Assertion) =>
    [item.key, ...('context' in item ? literalsOf(item.context) : [])].join();
  const keys = (code: TestCode | undefined) =>
    [...(code?.assertions ?? []), ...(code?.rows ?? [])].map(keyOf);
  const all = [...pairs, ...testFiles.map(({ rest }) => rest)].filter(
    ({ after }) => after?.name === '' || !after?.skips,
  );
  const gained = new Set(all.flatMap(({ before, after }) => subtract(keys(after), keys(before))));
  return (item) => gained.has(keyOf(item));
}

/** Several assertions can become one, a table, or a helper. Their expected values are then still there. Each value counts once. */
function findKept(
  { testFiles }: Change,
  test: TestCode,
  added: readonly Assertion[],
  rows: readonly Expectation[],
): (lost: Assertion) => boolean {
  const shared = testFiles.map(({ rest }) => rest).filter(({ after }) => after !== test);
  const usesNewCode = shared.some(
    ({ before, after }) =>
      after.assertions.length > before.assertions.length &&
      !new Set(after.tokens)
        .difference(new Set(before.tokens))
        .isDisjointFrom(new Set(test.tokens.filter((token) => after.helpers.has(token)))),
  );
  const hasHelper = usesNewCode || added.some(({ kind }) => kind === 'helper');
  const anywhere = new Set(
    [test, ...shared.map(({ after }) => after)].flatMap(({ literals }) => flatten(literals)),
  );
  let pool = [
    ...added.filter(({ expected }) => literalsOf(expected).length > 1).map(({ expected }) => expected),
    ...rows.map(({ nodes }) => nodes),
  ].flatMap(literalsOf);
  return (lost) => {
    const wanted = literalsOf(lost.kind === 'helper' ? lost.subject : lost.expected);
    if (hasHelper && lost.kind !== 'helper') return wanted.every((value) => anywhere.has(value));
    // The whole of a value includes its size and its parts.
    const subject = ` ${flatten(lost.subject).join(' ')} `;
    const isIncluded = added.some(
      (each) =>
        each.kind === 'equal' &&
        !each.isNegated &&
        each.expected.some(({ children }) => children) &&
        subject.includes(` ${flatten(each.subject).join(' ')} `),
    );
    const values = wanted.length > 0 ? wanted : literalsOf(lost.subject);
    const isKept =
      values.length > 0 &&
      subtract(values, pool).length === 0 &&
      inputsOf(lost.subject).every((value) => anywhere.has(value));
    if (isKept) pool = subtract(pool, values);
    return isKept || isIncluded;
  };
}

/** A call that returns no error any more, or that is gone, needs no check of it. */
function wentWithItsCall(lost: Assertion, before: TestCode, after: TestCode): boolean {
  const ignoresMore = subtract(after.tokens, before.tokens).includes('_');
  const hasCall = after.tokens.join('').includes(print(lost.context).replaceAll(/[\s,;()]/g, ''));
  return isErrorCheck(lost) && !ignoresMore && !hasCall;
}

/** The arguments of calls, without indexes and keys. */
function inputsOf(subject: Nodes): string[] {
  return literalsOf(subject.filter(({ text }) => text === '('));
}
