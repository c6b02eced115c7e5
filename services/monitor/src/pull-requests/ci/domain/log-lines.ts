/** What a line in the log of a CI job means. */
import { stableLine } from '@whoosh/stdx';

/** `error` names a failure, `hint` may belong to one, and `summary` only says that there was one. */
export type LineKind = 'error' | 'hint' | 'summary' | 'passed' | 'plain';

/** Gitea's API does not tell which lines belong to a step, so the runner's own lines do. */
export const STEP_BEGINS = /^\s*(?:⭐ +Run Main |✅ +Success - Main |(?:::group::|##\[group\])Run )/;
export const STEP_FAILED = /^\s*(?:❌ +Failure - |(?:::error::|##\[error\])Process completed with exit code)/;
export const RUNNER_NOISE =
  /^\s*(?:::(?:endgroup|debug|add-matcher|remove-matcher)|##\[(?:endgroup|debug|add-matcher)\]|evaluating expression |expression '|Writing entry to tarball |Extracting content to |Wrote command |🐳 +docker |$)/;

const PASSED =
  /^\s*(?:ok\b|[✓✔√↓]|PASS\b|--- (?:PASS|SKIP)|=== (?:RUN|PAUSE|CONT)|# Subtest:|\S+\.py [.s]+ +\[)|(?:\.\.\. ok|\bPASSED(?: +\[.*\])?)\s*$/;
const SUMMARY =
  /\b[1-9]\d* (?:failed|failing|failures?|errors?|problems?)\b|\b(?:fail|failed|Failures|Errors)[:=]? ?[1-9]|exit(?:ed with)? ?(?:code|status)|^\s*g?make(?:\[\d+\])?: \*\*\*|^npm (?:ERR!|error) (?:code|path|command|A complete log|Lifecycle|Test failed)|^\s*FAIL(?:ED)?\s*$|🏁|^Job '.*' failed/;
const ERROR =
  /\b(?:FAIL(?:ED|URE)?|ERROR|FATAL|ERR!)(?!\w)|\b(?:error|fatal|panic)(?:\[\w+\]| [A-Z]+\d+)?:|(?:Error|Exception)(?: \[\w+\])?(?::|$)|^\s*(?:not ok |[✗✘✖×●❌]|E {2,}\S|\d+\) \S|\d+:\d+ +error )|(?:::|##\[)error|panicked at|Segmentation fault|DATA RACE|Traceback|^\s*[\w./-]{1,200}\.\w+(?::\d+)+:? (?!warning|note)|\b(?:expected|want)\b.{0,200}\b(?:got|actual|but|received)\b/;
const HINT =
  /\b(?:errors?|fail(?:s|ed|ure)?|assert\w*|expected|cannot|not found|no such|denied|undefined|timed out|killed|mismatch)\b/i;
/** A change moves the code and adds tests, so these numbers differ although the failure is the same. */
const POSITION = /(?<=\.\w{1,8})(?::\d+)+|\(\d+,\d+\)|(?<=\bline )\d+|^ ?\d+:\d+/g;
const TEST_NUMBER = /^ ?(?:not ok \d+|\d+\))|\[ ?\d+%\]|\[\d+\/\d+\]/g;

export function classifyLine(line: string): LineKind {
  if (PASSED.test(line)) return 'passed';
  if (STEP_FAILED.test(line) || (SUMMARY.test(line) && !/expected|assert/i.test(line))) return 'summary';
  if (ERROR.test(line)) return 'error';
  return HINT.test(line) ? 'hint' : 'plain';
}

/** The line as another run of the same failure would write it. A linter can report one text at several positions. */
export function comparableLine(line: string): { text: string; hasPosition: boolean } {
  const stable = stableLine(line).replaceAll(TEST_NUMBER, '');
  const text = stable.replaceAll(POSITION, '');
  return { text: text.trim(), hasPosition: text !== stable };
}
