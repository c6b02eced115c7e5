/** Decides from the files and the runs which old tests are weakened, which expect other behaviour, and which went with their code. */
import { failedTests, passedTests } from '../../../checks/domain/report-queries.ts';
import { type Change } from '../change/change.ts';
import { type TestCode } from '../change/test-cases.ts';
import { findDeletedCode } from '../old-tests/deleted-code.ts';
import { type Edit, keyOfEdit } from '../old-tests/quote-edits.ts';
import { type Finding } from '../old-tests/weakened.ts';
import { type Compared, findMissing, hasNames } from './compare-reports.ts';
import { isAmong } from './reported-tests.ts';

/** What a change may do to an old test, unless a rule asks for consent. */
export interface Alteration {
  /** With `setup`, the old form fails, but the new one has all its values. */
  readonly is: 'expectation' | 'setup' | 'removal';
  readonly name: string;
  readonly path: string;
  /** Its line among the weakened tests, if it needs consent. */
  readonly text: string;
  readonly edits?: readonly Edit[];
}

export interface OldTestsVerdict {
  readonly weakened: readonly string[];
  readonly altered: readonly Alteration[];
}

/** What the new form of an old test does on the base. The test is given by its old code, or by its name in a report. */
export type OnBase = (test: TestCode | string) => 'passes' | 'fails' | 'unknown';

/** Without `checks`, it says what the files alone show. */
export function judgeOldTests(
  found: readonly Finding[],
  change: Change,
  checks: readonly Compared[] = [],
  onBase: OnBase = () => 'unknown',
): OldTestsVerdict {
  const forms = new OldForms(checks);
  const { weakened, removed } = judgeLosses(found, change, forms);
  const altered = removed.map(({ loss, path, text }): Alteration => ({
    is: 'removal',
    name: loss?.name ?? path,
    path,
    text,
  }));
  const lines = weakened.map((each) => forms.explain(each));
  const edited = found.filter(
    ({ edits, tests }) => edits && !weakened.some((each) => each.tests[0] && each.tests[0] === tests[0]),
  );
  const shared = edited.filter(
    ({ tests, path }) =>
      tests.length === 0 &&
      ![...weakened, ...removed].some((each) => each.loss?.isData && each.path === path),
  );

  // The old form of these tests fails. That is other behaviour if the new form fails on the base.
  for (const name of forms.broken) {
    const isOwn = ({ tests }: Finding) => isAmong(tests)(name);
    const own = edited.filter((each) => isOwn(each) || forms.isCheck(name));
    const isRemoval = removed.some((each) => isOwn(each) || each.tests.length === 0 || forms.isCheck(name));
    if (
      weakened.some(isOwn) ||
      (isRemoval &&
        !own.some(({ is }) => is === 'expectation') &&
        (removed.some(isOwn) || shared.length === 0))
    )
      continue;
    const old = change.pairs.find(({ before }) => before && isAmong([before])(name))?.before;
    const sure = shared.filter(({ is }) => is === 'expectation');
    const causes = [own, sure, shared].find(({ length }) => length > 0) ?? [];
    const result = onBase(old ?? name);
    const edits = causes.flatMap((each) => each.edits ?? []);
    const text = forms.describeBroken(name);
    const path = causes[0]?.path ?? old?.path ?? change.testFiles[0]?.path ?? '';
    const losesValue =
      causes.some(({ is }) => is === 'expectation') || edits.some(({ was, now }) => was ?? !now);
    if (result === 'fails' && edits.length > 0) altered.push({ is: 'expectation', name, path, text, edits });
    else if (result === 'unknown' || losesValue || weakened.some(({ tests }) => tests.length === 0))
      lines.unshift(text);
    else altered.push({ is: 'setup', name, path, text });
  }

  // The old form of these tests does not load, or no check runs it.
  const confirmed = new Set(altered.flatMap(({ edits = [] }) => edits.map(keyOfEdit)));
  for (const each of edited) {
    const {
      is,
      tests: [test],
      path,
      text,
      edits = [],
    } = each;
    const isShown = altered.some((other) => other.edits?.some((edit) => edit === edits[0]));
    if (
      is !== 'expectation' ||
      isShown ||
      (test ? forms.of(test) !== 'unknown' : forms.of() === 'passes' || !shared.includes(each))
    )
      continue;
    const result = checks.length === 0 ? 'unknown' : onBase(test ?? '');
    const isOpen = (edit: Edit) =>
      checks.length > 0 && result === 'unknown' && !confirmed.has(keyOfEdit(edit));
    if (result === 'passes' || forms.failsOnBase(each)) lines.push(forms.explain(each));
    else
      altered.push({
        is,
        name: test?.name ?? path,
        path,
        text,
        edits: edits.map((edit) => (isOpen(edit) ? { ...edit, is_unconfirmed: true } : edit)),
      });
  }
  const explained = [...weakened, ...removed, ...found.filter(({ is }) => is === 'merged')];
  return {
    weakened: [...new Set([...lines, ...checks.flatMap((check) => findMissing(check, explained, change))])],
    altered,
  };
}

/** A test went with its code when it names something that is deleted, or when it has stopped passing and deleted code explains that. */
function judgeLosses(
  found: readonly Finding[],
  change: Change,
  forms: OldForms,
): Record<'weakened' | 'removed', Finding[]> {
  const losses = found.filter(({ is, tests: [test] }) =>
    is === 'needless'
      ? forms.of(test) === 'passes'
      : is === 'merged'
        ? forms.of(test) === 'fails'
        : is === 'lost' || is === 'weakened',
  );
  if (!losses.some(({ loss }) => loss)) return { weakened: losses, removed: [] };
  const deleted = findDeletedCode(change);
  const isGone = ({ loss, tests, path }: Finding): boolean => {
    const file = change.testFiles.find((each) => each.path === path && each.after === undefined);
    const parts =
      loss?.parts?.map((code) => ({ code, test: tests[0] })) ??
      tests.map((test) => ({ code: test.tokens.join(' '), test }));
    const states = parts.map(({ code, test }) => {
      const result = forms.of(test);
      if (result === 'passes') return deleted.isNamedIn(code) && forms.hasStopped;
      // The imports of a deleted file say what its tests are about.
      const whole = `${code} ${file?.rest.before.tokens.join(' ') ?? ''}`;
      return result === 'fails'
        ? deleted.canExplain(code)
        : deleted.isNamedIn(whole) || (forms.hasRun(test) && deleted.canExplain(whole));
    });
    return loss !== undefined && !states.includes(false);
  };
  const gone = losses.filter(isGone);
  const removed = losses.filter(
    (each) =>
      gone.includes(each) ||
      (each.loss?.isData && (each.is === 'needless' || each.isStopped) && gone.length > 0),
  );
  // A test that another one has replaced is named once.
  const isReplaced = (each: Finding) =>
    losses.some(
      (other) =>
        other !== each &&
        other.is === 'needless' &&
        other.loss &&
        other.tests[0] &&
        other.tests[0] === each.tests[0],
    );
  return { weakened: losses.filter((each) => !removed.includes(each) && !isReplaced(each)), removed };
}

/** What the tests of the base do with the new code. */
class OldForms {
  readonly broken: readonly string[];
  /** Whether any of them has failed or has not loaded. */
  readonly hasStopped: boolean;
  readonly #checks: readonly Compared[];
  readonly #names: Readonly<Record<'passed' | 'failed' | 'passedOnBase' | 'failedOnBase', readonly string[]>>;

  constructor(checks: readonly Compared[]) {
    this.#checks = checks;
    this.broken = checks.flatMap(({ old }) => old?.broken ?? []);
    this.#names = {
      passed: checks.flatMap(({ old }) => passedTests(old?.outcome)),
      failed: checks.flatMap(({ old }) => failedTests(old?.outcome)),
      passedOnBase: checks.flatMap(({ base }) => passedTests(base)),
      failedOnBase: checks.flatMap(({ base }) => failedTests(base)),
    };
    const passed = new Set(this.#names.passed);
    this.hasStopped = checks.some(
      ({ old, base }) =>
        old &&
        (old.isReduced ||
          old.broken.length > 0 ||
          (old.outcome.exitCode !== 0 &&
            (base.exitCode === 0 || passedTests(base).some((name) => !passed.has(name))))),
    );
  }

  /** Without a test, or without names in the reports, the result is that of all old tests. */
  of(test?: TestCode): 'passes' | 'fails' | 'unknown' {
    if (test && this.broken.some(isAmong([test]))) return 'fails';
    if (test && this.#names.failed.some(isAmong([test]))) return 'unknown';
    if (test && this.#names.passed.some(isAmong([test]))) return 'passes';
    if (test && hasNames(this.#checks)) return 'unknown';
    if (this.broken.some((name) => !test || this.isCheck(name))) return 'fails';
    return this.hasStopped || !this.#checks.some(({ old }) => old) ? 'unknown' : 'passes';
  }

  hasRun(test: TestCode | undefined): boolean {
    return (
      this.hasStopped && (!test || !hasNames(this.#checks) || this.#names.passedOnBase.some(isAmong([test])))
    );
  }

  isCheck(name: string): boolean {
    return this.#checks.some((check) => check.name === name);
  }

  failsOnBase({ tests }: Finding): boolean {
    return this.#names.failedOnBase.some(isAmong(tests));
  }

  describeBroken(name: string): string {
    return this.isCheck(name)
      ? `With the tests of the base, the check "${name}" fails with the change.`
      : `The test "${name}" fails with the change, in the form that the base has.`;
  }

  explain(finding: Finding): string {
    const { text, tests, isStopped } = finding;
    if (this.failsOnBase(finding)) return `${text} It fails on the base.`;
    if (!this.broken.some(isAmong(tests))) return text;
    return `${text} ${isStopped ? 'It would fail' : 'Its old form fails'} with the change.`;
  }
}
