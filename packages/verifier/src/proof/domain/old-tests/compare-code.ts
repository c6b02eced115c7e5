/** Compares the old and the new form of one test. */
import { findDifferences, findPartners, similarity } from '../change/align.ts';
import { bothSides, mentions, subtract } from '../change/changed-file.ts';
import { type Forms, type TestCode } from '../change/test-cases.ts';
import { type Assertion, type Expectation, type Item } from '../syntax/expectations.ts';
import { comparesItself, examinesNothing, isLooser, isNarrower } from '../syntax/strictness.ts';
import { flatten, isLiteral, literalsOf, print } from '../syntax/tree.ts';
import { type Edited, losesValue, type Pairs } from './changed-values.ts';
import { type KeptExpectations } from './kept-expectations.ts';

/** In another place of the test, an assertion or a case must be so similar to be the same one. */
const MOVED_SHARE_MIN = 0.9;
/** Matches `message` and `NO_RATE`, but no class. */
const VARIABLE = /^[a-z_]|^[A-Z_\d]+$/;

export interface CodeDifference {
  readonly edited: Edited;
  readonly lostAssertions: readonly Assertion[];
  readonly lostRows: readonly Expectation[];
  /** An assertion or a case in whose place quite another one stands. */
  readonly replaced: Expectation | undefined;
  readonly loosened: Pairs<Assertion>[number] | undefined;
  readonly narrowed: Pairs<Assertion>[number] | undefined;
  /** An assertion that a new condition or `try` can keep from failing. */
  readonly guarded: Assertion | undefined;
}

export function compareCode(forms: Forms, kept: KeptExpectations): CodeDifference {
  const { before, after } = forms;
  const assertions = align(realAssertions(before, before), realAssertions(after, before), scoreAssertions);
  const rows = align(before.rows, after.rows);
  const newRows = rows.added.filter((row) => !rows.pairs.some(([, is]) => is === row));
  const isLost = (old: Item) => !kept.has(old, { ...forms, assertions: assertions.added, rows: newRows });
  const pairs = assertions.pairs
    .filter(([was, is]) => print(was.subject) === print(is.subject) || isLost(was))
    .map(([was, is]) => [withSubjectOf(is, was), is] as const);
  const rowPairs = rows.pairs.filter(([was]) => isLost(was));
  // New cases often bring a condition, such as one for those that expect an error.
  const hasMoreRows = after.rows.length > before.rows.length;
  const lostValues = kept.lostValues(forms);
  const comparable = pairs.filter((pair) => !isOtherSize(...pair) && !namesMessage(...pair, lostValues));
  const guardsOf = (test: TestCode, key: string) =>
    test.assertions.reduce((sum, each) => sum + (each.key === key ? each.guards : 0), 0);
  return {
    edited: { assertions: pairs, rows: rowPairs, values: align(before.values, after.values).pairs },
    lostAssertions: assertions.lost.map((old) => withOwnContext(old, forms)).filter(isLost),
    lostRows: rows.lost.filter(isLost),
    replaced:
      lostValues.length > 0 ? (rowPairs.find(hasOtherValues) ?? pairs.find(isAboutOther))?.[0] : undefined,
    loosened: comparable.find(([was, is]) => isLooser(was, is) && !(hasMoreRows && is.kind === 'either')),
    narrowed: comparable.find(([was, is]) => isNarrower(was, is) && !isSpread(was, assertions.added)),
    guarded:
      hasMoreRows || assertions.added.some(({ guards }) => guards > 0)
        ? undefined
        : after.assertions.find(
            ({ key, guards }) => guards > 0 && guardsOf(after, key) > guardsOf(before, key),
          ),
  };
}

/** `user == User(1, 2)` does not tell which side is examined, but its successor `user.id == 1` does. */
function withSubjectOf(now: Assertion, old: Assertion): Assertion {
  const { kind, subject, expected } = old;
  const examines = (each: Assertion) => flatten(each.subject).includes(print(expected));
  const isSwapped = kind === 'equal' && !isLiteral(print(expected)) && examines(now) && !examines(old);
  return isSwapped ? { ...old, subject: expected, expected: subject } : old;
}

/** Of several equal assertions, the lost one is that whose preceding statement no longer has one. */
function withOwnContext(lost: Assertion, forms: Forms): Assertion {
  const contexts = ({ assertions }: TestCode) =>
    assertions.flatMap(({ key, context }) => (key === lost.key ? print(context) : []));
  const gone = subtract(...bothSides(forms, contexts));
  const isGone = ({ key, context }: Assertion) => key === lost.key && gone.includes(print(context));
  return [lost, ...forms.before.assertions].find(isGone) ?? lost;
}

/** Whether several new assertions examine its subject, and those that demand no less have all its values, or others. */
export function isSpread(was: Assertion, gained: readonly Item[]): boolean {
  const parts = gained
    .filter((item) => 'kind' in item)
    .filter(({ subject }) => mentions(print(subject), print(was.subject)));
  const values = parts.flatMap((each) => (isLooser(was, each) ? [] : each.expected));
  const isKept = !losesValue(was.expected, values) || losesValue(values, was.nodes);
  return parts.length > 1 && literalsOf(values).length > 0 && isKept;
}

/** A part of a built value can tell all of it in another unit: `d == minutes(120)` becomes `d.hours == 2`. */
export function isConverted(was: Assertion, is: Assertion): boolean {
  const isBuilt = was.expected.some(({ text }) => text === '(');
  return isBuilt && is.kind === 'equal' && losesValue(is.expected, was.nodes);
}

/** The size 0 tells the whole value, but another size in its place is a changed expectation. And `lock_count` is a size, as `lock.count` is. */
function isOtherSize(was: Assertion, is: Assertion): boolean {
  const [old, now] = [was, is].map(({ subject }) => print(subject).replaceAll(/[._]/g, '').toLowerCase());
  const isZero = print(was.expected) === '0' && /^\d+$/.test(print(is.expected));
  const isRespelled = print(was.subject) !== print(is.subject) && print(was.expected) === print(is.expected);
  return (isZero || isRespelled) && was.kind === is.kind && was.isNegated === is.isNegated && old === now;
}

/** Whether a variable or a constant now has the message of an expected error. */
function namesMessage(was: Assertion, is: Assertion, lostValues: readonly string[]): boolean {
  const [old = [], now = []] = [was, is].map((each) =>
    each.kind === 'throws' ? flatten(each.expected) : [],
  );
  const isKept = subtract(old, now).every((token) => isLiteral(token) && !lostValues.includes(token));
  return isKept && old.length === now.length && subtract(now, old).some((token) => VARIABLE.test(token));
}

/** With `want := got`, an assertion compares its subject with itself. So does a test of equality, whose old form then has as many. */
export function realAssertions({ assertions, values }: TestCode, old: TestCode): Assertion[] {
  const isCopied = ({ subject, expected }: Assertion) =>
    values.some(({ name, nodes }) => name === print(expected) && print(nodes) === print(subject));
  const isAboutEquality =
    assertions.filter(comparesItself).length <= old.assertions.filter(comparesItself).length;
  return assertions.filter(
    (each) => !examinesNothing(each) && !isCopied(each) && (isAboutEquality || !comparesItself(each)),
  );
}

/**
 * Returns the edited items with their new forms, the lost ones, and all that the old list lacks.
 *
 * @param score from 2 on, two items are a pair wherever they stand
 */
function align<Each extends Expectation>(
  before: readonly Each[],
  after: readonly Each[],
  score: (old: Each, now: Each) => number = () => 0,
): { pairs: Pairs<Each>; lost: Each[]; added: Each[] } {
  const differences = findDifferences(before, after, ({ key }) => key);
  const partners = findPartners(differences, (old, now, isInPlace) => {
    if (old.key === now.key) return Number.MAX_SAFE_INTEGER;
    const share = similarity(old.key.split('\0'), now.key.split('\0'));
    const isRewritten =
      !losesValue(old.nodes, now.nodes) && (share >= MOVED_SHARE_MIN || literalsOf(old.nodes).length > 1);
    return isInPlace || isRewritten || score(old, now) >= 2
      ? 1 + share + score(old, now) + Number(isInPlace)
      : 0;
  });
  const removed = differences.flatMap((each) => each.removed);
  return {
    pairs: removed.flatMap((old) => {
      const now = partners.get(old);
      return now && now.key !== old.key ? [[old, now] as const] : [];
    }),
    lost: removed.filter((old) => !partners.has(old)),
    added: differences.flatMap((each) => each.added),
  };
}

/** After the same statement, a subject has only one exact value. */
function scoreAssertions(old: Assertion, now: Assertion): number {
  const share = similarity(flatten(old.subject), flatten(now.subject));
  const isSame = share === 1 && now.kind === 'equal' && print(old.context) === print(now.context);
  return (isSame ? 2 : share) + (isLooser(old, now) ? 0 : 0.3);
}

/** Whether most strings and numbers are replaced. */
function hasOtherValues(pair: Pairs<Expectation>[number]): boolean {
  const [old = [], now = []] = pair.map(({ nodes }) =>
    literalsOf(nodes).filter((token) => /^\W|\d/.test(token)),
  );
  return subtract(now, old).length > 0 && 2 * subtract(old, now).length > old.length;
}

function isAboutOther([was, is]: Pairs<Assertion>[number]): boolean {
  if ((was.kind === 'helper') !== (is.kind === 'helper'))
    return losesValue(was.kind === 'helper' ? was.subject : was.expected, is.nodes);
  return (
    hasOtherValues([was, is]) &&
    subtract(flatten(was.subject), flatten(is.subject)).some((token) => !isLiteral(token))
  );
}
