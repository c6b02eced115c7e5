import { findAll, type Reader, sumOf } from '../report.ts';

/**
 * A failure is printed twice, and only the line with the duration counts.
 *
 *     [==========] Running 2 tests from 1 test suite.
 *     [       OK ] Math.Adds (0 ms)
 *     [  FAILED  ] Math.ReadsRows (0 ms)
 *     [==========] 2 tests from 1 test suite ran. (0 ms total)
 *     [  PASSED  ] 1 test.
 *     [  FAILED  ] 1 test, listed below:
 */
export const readGoogleTest: Reader = (lines) => {
  const started = findAll(lines, /^\[={10}\] Running \d+ test/).length;
  if (started === 0) return undefined;
  const names = findAll(lines, /^\[ {2}FAILED {2}\] ([^\s,]+).* \(\d+ ms\)$/);
  const hasEnded = findAll(lines, /^\[={10}\] \d+ tests? from .* ran\./).length === started;
  return {
    skipped: sumOf(lines, /^\[ {2}SKIPPED \] (\d+) test/),
    passed: sumOf(lines, /^\[ {2}PASSED {2}\] (\d+) test/),
    names: findAll(lines, /^\[ {7}OK \] (\S+)/),
    failures: names.map((name) => ({ name })),
    isComplete: hasEnded && names.length === sumOf(lines, /^\[ {2}FAILED {2}\] (\d+) tests?, listed/),
    isStopped: false,
  };
};
