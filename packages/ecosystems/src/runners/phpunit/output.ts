import { blockAfter, findAll, hasLine, linesBelow, type Reader, sumOf } from '../report.ts';

const LIST_HEADING = /^There (?:was|were) \d+ (?:PHPUnit )?(?:failure|error)s?:$/;
const PROGRESS = /^[.FEWRSIDN]+ +(\d+) \/ (\d+) \( *\d+%\)$/;

/**
 * The output names only failures. A run that lacks the summary has ended early.
 *
 *     PHPUnit 9.6.7 by Sebastian Bergmann and contributors.
 *     .F                                  2 / 2 (100%)
 *     There was 1 failure:
 *     1) CartTest::testAdds with data set #1 (2, 3)
 *     Tests: 2, Assertions: 2, Failures: 1.
 */
export const readPhpunit: Reader = (lines) => {
  const [version] = findAll(lines, /^PHPUnit (\d+)\.\S+ (?:by Sebastian|#)/);
  if (version === undefined) return undefined;
  const summaries = findAll(lines, /^(?:OK \(\d+ tests?,|Tests: \d+, Assertions: |No tests executed!).*/);
  const count = (...kinds: string[]): number =>
    kinds.reduce((sum, kind) => sum + sumOf(summaries, new RegExp(`, ${kind}: (\\d+)`)), 0);
  const lists = linesBelow(lines, LIST_HEADING, /^(?:--$|Tests: \d)/);
  const listed = findAll(lists, /^\d+\) ([\w\\]+(?:::\w+(?: with data set (?:#\d+|".*?"(?= \(|$)))?|$))/);
  // With `--testdox`, the failures can lack a list, and can be repeated after the time.
  const failed =
    listed.length > 0
      ? listed
      : findAll(blockAfter(lines, 0, /^Time: /).split('\n'), /^ ✘ (.+?)(?: +\[?[\d.]+ ms\]?)?$/);
  // Since version 10, a warning is no result of a test.
  const others = count('Skipped', 'Incomplete') + (Number(version) < 10 ? count('Warnings') : 0);
  const [, done, all] = PROGRESS.exec(lines.findLast((line) => PROGRESS.test(line)) ?? '') ?? [];
  // A run that stops at a failure leaves its last line of progress without the numbers.
  const isCut =
    failed.length > 0 && (done !== all || (all === undefined && hasLine(lines, /^[.WRSIDN]*[FE]$/)));
  return {
    skipped: count('Skipped'),
    passed: Math.max(0, sumOf(summaries, /(\d+)/) - count('Failures', 'Errors') - others),
    failures: failed.map((name) => ({ name })),
    isComplete: summaries.length > 0 && failed.length === count('Failures', 'Errors'),
    isStopped: summaries.length === 0 || isCut,
  };
};
