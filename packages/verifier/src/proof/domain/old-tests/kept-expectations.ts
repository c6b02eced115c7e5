/** An assertion or a case that has left its test can live on: in another test, a larger assertion, a table or a helper. */
import { TEST_WORDS } from '@whoosh/ecosystems/languages';
import { type Change } from '../change/change.ts';
import { subtract } from '../change/changed-file.ts';
import { type TestCode } from '../change/test-cases.ts';
import { type Assertion, type Expectation, isErrorCheck } from '../syntax/expectations.ts';
import { flatten, literalsOf, type Nodes } from '../syntax/tree.ts';

export interface Rewrite {
  readonly before: TestCode;
  readonly after: TestCode;
  /** The assertions and cases that only the new form has. */
  readonly assertions: readonly Assertion[];
  readonly rows: readonly Expectation[];
}

export class KeptExpectations {
  /** The tests that have gained an assertion or a case, by its key. */
  readonly #gainers = new Map<string, TestCode[]>();
  /** The values of each test that has gained cases. */
  readonly #grown: Set<string>[] = [];
  readonly #sharedValues: ReadonlySet<string>;
  readonly #helpers: ReadonlySet<string>;

  constructor({ pairs, testFiles }: Change) {
    const shared = testFiles.map(({ rest }) => rest);
    for (const { before, after } of [...pairs.filter((pair) => !pair.after?.skips), ...shared]) {
      const gained = subtract(keysOf(after), keysOf(before));
      if (after === undefined || gained.length === 0) continue;
      for (const key of gained) this.#gainers.getOrInsert(key, []).push(after);
      const around = shared.find((rest) => rest.after.path === after.path);
      const looped = around && after.name !== '' ? valuesOfNewLoop(around) : [];
      if (looped.length > 0 || after.rows.length > (before?.rows.length ?? 0))
        this.#grown.push(new Set([...flatten(after.literals), ...looped]));
    }
    this.#sharedValues = new Set(shared.flatMap(({ after }) => flatten(after.literals)));
    this.#helpers = new Set(shared.flatMap(({ after }) => [...after.helpers]));
  }

  /** Many tests have the same assertion, so the other test also needs what has led to it. */
  hasMoved(item: Expectation | Assertion, { before, after }: Rewrite): boolean {
    const context = 'context' in item ? item.context : [];
    const inAssertions = before.assertions.flatMap(({ nodes }) => literalsOf(nodes));
    const setup = before.literals.filter(({ line }) => line < (item.nodes[0]?.line ?? 0));
    const needed =
      context.length > 0 && contains(after, context)
        ? subtract(flatten(setup), inAssertions)
        : literalsOf(context);
    return (this.#gainers.get(item.key) ?? []).some((test) => test !== after && hasValues([test], needed));
  }

  /** Whether a table has gained the values of a removed test, or other tests have gained its assertions with these values. */
  hasTest(test: TestCode): boolean {
    const values = [
      ...test.rows.map(({ nodes }) => nodes),
      ...test.assertions.flatMap((each) => [each.subject, each.expected, each.context]),
    ].flatMap(literalsOf);
    const gainers = keysOf(test).map((key) => this.#gainers.get(key) ?? []);
    if (new Set(values).size < 2) return false;
    return (
      (gainers.every(({ length }) => length > 0) && hasValues(gainers.flat(), flatten(test.literals))) ||
      this.#grown.some((each) => each.isSupersetOf(new Set(values)))
    );
  }

  hasRow({ nodes }: Expectation, { assertions }: Rewrite): boolean {
    return (
      literalsOf(nodes).length > 0 &&
      subtract(
        literalsOf(nodes),
        assertions.flatMap((each) => literalsOf(each.nodes)),
      ).length === 0
    );
  }

  hasAssertion(lost: Assertion, { before, after, assertions, rows }: Rewrite): boolean {
    const gained = new Set(after.tokens).difference(new Set(before.tokens));
    const wanted = literalsOf(lost.kind === 'helper' ? lost.subject : lost.expected);
    const hasNewHelper =
      !gained.isDisjointFrom(this.#helpers) ||
      (lost.kind !== 'helper' &&
        assertions.some(
          ({ kind, nodes }) => kind === 'helper' && nodes.some(({ text }) => gained.has(text)),
        ));
    if (hasNewHelper)
      return hasValues(
        [after],
        wanted.filter((value) => !this.#sharedValues.has(value)),
      );
    if (isErrorCheck(lost)) {
      // A call that returns no error any more, or that another one replaces, needs no check of it.
      const call =
        [...lost.subject, ...lost.context].find((_, at, all) => all[at + 1]?.text === '(')?.text ?? '';
      const isDropped = gained.size === 0 && subtract(before.tokens, after.tokens).includes(call);
      return (
        !isDropped && !subtract(after.tokens, before.tokens).includes('_') && !contains(after, lost.context)
      );
    }
    // The whole of a value includes its size and its parts.
    const isIncluded = assertions.some(
      ({ kind, isNegated, subject }) =>
        (kind === 'equal' || kind === 'snapshot') &&
        !isNegated &&
        lost.kind !== 'throws' &&
        spaced(lost.subject) !== spaced(subject) &&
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

/** A loop that generates tests has their cases outside of them. */
function valuesOfNewLoop({ before, after }: Pick<Rewrite, 'before' | 'after'>): string[] {
  return subtract(after.tokens, before.tokens).some((token) => TEST_WORDS.repeats.test(token))
    ? subtract(flatten(after.literals), flatten(before.literals))
    : [];
}

function keysOf(code: TestCode | undefined): string[] {
  return [...(code?.assertions ?? []), ...(code?.rows ?? [])].map(({ key }) => key);
}

function hasValues(tests: readonly TestCode[], values: readonly string[]): boolean {
  return new Set(values).isSubsetOf(new Set(tests.flatMap(({ literals }) => flatten(literals))));
}

function contains({ tokens }: TestCode, statement: Nodes): boolean {
  const words = (all: readonly string[]) => all.join('').replaceAll(/\W/g, '');
  return words(tokens).includes(words(flatten(statement)));
}

function spaced(nodes: Nodes): string {
  return ` ${flatten(nodes).join(' ')} `;
}
