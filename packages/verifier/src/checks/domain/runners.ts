/**
 * How each known test runner is asked to name every test, and to run only chosen ones. Variables reach a runner also through scripts and
 * Makefiles. Options reach it only in the line of the check.
 */
import { ownName } from './reports/report.ts';

export interface RunnerRequest {
  /** For reports, and for {@link PRELOAD}. */
  readonly folder: string;
  /** The reported names of the tests to run. A runner that cannot choose them runs all. */
  readonly only?: readonly string[] | undefined;
  /** A runner must not answer from its cache. */
  readonly isRepeat?: boolean;
}

export interface RunnerOption {
  readonly command: RegExp;
  /** It leaves such a command as it is. */
  readonly unless?: RegExp;
  /** Follows the words that `command` matches. */
  readonly first?: string;
  readonly last?: string | false | undefined;
}

const CARGO = /^cargo (?:\+\S+ )?test\b/;
const GRADLE = /^(?:\.\/gradlew|gradle)\b/;
const UNITTEST = /^\S*python[\d.]* -m unittest\b/;

export function runnerOptions({ only = [], isRepeat }: Omit<RunnerRequest, 'folder'>): RunnerOption[] {
  const [classes, functions] = [wordsOf(only, /^([\w.$]+) › /), wordsOf(only.map(ownName), /^(\w+)/)];
  const paths = wordsOf(only, /^([\w:]+)$/);
  return [
    // Without these three, a known failure would keep later tests from running, or hide their output.
    { command: CARGO, unless: /fail-fast/, first: '--no-fail-fast' },
    { command: GRADLE, unless: /-continue/, first: '--continue' },
    { command: /^ctest\b/, unless: /--output-on-failure|--build-and-test/, first: '--output-on-failure' },
    { command: UNITTEST, unless: / -[vq]\b| --(?:verbose|quiet)/, last: '-v' },
    { command: UNITTEST, last: functions?.map((name) => `-k ${name}`).join(' ') },
    { command: CARGO, unless: / -- /, last: paths && `-- ${paths.join(' ')}` },
    ...(isRepeat ? [{ command: GRADLE, first: '--no-build-cache cleanTest' }] : []),
    { command: GRADLE, unless: /(?<! test)$/, last: classes?.map((name) => `--tests '${name}'`).join(' ') },
    {
      command: /^(?:\.\/mvnw|mvn)\b/,
      last:
        classes && `'-Dtest=${classes.join()}' -Dsurefire.failIfNoSpecifiedTests=false -DfailIfNoTests=false`,
    },
  ];
}

/** Returns the variables that change. */
export function runnerVariables(
  present: Readonly<Record<string, string>>,
  { folder, only = [], isRepeat }: RunnerRequest,
): Record<string, string> {
  const functions = wordsOf(only.map(ownName), /^(\w+)/);
  const added = {
    PYTEST_ADDOPTS: [
      `--junitxml="${folder}/pytest.xml"`,
      '--continue-on-collection-errors',
      functions && `-k "${functions.join(' or ')}"`,
    ],
    // With this prefix, only `go test` obeys them.
    GOFLAGS: ['-test.v', isRepeat && '-count=1', functions && `-test.run=^(${functions.join('|')})$`],
    NODE_OPTIONS: [`--require "${folder}/${PRELOAD.name}"`],
  };
  const googleTests = wordsOf(only, /^([\w/]+\.[\w/]+)$/);
  const parts = only.flatMap((name) => name.split(' › '));
  return {
    ...Object.fromEntries(
      Object.entries(added).map(([name, words]) => [
        name,
        [present[name], ...words].filter(Boolean).join(' '),
      ]),
    ),
    ...(googleTests && { GTEST_FILTER: googleTests.join(':') }),
    WHOOSH_RUNNER: JSON.stringify({ titles: only.map(ownName), parts }),
  };
}

/** The first group of the pattern for each name. Undefined without names, and when one does not match. */
function wordsOf(names: readonly string[], pattern: RegExp): string[] | undefined {
  const words = names.flatMap((name) => pattern.exec(name)?.[1] ?? []);
  return words.length > 0 && words.length === names.length ? [...new Set(words)] : undefined;
}

/** A file of node:test prints this and its path when it ends its own process. */
export const EARLY_EXIT_MARK = '[process.exit has ended]';

/**
 * Each Node process of a check loads it, in whatever version the repository uses. In the first process of a runner, it adds options.
 * Mocha takes only one reporter, so a listener writes its report, in the format of Jest.
 */
export const PRELOAD = {
  name: 'runners.cjs',
  text: String.raw`const fs = require('fs');
const { argv, env } = process;
if (env.WHOOSH_RUNNER) {
  const { titles, parts } = JSON.parse(env.WHOOSH_RUNNER);
  const main = argv[1] && fs.existsSync(argv[1]) ? fs.realpathSync(argv[1]) : '';
  const [, runner] = /\/node_modules\/(jest|jest-cli|vitest|mocha|ava)\/(?:bin\/\w+|vitest|(?:entrypoints\/)?cli|lib\/cli\/cli)(?:\.[cm]?js)?$/.exec(main) || [];
  const report = __dirname + '/' + process.pid + '.json';
  const anyOf = (texts) => texts.map((text) => text.replace(/[$()*+./?[\\\]^{|}]/g, '\\$&')).join('|');
  const has = (pattern) => argv.slice(2).some((word) => pattern.test(word));
  const add = (unless, ...words) => has(unless) || argv.splice(2, 0, ...words);
  if (runner === 'mocha') {
    const events = require('events').prototype;
    const { emit } = events;
    const results = [];
    let first;
    events.emit = function (event, test, error) {
      if (!first && event === 'start' && this.suite) {
        first = this;
        delete env.WHOOSH_RUNNER;
        // Half a report stays when a test ends the process.
        fs.writeFileSync(report, '{');
      }
      if (this === first && (event === 'pass' || event === 'fail')) {
        const path = test.titlePath ? test.titlePath() : [test.title];
        const failureMessages = error ? [String(error.stack || error.message || error)] : [];
        results.push({ ancestorTitles: path.slice(0, -1), title: test.title, status: event + 'ed', failureMessages });
      }
      if (this === first && event === 'end') fs.writeFileSync(report, JSON.stringify({ testResults: [{ name: '', assertionResults: results }] }));
      return emit.apply(this, arguments);
    };
    if (titles.length) add(/^(-[fg]$|--f?grep)/, '--grep=' + anyOf(titles));
  } else if (runner === 'ava') {
    if (titles.length) add(/^(-m$|--match)/, ...titles.map((title) => '--match=' + title));
  } else if (runner) {
    const isVitest = runner === 'vitest';
    const words = isVitest ? ['--reporter=default', '--reporter=json', '--outputFile.json='] : ['--json', '--outputFile='];
    add(/^--(json|outputFile)/, ...words.slice(0, -1), words[words.length - 1] + report);
    if (titles.length) add(/^(-t$|--testNamePattern)/, '--testNamePattern=' + anyOf(titles));
  } else if (titles.length && process.execArgv.includes('--test') && parseFloat(process.versions.node) >= 20) {
    const option = '--test-name-pattern=^(' + anyOf(parts) + ')$';
    if (process.allowedNodeEnvironmentFlags.has('--test-name-pattern')) env.NODE_OPTIONS += ' ' + JSON.stringify(option);
    else process.execArgv.push(option);
  }
  if (env.NODE_TEST_CONTEXT && !titles.length && !process.execArgv.includes('--test-force-exit')) {
    let hasEnded = false;
    process.once('beforeExit', () => (hasEnded = true));
    process.once('exit', (code) => {
      if (!code && !hasEnded && process.moduleLoadList.includes('NativeModule test')) fs.writeSync(2, '${EARLY_EXIT_MARK} ' + main + '\n');
    });
  }
  // A test can start a runner itself. Mocha may first start the process that runs the tests.
  if (runner && runner !== 'mocha') delete env.WHOOSH_RUNNER;
}
`,
};
