/** An assertion or a case that has left its test can live on: in another test, a larger assertion, a table or a helper. */
import { TEST_WORDS } from '@whoosh/ecosystems/languages';
import { type Change } from '../change/change.ts';
import { gainedIn, subtract } from '../change/changed-file.ts';
import { isNewOrChanged, keptTests, type TestPair } from '../change/match-tests.ts';
import { type Forms, type TestCode } from '../change/test-cases.ts';
import { type Assertion, type Expectation, isErrorCheck, type Item } from '../syntax/expectations.ts';
import { flatten, has, isLiteral, literalsOf, nameOf, type Nodes, withInner } from '../syntax/tree.ts';
import { losesValue } from './changed-values.ts';

const CATCHES = /^(?:catch|except|rescue)$/;
/** Examples: `e`, `error` and `returncode`. */
const ERROR = /^(?:e|exc?|err(?:or)?|is_(?:ok|err)|(?:return|exit)_?code)$/i;
const NO_ERROR = /^(?:0|nil|null|none|undefined)$/i;

export interface Rewrite extends Forms {
  /** The assertions and cases that only the new form has. */
  readonly assertions: readonly Assertion[];
  readonly rows: readonly Expectation[];
}

/** A test with the assertions and cases that only its new form has. */
interface Gain {
  readonly test: TestCode;
  readonly keys: ReadonlySet<string>;
  readonly tokens: ReadonlySet<string>;
  /** Its values, with those of a new loop around it. */
  readonly values: ReadonlySet<string>;
  readonly hasMoreCases: boolean;
  /** Whether it has a new loop whose cases are computed, or stand in another file. */
  readonly hasOpenLoop: boolean;
}

export class KeptExpectations {
  readonly #gains: readonly Gain[];
  readonly #sharedValues: ReadonlySet<string>;
  readonly #sharedWords: ReadonlySet<string>;
  readonly #helpers: ReadonlySet<string>;

  constructor({ pairs, testFiles }: Change) {
    const shared = testFiles.map(({ rest }) => rest);
    this.#gains = [...pairs.filter((pair) => !pair.after?.skips), ...shared].flatMap(({ before, after }) => {
      const keys = new Set(gainedIn({ before, after }, keysOf));
      if (after === undefined || keys.size === 0) return [];
      const around = shared.find((rest) => rest.after.path === after.path);
      // A loop that generates tests has their cases outside of them.
      const isGenerated = around && after.name !== '' && gainsLoop(around);
      const looped = isGenerated ? gainedIn(around, ({ literals }) => flatten(literals)) : [];
      const hasMoreCases = looped.length > 0 || after.rows.length > (before?.rows.length ?? 0);
      return {
        test: after,
        keys,
        tokens: new Set(after.items.flatMap(({ key, nodes }) => (keys.has(key) ? flatten(nodes) : []))),
        values: new Set([...flatten(after.literals), ...looped]),
        hasMoreCases,
        hasOpenLoop: !hasMoreCases && gainsLoop({ before, after }),
      };
    });
    this.#sharedValues = new Set(shared.flatMap(({ after }) => flatten(after.literals)));
    this.#sharedWords = wordsOf([...this.#sharedValues]);
    this.#helpers = new Set(shared.flatMap(({ after }) => [...after.helpers]));
  }

  /** Whether another test, or another form in the same one, has this assertion or case. */
  has(item: Item, rewrite: Rewrite): boolean {
    // Many tests have the same assertion, so the other test also needs what has led to it.
    const hasMoved = this.#gains.some(
      ({ test, keys }) =>
        test !== rewrite.after && keys.has(item.key) && hasValues([test], inputsOf(item, rewrite)),
    );
    if (hasMoved) return true;
    if ('kind' in item) return this.#hasAssertion(item, rewrite);
    const gained = rewrite.assertions.flatMap(({ nodes }) => nodes);
    // The only case of a table can take the place of its parameter.
    const { before, after } = rewrite;
    const gone = subtract(before.tokens, after.tokens);
    const losesLoop = before.rows.length === 1 && gone.some((token) => TEST_WORDS.repeats.test(token));
    const words = wordsOf(flatten(item.nodes));
    if (losesLoop && words.size > 0 && words.isDisjointFrom(wordsOf(gone))) return true;
    return literalsOf(item.nodes).length > 0 && !losesValue(item.nodes, gained);
  }

  /** The values that a test no longer has, and that have not become constants of the shared code. */
  lostValues({ before, after }: Forms): string[] {
    const isShared = (value: string) => {
      const words = value.startsWith('"') && after.name !== '' ? wordsOf([value]) : new Set<string>();
      const own = words.difference(this.#sharedWords);
      return own.size < words.size && own.isSubsetOf(wordsOf(flatten(after.literals)));
    };
    return subtract(flatten(before.literals), flatten(after.literals)).filter((value) => !isShared(value));
  }

  /**
   * Finds a test that may demand the same in another form, which only a reader can tell. Its new assertions and cases have all values of the lost
   * ones and name what these examine, and it has their inputs. Or it calls the same function in a new loop.
   */
  findSuccessor(path: string, lost: readonly Item[], inputs: readonly string[]): TestCode | undefined {
    const needed = new Set(
      lost.flatMap((item) =>
        'subject' in item
          ? [...flatten(item.subject).filter((token) => /\w/.test(token)), ...literalsOf(item.expected)]
          : literalsOf(item.nodes),
      ),
    );
    const hasValue = needed.values().some(isLiteral);
    const own = new Set(inputs).difference(this.#sharedValues);
    const calls = lost.map((item) => ('subject' in item ? callOf(item) : ''));
    const given = new Set(lost.flatMap((item) => ('subject' in item ? literalsOf(item.subject) : []))).union(
      own,
    );
    // A loop can compute the expected values. Where its cases are written out, they need the old inputs.
    const generalises = ({ test, values, hasMoreCases, hasOpenLoop }: Gain) =>
      (hasOpenLoop || (hasMoreCases && given.size > 0 && given.isSubsetOf(values))) &&
      calls.length > 0 &&
      calls.every((call) => call !== '' && test.tokens.includes(call));
    const repeats = ({ test, tokens, values }: Gain) =>
      (hasValue || (needed.size > 0 && test.path === path)) &&
      needed.isSubsetOf(tokens) &&
      own.isSubsetOf(values);
    return (this.#gains.find(repeats) ?? this.#gains.find(generalises))?.test;
  }

  findSuccessorOf(test: TestCode): TestCode | undefined {
    const items = test.items.filter((item) => !('kind' in item && isErrorCheck(item)));
    return this.findSuccessor(test.path, items, flatten(test.literals));
  }

  /** Whether a table has gained the values of a removed test, or other tests have gained its assertions with these values. */
  hasTest(test: TestCode): boolean {
    const partsOf = (item: Item) =>
      'kind' in item ? [item.subject, item.expected, item.context] : [item.nodes];
    const values = new Set(test.items.flatMap(partsOf).flatMap(literalsOf));
    const gainers = keysOf(test).map((key) =>
      this.#gains.flatMap((gain) => (gain.keys.has(key) ? gain.test : [])),
    );
    if (values.size < 2) return false;
    return (
      (gainers.every(({ length }) => length > 0) && hasValues(gainers.flat(), flatten(test.literals))) ||
      this.#gains.some((gain) => gain.hasMoreCases && values.isSubsetOf(gain.values))
    );
  }

  #hasAssertion(lost: Assertion, rewrite: Rewrite): boolean {
    const { before, after, assertions, rows } = rewrite;
    const gained = new Set(after.tokens).difference(new Set(before.tokens));
    const wanted = literalsOf(lost.kind === 'helper' ? lost.subject : lost.expected);
    const hasNewHelper =
      !gained.isDisjointFrom(this.#helpers) ||
      (lost.kind !== 'helper' &&
        assertions.some(
          ({ kind, nodes }) => kind === 'helper' && nodes.some(({ text }) => gained.has(text)),
        ));
    if (hasNewHelper) return hasValues([after], new Set(wanted).difference(this.#sharedValues));
    if (isErrorCheck(lost)) {
      // A call that returns no error any more, or that another one replaces, needs no check of it. A callback still gets its error.
      const call = spaced(lost.context).includes(spaced(lost.nodes)) ? '' : callOf(lost);
      const isDropped = gained.size === 0 && ['', ...subtract(before.tokens, after.tokens)].includes(call);
      return !isDropped && !isUnchecked(lost, rewrite);
    }
    // The whole of a value includes its size and its parts.
    const isIncluded = assertions.some(
      ({ kind, isNegated, subject, context }) =>
        (kind === 'equal' || kind === 'snapshot') &&
        !isNegated &&
        lost.kind !== 'throws' &&
        (spaced(lost.subject) !== spaced(subject) ||
          (lost.kind === 'part' && spaced(lost.context) === spaced(context))) &&
        spaced(lost.subject).includes(spaced(subject)),
    );
    const values = [
      ...wanted,
      ...literalsOf(lost.subject.filter(({ text }) => text === '(' && lost.kind !== 'helper')),
    ];
    const lists = [
      ...rows.map(({ nodes }) => nodes),
      ...assertions.flatMap(({ kind, expected, nodes }) =>
        kind !== lost.kind && literalsOf(expected).length > 1 ? [nodes] : [],
      ),
    ];
    return (
      isIncluded ||
      (values.length > 0 && lists.some((nodes) => subtract(values, literalsOf(nodes)).length === 0))
    );
  }
}

/** Whether a removed test has a copy that stays. In another suite or loop, the same body can test something else. */
export function hasCopy(test: TestCode, { pairs, testFiles }: Change): boolean {
  const around = testFiles.flatMap(({ rest }) =>
    rest.before.path === test.path ? withInner(rest.before.code) : [],
  );
  const parentOf = ({ code }: TestCode) =>
    around.find(({ body }) => body.some(({ start, end }) => start === code.start && end === code.end));
  return keptTests(pairs)
    .filter(({ before }) => before.path === test.path && before.tokens.length === test.tokens.length)
    .filter(({ after }) => !after.isShadowed && !isNewOrChanged({ before: test, after }))
    .some(({ before }) => parentOf(before) === parentOf(test));
}

function gainsLoop(pair: TestPair): boolean {
  return gainedIn(pair, (test) => test?.tokens ?? []).some((token) => TEST_WORDS.repeats.test(token));
}

/**
 * A helper's own error handling comes and goes with its calls. Another assertion without an expected value, such as that a folder exists, often
 * only guards the work of the helper too. The cases of a fixture can go with it.
 */
export function judgeHelperLoss(lost: Item, forms: Forms): 'handled' | 'doubtful' | 'lost' {
  const { before, after } = forms;
  if (!('kind' in lost)) {
    const owner = withInner(before.code).findLast(
      (each) => has(each, 'function') && each.tokens.some(({ line }) => line === lost.nodes[0]?.line),
    );
    return owner && !after.tokens.includes(nameOf(owner) ?? '') ? 'doubtful' : 'lost';
  }
  const isRewritten =
    subtract(after.tokens, before.tokens).length > 0 ||
    itemsOnlyIn(before, after).some(
      (each) => 'kind' in each && isErrorCheck(each) && after.tokens.includes(callOf(each)),
    );
  // Without its handler, an exception fails the test by itself.
  const isUncaught =
    lost.kind === 'helper' && subtract(before.tokens, after.tokens).some((token) => CATCHES.test(token));
  const isReplaced = isUncaught || (isRewritten && !isUnchecked(lost, forms));
  const hasValue = literalsOf(lost.expected).some((value) => !NO_ERROR.test(value)) || lost.kind === 'throws';
  if (isErrorCheck(lost) || (!hasValue && flatten(lost.nodes).some((token) => ERROR.test(token))))
    return isReplaced ? 'handled' : isErrorCheck(lost) ? 'doubtful' : 'lost';
  return !hasValue && lost.kind !== 'equal' && (isReplaced || !contains(after, lost.context))
    ? 'doubtful'
    : 'lost';
}

/** The name of the function whose error an assertion checks. */
function callOf({ subject, context }: Assertion): string {
  return [...subject, ...context].find((_, at, all) => all[at + 1]?.text === '(')?.text ?? '';
}

/** Whether the call whose error was checked is still made. */
function isUnchecked({ context }: Assertion, { before, after }: Forms): boolean {
  const isIgnored = subtract(after.tokens, before.tokens).includes('_');
  return isIgnored || (context.length > 0 && contains(after, context));
}

/** The values that have led to an assertion or a case. */
export function inputsOf(item: Item, { before, after }: Forms): string[] {
  const context = 'context' in item ? item.context : [];
  if (context.length === 0 || !contains(after, context)) return literalsOf(context);
  const setup = before.literals.filter(({ line }) => line < (item.nodes[0]?.line ?? 0));
  return subtract(flatten(setup), literalsOf(before.assertions.flatMap(({ nodes }) => nodes)));
}

export function itemsOnlyIn(test: TestCode, other: TestCode): Item[] {
  const keys = new Set(keysOf(other));
  return test.items.filter(({ key }) => !keys.has(key));
}

function wordsOf(values: readonly string[]): Set<string> {
  return new Set(values.join(' ').match(/\w+/g));
}

function keysOf(code: TestCode | undefined): string[] {
  return code?.items.map(({ key }) => key) ?? [];
}

function hasValues(tests: readonly TestCode[], values: Iterable<string>): boolean {
  return new Set(values).isSubsetOf(new Set(tests.flatMap(({ literals }) => flatten(literals))));
}

function contains({ tokens }: TestCode, statement: Nodes): boolean {
  const words = (all: readonly string[]) => all.join('').replaceAll(/\W/g, '');
  return words(tokens).includes(words(flatten(statement)));
}

function spaced(nodes: Nodes): string {
  return ` ${flatten(nodes).join(' ')} `;
}
