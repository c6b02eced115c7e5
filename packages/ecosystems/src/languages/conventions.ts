/** What test frameworks of many languages have in common. */
import { type Comments, type TestSyntax } from './language.ts';
import { type Patterns } from './patterns.ts';

/** A title in any kind of quotes, as a part of a pattern. */
export const TITLE = String.raw`(?<quote>['"\x60])(?<name>(?:\\.|(?!\k<quote>).)*)\k<quote>`;

export const HASH_COMMENTS: Comments = { line: '#', directives: [[/#!/, '#!/bin/sh']] };
export const SLASH_COMMENTS = {
  line: '//',
  blocks: [{ start: /^\/\*(?!.*\*\/.)/, end: /\*\// }],
} as const satisfies Comments;
export const PREPROCESSOR_COMMENTS: Comments = {
  line: '//',
  blocks: [...SLASH_COMMENTS.blocks, { start: /^#\s*if 0\b/, end: /^#\s*(?:endif|else)/ }],
};

export const TEST_CLASS_FILE: Patterns = [
  [/(?:\w(?:Tests?|Spec|TestCase)|[a-z\d]IT|^Test[A-Z]\w*)\.\w+$/, 'CartTest.java'],
];
/** The excluded words, such as "latest", end in "test" by chance. */
export const TEST_PROGRAM_FILE: Patterns = [
  [/^(?!(?:la|con|at|pro|fas|shor|grea)test\.)\w*[tT]ests?\.(?:c|cc|cpp|cxx|sh)$/, 'xmltest.cpp'],
];

export const TEST_DEF: Patterns = [[/^\s*(?:async )?def (?<name>test\w*)/, 'def test_total(self):']];
export const TEST_FUNCTION: Patterns = [
  [
    /^\s*(?:(?:public|static|const) )*(?:void|int|bool|char|func|function|TEST)[ *]+(?<name>test\w+|\w+_(?:test|should_\w+))\s*\([^;]*(?:\{.*)?$/,
    'static void test_total(void) {',
  ],
  [/^(?<name>test\w+) ?\(\) *\{?$/, 'test_total() {'],
];
export const TEST_BLOCK: Patterns = [
  [
    new RegExp(String.raw`^\s*(?:[xf]?(?:it|specify|scenario|example)|@?test) ${TITLE}.*(?:\bdo\b|\{)`),
    "it 'adds' do",
  ],
];
export const DECORATOR: Patterns = [[/^\s*@(?!test )[\w.]+/, '@Timeout(5)']];

/** These patterns apply to every file, beside those of its language. */
export const COMMON_SYNTAX: TestSyntax = {
  titledCalls: [
    [
      /^\s*(?:await )?(?:(?:t|tap|Deno|QUnit)\.)?[xf]?(?:it|test|specify)(?!\.(?:describe|before|after|use|step|extend|set))(?:\.\w+)*\s*[(`<]/,
      "test('adds', () => {",
    ],
  ],
  functions: [
    [
      /\b(?:void|fn|fun|def|Task|function|[A-Z]\w*<.*>) +(?:`(?<name>[^`]+)`|(?<name>\w+))\s*[(<]/,
      'void adds() {',
    ],
  ],
  groups: [
    [
      /^\s*(?:(?:public|final|static|export|abstract) )*(?:class|namespace|object|describe|context|suite)\b/,
      'public class CartTest {',
    ],
  ],
  skips: [
    [/^\s*x(?:it|describe|test|context|specify)\b/, "xit('adds', () => {"],
    [/^\s*(?:skip|pending)(?:$| ['"(]| (?:if|unless) )/, 'skip "later"'],
  ],
  focuses: [[/^\s*f(?:it|describe|context)[ (]+['"`]/, "fit('adds', () => {"]],
  earlyEnds: [[/^\s*(?:return|exit 0);?$/, 'return;']],
  assertions: [
    [/(?<![\w'"])(?:assert\w*(?:[.!( ]|$)|Assert\w*[.(]|refute\w*[ (])/, 'assertEquals(3, total);'],
    [/(?<![\w'"])(?:expect\w*(?:\.\w+)? ?[({]|(?:verify|check)\w*\()/, 'expect(total).toBe(3);'],
    [/(?<![\w'"])[A-Z_]*(?:ASSERT|EXPECT|CHECK|REQUIRE)[A-Z_\d]*\(/, 'EXPECT_EQ(3, total);'],
    [/(?<![\w'"])(?:[A-Z]\w*Test\( ?"|t\.\w*[eE]qual\()/, 'XMLTest("adds", 3, total);'],
    [
      /^(?:await )?(?:\w*[eE]quals?|eq_?|ok_?|match|throws|rejects|is(?:True|False|Nil|NoErr\w*))\((?:"")?\)$/,
      'strictEqual()',
    ],
    [/\.(?:should|must_|wont_)/, 'total.should.equal(3)'],
  ],
  failures: [
    [/\bfail\w*[( ]|\bthrow new \w*Error/, 'fail("no error");'],
    [/\bexit[ (]1\b|\breturn 1;/, 'exit(1);'],
  ],
  imports: [
    [
      /^\s*(?:import|from|use|using|#include|require(?:_relative)?) |= require\(/,
      'import assert from "assert"',
    ],
  ],
  compileErrors: [[/\d\)?:? (?:- )?(?:fatal )?error\b/, 'cart.c:3:5: error: unknown type name']],
};
