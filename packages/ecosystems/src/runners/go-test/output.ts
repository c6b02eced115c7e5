import { type Failure, findAll, hasLine, type Reader } from '../report.ts';

/** Example: `ok  \texample.com/m\t0.01s`. */
const GO_PACKAGE = /^(ok {2}|FAIL|\? {3})\t(\S+)(.*)$/;

/**
 * Each package ends with a line of its own, and the tests above that line belong to it. Without `-v`, Go names no passed test, so a package
 * that passes counts as one.
 *
 *     === RUN   TestAdds
 *     --- FAIL: TestAdds (0.00s)
 *     FAIL
 *     FAIL  example.com/m/a  0.01s
 *     FAIL  example.com/m/b [build failed]
 */
export const readGo: Reader = (lines) => {
  if (!hasLine(lines, GO_PACKAGE)) return undefined;
  const compilerErrors = findAll(lines, /^\S+\.go:\d+:\d+: .*/).join('\n');
  const failures: Failure[] = [];
  let passed = findAll(lines, /^\s*--- PASS: /).length;
  const names: string[] = [];
  let isStopped = false;
  let printed: string[] = [];
  for (const line of lines) {
    const [, state, name = '', rest = ''] = GO_PACKAGE.exec(line) ?? [];
    if (state === undefined) {
      printed.push(line);
      continue;
    }
    const isVerbose = hasLine(printed, /^=== RUN /);
    isStopped ||= state.startsWith('ok') && isVerbose && !hasLine(printed, /PASS$/);
    if (state.startsWith('ok') && !isVerbose && !rest.includes('[no tests to run]')) passed += 1;
    for (const test of findAll(printed, /^\s*--- PASS: (\S+)/)) names.push(`${name} › ${test}`);
    const tests = findAll(printed, /^\s*--- FAIL: (\S+)/);
    if (state === 'FAIL' && rest.endsWith('failed]')) failures.push({ name, detail: compilerErrors });
    else if (state === 'FAIL' && tests.length === 0) failures.push({ name, detail: printed.join('\n') });
    else if (state === 'FAIL') {
      failures.push(...tests.map((test) => ({ name: `${name} › ${test}` })));
      // A test program that reaches its end prints this line. After a panic or an exit, its other tests have not run.
      isStopped ||= !printed.includes('FAIL');
    }
    printed = [];
  }
  const isComplete = !hasLine(printed, /^\s*--- FAIL: /);
  const skipped = findAll(lines, /^\s*--- SKIP: /).length;
  return { passed, skipped, names, isCoarse: names.length === 0, failures, isComplete, isStopped };
};

/** The output of Go as it would be without `-v`. Any other output stays as it is. */
export function withoutPassedGoTests(output: string): string {
  if (!output.includes('=== RUN ')) return output;
  const lines = output.split('\n');
  const quiet = new Set(findAll(lines, /^\s*--- (?:PASS|SKIP): (\S+)/));
  let isQuiet = false;
  return lines
    .filter((line) => {
      const [, sign, name] = /^\s*(===|---) [A-Z]+:? +(\S+)/.exec(line) ?? [];
      if (name !== undefined) isQuiet = quiet.has(name);
      else if (GO_PACKAGE.test(line) || /^(?:PASS|FAIL|panic: .*)$/.test(line)) isQuiet = false;
      return !isQuiet && sign !== '===';
    })
    .join('\n');
}
