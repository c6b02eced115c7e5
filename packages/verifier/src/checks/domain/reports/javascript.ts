/** The default output of node:test, Jest, Vitest, Mocha and AVA. */
import {
  blockAfter,
  type Failure,
  findAll,
  hasLine,
  numbering,
  type Reader,
  SCRIPT_FILE,
  sumOf,
} from './report.ts';

const NODE_RESULT = /^( *)([▶✔✖﹣⚠]) (.*?)( \([\d.]+ms\))?( # .*)?$/;

export const readNodeSpec: Reader = (lines) => {
  if (!hasLine(lines, /^ℹ tests \d+$/)) return undefined;
  const numbered = numbering();
  const failures: Failure[] = [];
  const suites: { readonly indent: string; readonly title: string; readonly failures: number }[] = [];
  const names: string[] = [];
  let printed: string[] = [];
  let isRepetition = false;
  let failedSuites = 0;
  for (const line of lines) {
    if (line === '✖ failing tests:') isRepetition = true;
    // The script of the next package of a workspace begins.
    else if (line.startsWith('> ')) isRepetition = false;
    if (isRepetition) continue;
    const [, indent, sign, title = '', duration, directive] = NODE_RESULT.exec(line) ?? [];
    if (indent === undefined) {
      if (!line.startsWith(' ') || printed.length > 0) printed.push(line);
      continue;
    }
    const open = suites.at(-1);
    if (open?.indent === indent && open.title === title) {
      suites.pop();
      if (sign === '✖') failedSuites += 1;
      if (sign === '✖' && open.failures === failures.length) failures.push({ name: numbered(title) });
    } else if (sign === '▶') suites.push({ indent, title, failures: failures.length });
    else {
      const name = numbered([...suites.map((suite) => suite.title), title].join(' › '));
      if (sign === '✔' && directive === undefined) names.push(name);
      if (sign === '✖' && duration !== undefined && directive === undefined)
        failures.push(SCRIPT_FILE.test(title) ? { name, detail: printed.join('\n') } : { name });
    }
    printed = [];
  }
  // The summary also counts a test whose subtest fails.
  const isComplete = sumOf(lines, /^ℹ (?:fail|cancelled) (\d+)$/) <= failures.length + failedSuites;
  const isStopped = sumOf(lines, /^ℹ cancelled (\d+)$/) > 0;
  return { passed: sumOf(lines, /^ℹ pass (\d+)$/), names, failures, isComplete, isStopped };
};

export const readJest: Reader = (lines) => {
  const summaries = findAll(lines, /^Tests: +(.*\d+ total)$/);
  if (summaries.length === 0) return undefined;
  const failures: Failure[] = [];
  let file = '';
  let isRepetition = false;
  for (const [index, line] of lines.entries()) {
    if (/^(?:Summary of all failing tests$|Test Suites: )/.test(line))
      isRepetition = line.startsWith('Summary');
    file = /^ ?(?:FAIL|PASS) +(?:\.\/)?(.+?)(?: \([\d.]+ m?s.*\))?$/.exec(line)?.[1] ?? file;
    const title = /^ {2}● (.+)$/.exec(line)?.[1];
    if (isRepetition || title === undefined || title === 'Console') continue;
    if (title !== 'Test suite failed to run') failures.push({ name: `${file} › ${title}` });
    else failures.push({ name: file, detail: blockAfter(lines, index, /^(?:\S| FAIL| PASS| {2}●)/) });
  }
  // A test with several errors is listed several times.
  const named = failures.filter(({ detail }) => detail === undefined).length;
  return {
    passed: sumOf(summaries, /(\d+) passed/),
    failures,
    isComplete: named >= sumOf(summaries, /(\d+) failed/),
    isStopped:
      hasLine(lines, /^Test Suites: .*\d+ failed, (?:\d+ passed, )?\d+ of \d+ total/) &&
      !hasLine(lines, /^Test Suites: .*skipped/),
  };
};

export const readVitest: Reader = (lines) => {
  const summaries = findAll(lines, /^ +Tests {2}(no tests|\d+ .*\(\d+\))$/);
  if (summaries.length === 0) return undefined;
  const failures: Failure[] = [];
  // Files with the same error are listed together, and the error follows once.
  let files: string[] = [];
  for (const [index, line] of lines.entries()) {
    const [, name, isFile] = /^ FAIL {2}(.+?)( \[ .+ \])?$/.exec(line) ?? [];
    if (name === undefined) continue;
    if (isFile === undefined) failures.push({ name });
    else files.push(name);
    if (files.length === 0 || lines[index + 1]?.startsWith(' FAIL ')) continue;
    const detail = blockAfter(lines, index, /^(?:⎯| FAIL )/);
    for (const file of files) failures.push({ name: file, detail });
    files = [];
  }
  const totals = findAll(lines, /^ +(?:Tests|Test Files) {2}(\d+ .*\(\d+\))$/).map((summary) =>
    (summary.match(/\d+/g) ?? []).map(Number),
  );
  return {
    passed: sumOf(summaries, /(\d+) passed/),
    failures,
    isComplete: failures.length >= sumOf(summaries, /(\d+) failed/),
    isStopped: totals.some((counts) => counts.slice(0, -1).reduce((a, b) => a + b, 0) < (counts.at(-1) ?? 0)),
  };
};

export const readMocha: Reader = (lines) => {
  const PASSING = /^ {2}(\d+) passing \(/;
  if (!hasLine(lines, PASSING)) return undefined;
  const failures: Failure[] = [];
  let [next, last] = [1, 0];
  for (const [index, line] of lines.entries()) {
    const count = /^ {2}(\d+) failing$/.exec(line)?.[1];
    if (count !== undefined) [next, last] = [1, Number(count)];
    if (next > last || !line.startsWith(`  ${next}) `)) continue;
    next += 1;
    // The title has one line for each suite, and ends with a colon.
    const following = lines.slice(index, index + 20);
    const title = following.slice(0, following.findIndex((part) => part.endsWith(':')) + 1);
    const name = title.map((part) => part.trim()).join(' › ');
    failures.push({ name: name.replace(/^\d+\) /, '').slice(0, -1) });
  }
  return {
    passed: sumOf(lines, PASSING),
    failures,
    isComplete: failures.length === sumOf(lines, /^ {2}(\d+) failing$/),
    // After a failed hook, Mocha leaves out the tests of its suite without counting them.
    isStopped: failures.some(({ name }) => /"(?:before|after) (?:all|each)" hook/.test(name)),
  };
};

export const readAva: Reader = (lines) => {
  if (!hasLine(lines, /^ {2}\d+ (?:tests? (?:passed|failed)|uncaught exceptions?)$/)) return undefined;
  const headings = new Set(lines.map((line) => line.trim()));
  const failures = findAll(lines, /^ {2}[✘✖] (.+)$/).flatMap((line): Failure[] => {
    const text = line.replace(/^\[fail\]: /, '');
    // The message follows the title without a separator. The details below have the title in a line of its own.
    const words = text.split(' ');
    const beginnings = words.map((_, index) => words.slice(0, index + 1).join(' '));
    // Before version 5, other messages begin like failures.
    const name = beginnings.findLast((title) => headings.has(title)) ?? (text === line ? undefined : text);
    return name === undefined ? [] : [{ name }];
  });
  const isComplete = failures.length === sumOf(lines, /^ {2}(\d+) (?:tests?|hooks?) failed$/);
  for (const [index, line] of lines.entries()) {
    const name = /^ {2}(?:Uncaught exception|Unhandled rejection) in (.+)$/.exec(line)?.[1];
    if (name !== undefined)
      failures.push({
        name,
        detail: blockAfter(lines, index, /^ {2}(?:[✔✘✖─-]|Uncaught exception|Unhandled rejection)/),
      });
  }
  const isStopped = hasLine(lines, /`--fail-fast` is on|remained pending after a timeout/);
  const names = findAll(lines, /^ {2}✔ (.*?)(?: \([\d. ms]+\))?$/);
  return { passed: names.length, names, failures, isComplete, isStopped };
};
