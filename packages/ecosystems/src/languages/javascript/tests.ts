import { TEST_FUNCTION } from '../conventions.ts';
import { type TestSyntax } from '../language.ts';

const INLINE_REQUIRE = [
  /^\s*require\(['"](?:node:test|tape|ava)['"]\)(?:\.(?:test|it))?(?:\.(?:skip|todo|only))?\(/,
  "require('node:test')('adds', () => {",
] as const;

/** The `test` and `it` of nearly all frameworks are among the common conventions. */
export const tests: TestSyntax = {
  declarations: TEST_FUNCTION,
  titledCalls: [INLINE_REQUIRE],
  curriedCalls: [
    INLINE_REQUIRE,
    [/^[^(`]*\.(?:each|for|if|skipIf|runIf|todoIf)\b/, "test.each([1, 2])('adds %i', (n) => {"],
  ],
  skips: [
    [/\brequire\([^)]*\)\.(?:skip|todo)\(/, "require('node:test').skip('adds', () => {"],
    [
      /\b(?:it|test|describe|context|suite|t|this|ctx)(?:\.\w+)*\.(?:skip|if|skipIf|runIf|todo|todoIf|fixme|fails|failing)\b/,
      "it.skip('adds', () => {",
    ],
    [/[{,] *(?:skip|todo|pending): *(?! |false)/, "test('adds', { skip: true }, () => {"],
    [/^\s*(?:skip|todo): *(?:true|['"])/, "  skip: 'later',"],
  ],
  focuses: [
    [/\brequire\([^)]*\)\.only\(/, "require('node:test').only('adds', () => {"],
    [/\b(?:it|test|describe|context|suite|t)(?:\.\w+)*\.only\b/, "it.only('adds', () => {"],
    [/, *\{ *only: *true/, "test('adds', { only: true }, () => {"],
  ],
  earlyEnds: [[/^\s*process\.exit\(0?\);?$/, 'process.exit(0);']],
  assertions: [
    [
      /\bt\.(?:ok|notOk|is|not|true|false|\w*[sS]ame|match\w*|throws\w*|rejects|truthy|falsy|like|regex|notThrows\w*|snapshot)\(/,
      't.is(total, 3);',
    ],
  ],
  importStatements: [
    [/^import\b[^;'"]*['"](?<module>[^'"]+)['"];?/, "import { total } from './cart.js';"],
    [
      /^(?:const|let|var) [^=;]+= require\([^)'"]*['"](?<module>[^'"]+)['"][^)]*\)[.\w]*;?/,
      "const { total } = require('./cart');",
    ],
  ],
};
