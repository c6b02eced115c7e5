/** The project that the samples of runners share: a function that should double its argument, and adds 2 instead. */
import { type Sample } from '../sample.ts';

type Files = Sample['base'];

interface Case {
  readonly name: string;
  readonly input: number;
  readonly result: number;
}

interface Project {
  readonly check: string;
  /** Returns all files but the tests, for the expression that the function returns. */
  readonly files: (expression: string) => Files;
  readonly tests: (cases: readonly Case[]) => Files;
  /** The names of the old and the new test. */
  readonly names?: readonly [string, string];
}

export function doublingSample({
  check,
  files,
  tests,
  names = ['doubles two', 'doubles three'],
}: Project): Sample {
  const old = { name: names[0], input: 2, result: 4 };
  return {
    base: { '.whoosh.yaml': `checks: [${JSON.stringify(check)}]\n`, ...files('n + 2'), ...tests([old]) },
    test: tests([old, { name: names[1], input: 3, result: 6 }]),
    fix: files('n * 2'),
    testName: names[1],
    check,
  };
}

/** Returns the `tests` of a project that has all in one file. */
export function oneFile(
  path: string,
  start: string,
  write: (test: Case) => string,
  end = '',
): Project['tests'] {
  return (cases) => ({ [path]: `${start}\n\n${cases.map(write).join('\n\n')}\n${end}` });
}

function withExpect({ name, input, result }: Case): string {
  return `test('${name}', () => {\n  expect(double(${input})).toBe(${result});\n});`;
}

/** The runner is behind a script, where only variables and preload hooks reach it. */
export function scriptSample(
  script: string,
  devDependencies: Files,
  start = '',
  write: (test: Case) => string = withExpect,
): Sample {
  return doublingSample({
    check: 'npm test',
    files: (expression) => ({
      '.gitignore': 'node_modules\n',
      'package.json': JSON.stringify({ scripts: { test: script }, devDependencies }),
      'double.js': `module.exports = (n) => ${expression};\n`,
    }),
    tests: oneFile('test/double.test.js', `${start}\nconst double = require('../double.js');`, write),
  });
}

/** The project is the module `app` of a larger build, and has one class of JUnit 5 for each test. */
export function moduleSample(check: string, buildFiles: Files): Sample {
  const write = ({ name, input, result }: Case): [string, string] => [
    `app/src/test/java/Twice${input}Test.java`,
    `import org.junit.jupiter.api.*;\n\nclass Twice${input}Test {\n  @Test\n  void ${name}() {\n    Assertions.assertEquals(${result}, Twice.of(${input}));\n  }\n}\n`,
  ];
  return doublingSample({
    check,
    names: ['doublesTwo', 'doublesThree'],
    files: (expression) => ({
      ...buildFiles,
      '.gitignore': 'target\nbuild\n.gradle\n',
      'app/src/main/java/Twice.java': `class Twice {\n  static int of(int n) { return ${expression}; }\n}\n`,
    }),
    tests: (cases) => Object.fromEntries(cases.map(write)),
  });
}
