/** Reads from the files of a change what it does to the old tests. That also covers tests that no check runs, and lost assertions. */
import { findLanguage, isTestName } from '@whoosh/ecosystems/languages';
import { baseName, beginningOf, plural } from '@whoosh/stdx';
import { type Change, type TestFile } from '../change/change.ts';
import { subtract } from '../change/changed-file.ts';
import { tokensOf } from '../change/code-lines.ts';
import { roleOf } from '../change/file-roles.ts';
import { isEdited, keptTests } from '../change/match-tests.ts';
import { type Forms, type TestCode } from '../change/test-cases.ts';
import { type Assertion, isErrorCheck, type Item } from '../syntax/expectations.ts';
import { flatten, print } from '../syntax/tree.ts';
import { findRunnerDetection, findWiderTolerances } from './bent-tests.ts';
import { findChangedValues, findRenamed, losesValue, stated } from './changed-values.ts';
import { compareCode, isConverted, isSpread, realAssertions } from './compare-code.ts';
import { compareData } from './compare-data.ts';
import { findDeletedCi, findExclusions } from './exclusions.ts';
import { about, type Finding, subject } from './finding.ts';
import { hasCopy, inputsOf, itemsOnlyIn, judgeHelperLoss, KeptExpectations } from './kept-expectations.ts';
import { quoteFile } from './quote-edits.ts';
import { skipsOldTests, skipsOnlyNewSubtests } from './shared-skips.ts';

const QUOTE_CHARACTERS_MAX = 70;

/** The rules ask again after each run. */
const known = new WeakMap<Change, Finding[]>();

/**
 * Looks at deleted files, removed tests, changed tests, the rest of each test file, and last the commands. A deleted file stands for its tests.
 *
 * @param hasNames whether the reports of the runs show which tests no longer run
 */
export function readFindings(change: Change, hasNames = false): Finding[] {
  const compare = () =>
    [compareTests, findWiderTolerances, findRunnerDetection, findDeletedCi].flatMap((find) => find(change));
  return [
    ...known.getOrInsertComputed(change, compare),
    ...change.testFiles.flatMap((file) => judgeName(file, hasNames)),
    ...findExclusions(change, hasNames).map((text) => concernsAll('', text)),
  ];
}

/** The findings that need no run to be a loss. */
export function findWeakened(change: Change): Finding[] {
  return readFindings(change).filter(({ is }) => is === 'weakened' || is === 'lost');
}

function compareTests(change: Change): Finding[] {
  const { testFiles, pairs } = change;
  const [kept, renamed] = [new KeptExpectations(change), findRenamed(change)];
  const compare = (before: TestCode | undefined, after: TestCode, isHelper = false): Finding[] => {
    const hasSameMarks = before?.skips === after.skips && before.isShadowed === after.isShadowed;
    if (hasSameMarks && !isEdited({ before, after })) return [];
    return (
      compareMarks(before, after) ?? (before ? describe({ before, after }, kept, renamed, isHelper) : [])
    );
  };
  const judgeRemoval = (tests: readonly TestCode[], finding: Omit<Finding, 'is'>): Finding => {
    const open = tests.filter((test) => !kept.hasTest(test) && !hasCopy(test, change));
    const successors = open.map((test) => kept.findSuccessorOf(test));
    const [first] = successors;
    if (tests.length > 0 && open.length === 0) return { ...finding, is: 'merged' };
    if (first === undefined || successors.includes(undefined)) return { ...finding, is: 'lost' };
    const text = `${finding.text} ${subject(first)} may check the same.`;
    return { ...finding, is: 'lost', text, doubtAt: first.path === finding.path ? first.line : 1 };
  };
  const removed = pairs.flatMap(({ before, after }) => (after === undefined && before ? [before] : []));
  const deleted = testFiles.filter((file) => isDeleted(file, change));
  return [
    ...deleted.map(({ path, before = '', rest }) => {
      const tests = removed.filter((test) => test.path === path);
      const isBroad = tests.length === 0;
      const loss = { name: path, ...(isBroad && { parts: [`${path} ${before}`] }) };
      return judgeRemoval(tests, {
        text: `The test file ${path} was deleted.`,
        path,
        tests,
        isStopped: true,
        isBroad,
        // Without a test, an assertion or a telling name, the file can be a sample.
        ...(isBroad && !isTestName(baseName(path)) && rest.before.assertions.length === 0 && { doubtAt: 1 }),
        loss,
      });
    }),
    ...removed
      .filter((test) => !deleted.some(({ path }) => path === test.path))
      .map((test) => judgeRemoval([test], removal(test))),
    ...pairs.flatMap(({ before, after }) => (after === undefined ? [] : compare(before, after))),
    ...compareExamples(change),
    ...compareData(change),
    ...testFiles.flatMap((file): Finding[] => {
      const { path, role, after, rest, shared } = file;
      if (after === undefined || role === 'data') return [];
      const hasTests = pairs.some((pair) => pair.after?.path === path);
      const olds = keptTests(pairs).filter((pair) => pair.after.path === path);
      if (olds.length > 0 && rest.after.skips > rest.before.skips && skipsOldTests(change, file, olds))
        return [concernsAll(path, `The test file ${path} now skips tests.`)];
      const now = olds.length > 0 && !rest.after.endsEarly ? { ...rest.after, skips: 0 } : rest.after;
      // Helpers and suites come and go with their own tests.
      const isOwn = shared === 'same' && hasTests;
      const old = isOwn || rest.before.tokens.length === 0 ? undefined : rest.before;
      return compare(old, now, hasTests || role === 'helper').filter(
        () => !isOwn || rest.after.focuses > rest.before.focuses,
      );
    }),
  ];
}

/** The examples in documentation that a runner checks only when it is asked to. */
function compareExamples({ files, edits }: Change): Finding[] {
  return files.flatMap(({ path, before }) => {
    const after = edits.get(path);
    if (typeof after !== 'string' || findLanguage(path)?.docExamples?.runByDefault !== false) return [];
    const text = `The examples in ${path} were changed.`;
    return { is: 'value', text, path, tests: [], edits: quoteFile({ path, before, after }) };
  });
}

/** A runner can take all files of a folder of tests. Its report then shows whether their tests still run. */
function judgeName({ path, role, movedTo }: TestFile, hasNames: boolean): Finding[] {
  if (!movedTo || role !== 'test' || !isTestName(baseName(path)) || isTestName(baseName(movedTo))) return [];
  const text = `The test file ${path} was renamed to ${movedTo}, which is no name of a test.`;
  const isShown = hasNames && roleOf(movedTo) === 'test';
  return [isShown ? { is: 'weakened', text, path: movedTo, tests: [], doubtAt: 1 } : concernsAll(path, text)];
}

function concernsAll(path: string, text: string): Finding {
  return { is: 'weakened', text, path, tests: [], isBroad: true };
}

function removal(test: TestCode): Omit<Finding, 'is'> {
  const text = `${subject(test)} was removed.`;
  return { text, path: test.path, tests: [test], isStopped: true, loss: { name: test.name } };
}

/** Helpers may go with their last use, and a file whose tests are elsewhere now is not lost. */
function isDeleted({ path, role, after, movedTo }: TestFile, { pairs }: Change): boolean {
  const isGone = role === 'test' && after === undefined && movedTo === undefined;
  return isGone && !pairs.some((pair) => pair.before?.path === path && pair.after !== undefined);
}

function compareMarks(before: TestCode | undefined, after: TestCode): Finding[] | undefined {
  const found = (text: string, rest: Partial<Finding>) => [
    { ...about({ before, after }, 'weakened', text), ...rest },
  ];
  if (after.isShadowed && before?.isShadowed === false)
    return found('is shadowed by a later definition with the same name', { isStopped: true });
  if (after.focuses > (before?.focuses ?? 0))
    return found('is marked with "only" or "focus", so other tests do not run', { isBroad: true });
  if (before === undefined || after.skips <= before.skips || skipsOnlyNewSubtests(before, after))
    return undefined;
  return after.name === ''
    ? found('now skips tests', { isBroad: true })
    : found('is now skipped or expected to fail', { isStopped: true });
}

function describe(forms: Forms, kept: KeptExpectations, renamed: Set<string>, isHelper: boolean): Finding[] {
  const { before, after } = forms;
  const { edited, loosened, narrowed, replaced, guarded, ...missing } = compareCode(forms, kept);
  const { edits, otherEdits } = findChangedValues(forms, edited, renamed);
  const gained = itemsOnlyIn(after, before);
  const lostValues = kept.lostValues(forms).filter((value) => !/^[a-z]/i.test(value));
  // A test with another name that keeps most values can be the old one, rewritten.
  const isRewritten = before.name !== after.name && 2 * lostValues.length <= before.literals.length;
  const line = gained[0]?.nodes[0]?.line ?? after.line;
  const inHelper = (item: Item) => (isHelper ? judgeHelperLoss(item, forms) : 'lost');
  const doubtAbout = (items: readonly Item[]) => {
    const isDoubtful = (item: Item) =>
      (isRewritten && gained.length > 0) ||
      inHelper(item) !== 'lost' ||
      // Steps that repeat one assertion can have become the cases of a table.
      (after.assertions.some(({ key }) => key === item.key) &&
        (after.rows.length > before.rows.length + 1 || isDoubled(item, before))) ||
      kept.findSuccessor(after.path, [item], inputsOf(item, forms));
    return { doubtAt: items.every(isDoubtful) ? line : undefined };
  };
  const found = (is: Finding['is'], text: string) => about(forms, is, text);
  const looser = (is: Finding['is'], [was, now]: readonly [Assertion, Assertion]) => ({
    ...found(is, `demands less: ${asCode(now)}, was ${asCode(was)}`),
    ...(subtract(flatten(was.subject), flatten(now.nodes)).length > 0 && doubtAbout([was])),
    ...((isSpread(was, gained) || (is === 'needless' && isConverted(was, now))) && { doubtAt: line }),
    ...(now.isGuessed &&
      was.expected.length > 0 &&
      print(now.expected) === print(was.expected) && { doubtAt: line }),
  });
  const lost = (items: readonly Item[], noun: string, fewer: number): Finding | undefined => {
    const [first] = items;
    if (first === undefined) return undefined;
    const count = plural(items.length, noun);
    // A table that is cut by an index still shows all its rows.
    const quote = noun !== 'case' || losesValue(before.literals, after.literals) ? `: ${asCode(first)}` : '';
    const amount = fewer === items.length ? `${count} fewer` : `lost ${count}`;
    // A condition that is still there, and only no longer fails, has not gone with its code.
    const isDisarmed = items.some(
      (item) => 'isFailure' in item && countIn(after, item) >= countIn(before, item),
    );
    const parts = items.map((item) => print([...item.nodes, ...('context' in item ? item.context : [])]));
    return {
      ...found('lost', `has ${noun === 'case' && fewer > 0 ? 'fewer cases' : amount}${quote}`),
      ...doubtAbout(items),
      isBroad: after.name === '',
      loss: isDisarmed ? undefined : { name: `${count} of ${before.name || before.path}`, parts },
    };
  };
  const unhandled = missing.lostAssertions.filter((each) => inHelper(each) !== 'handled');
  const losses = [
    lost(unhandled, 'assertion', before.assertions.length - realAssertions(after, before).length),
    lost(missing.lostRows, 'case', before.rows.length - after.rows.length),
    guarded && !(isHelper && isErrorCheck(guarded))
      ? found('weakened', `no longer always checks ${asCode(guarded)}`)
      : undefined,
    (loosened && looser('weakened', loosened)) ??
      (narrowed && looser('needless', narrowed)) ??
      (replaced && { ...found('needless', `no longer has ${asCode(replaced)}`), ...doubtAbout([replaced]) }),
  ].filter((each) => each !== undefined);
  // A value that is gone without a replacement can have moved into a helper.
  const isSame = itemsOnlyIn(before, after).length === 0 && !otherEdits.some(({ now }) => now);
  const isOtherTest = before.name !== after.name && lostValues.length > 0 && losses.length === 0 && !isSame;
  const other = isRewritten
    ? { ...found('needless', `no longer has the value ${lostValues[0]}`), doubtAt: line }
    : { ...removal(before), doubtAt: kept.findSuccessorOf(before) && line };
  return [
    ...losses,
    isOtherTest && { ...other, is: 'needless' as const, isStopped: false },
    !loosened && edits.length > 0 && { ...found('expectation', 'has changed expectations'), edits },
    !loosened &&
      edits.length === 0 &&
      otherEdits.length > 0 && { ...found('value', 'has changed values'), edits: otherEdits },
  ].filter((each) => typeof each === 'object');
}

/** Whether the same assertion stands in two lines in a row, which is often a slip. */
function isDoubled({ nodes }: Item, { assertions }: TestCode): boolean {
  const lines = assertions.flatMap((each) =>
    print(each.nodes) === print(nodes) ? (each.nodes[0]?.line ?? []) : [],
  );
  return lines.some((line) => lines.includes(line + 1));
}

function countIn({ tokens }: TestCode, { nodes }: Item): number {
  return tokens.join(' ').split(tokensOf(print(nodes)).join(' ')).length - 1;
}

function asCode(item: Item): string {
  const code = print('kind' in item ? stated(item) : item.nodes);
  return `\`${beginningOf(code.replaceAll(/\s+/g, ' ').replaceAll('`', "'"), QUOTE_CHARACTERS_MAX)}\``;
}
