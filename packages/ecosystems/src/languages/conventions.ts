/** What test frameworks of many languages have in common. */
import { type Comments } from './language.ts';
import { type Patterns } from './patterns.ts';

export const HASH_COMMENTS: Comments = { line: '#', directives: [[/#!/, '#!/bin/sh']] };

/** The compiler skips the code between `#if 0` and the next branch, as it skips a comment. */
export function withoutDisabledCode(text: string): string {
  const disabled = /^[ \t]*#\s*if 0\b[^]*?(?=^[ \t]*#\s*(?:endif|else))/gm;
  return text.replaceAll(disabled, (code) => `#if 0${code.replaceAll(/./g, '')}`);
}

export const TEST_CLASS_FILE: Patterns = [
  [/(?:\w(?:Tests?|Spec|TestCase)|[a-z\d]IT|^Test[A-Z]\w*)\.\w+$/, 'CartTest.java'],
];
/** The excluded words, such as "latest", end in "test" by chance. */
export const TEST_PROGRAM_FILE: Patterns = [
  [/^(?!(?:la|con|at|pro|fas|shor|grea)test\.)\w*[tT]ests?\.(?:c|cc|cpp|cxx|sh)$/, 'xmltest.cpp'],
];

/** These patterns apply to every file, beside those of its language. */
export const COMPILE_ERRORS: Patterns = [
  [/\d\)?:? (?:- )?(?:fatal )?error\b/, 'cart.c:3:5: error: unknown type name'],
];

/**
 * The small check for code that no grammar reads. Each group has the name of a capture of the query files. The patterns see the code without
 * comments, and with `_` for each character inside of a string.
 */
export const GUESSES: Patterns = [
  [
    /^[ \t]*(?<attribute>(?<prefix>@(?!test )[\w.]+(?:\([^()]*\))?|[#@]\[.*\]|\[[A-Z]\w*[(\]].*))$/,
    '@Ignore',
  ],
  [/(?<test>@\[?(?:[\w.]*\.)?\w*Test(?:Factory)?\b|#\[(?:\w+::)*test\b|\[(?:Fact|Theory)\b)/, '@Test'],
  [/\b(?<function>void|fn|fun|def|func|function|sub) +(?<name>`_+`|\w+)/, 'fun adds() {'],
  [/\b(?:void|def|func|function) +(?<test>test\w+|\w+_(?:test|should_\w+))\b/, 'func testAdds() {'],
  [
    /^[ \t]*(?<test>[xf]?(?:it|test|specify|scenario|example))(?:\.\w+)*[( ]\s*(?<name>["'`]_*.)/,
    'test "_" do',
  ],
  [/^[ \t]*(?:[a-z]+ )*?(?<group>class|object|defmodule|describe|context|suite|group)\b/, 'class CartTest {'],
  [/^[ \t]*(?<import>package|import|from|use|using|require) /, 'import shop.Cart'],
  [
    /(?<skip>@(?:Disabled\w*|Enabled(?:If|On)\w*|Ignore|[sS]kip\w*|tag :skip)\b|#\[(?:ignore|should_panic))/,
    '@Ignore',
  ],
  [
    /(?<skip>\b(?:it|test|describe|context|suite|t|mark|pytest)\.(?:[sS]kip\w*|todo|xfail)\b|\b(?:assume(?:True|False|That)|XCTSkip\w*|skipTest)\()/,
    'it.skip(',
  ],
  [/(?<skip>\b(?:skip|todo|pending): *(?! |false|\d)|@Test\(.*enabled *= *false)/, "test('_', skip: true)"],
  [
    /^[ \t]*(?<skip>x(?:it|describe|test|context|specify)\b|(?:skip|pending)(?=$| ?['"(]| (?:if|unless) ))/,
    'skip "_"',
  ],
  [
    /(?<focus>\b(?:it|test|describe|context|suite)\.only\b|\bf(?:it|describe|context)(?=[ (]+['"`])|\b(?:only|focus|solo): *true)/,
    "fit('_', () => {",
  ],
  [/\b(?<caught>try|rescue)\b(?= *(?:\{|:|do$|$))/, 'try {'],
  [/\bfor\b.*? (?:in|of|<-|:) (?<cases>\[[^;]{0,5000}?\](?=\)? *(?:\{|do\b))|[\w.]+)/, 'for n in [1, 2] {'],
  [/\.each\((?<cases>\[[^;]{0,5000}?\](?=\)\()|\w+)/, 'it.each(rows)('],
  [/(?<cases>\w+|\[.*\])\.(?:forEach|each)\b/, 'cases.forEach {'],
  [/\} *(?<clause>else|catch|finally)\b/, '} else {'],
  [
    /\b(?:if|elif|elsif|unless) +(?<condition>\((?:[^()\n]|\([^()\n]*\))*\)|.+?(?= \{| do$| then$|:$))/,
    'if (a) {',
  ],
  [/\bif \((?:[^()\n]|\([^()\n]*\))*\) (?<statement>\w.*)/, 'if (slow) return'],
  [/\{ (?<statement>[^{}\n]+) \}/, 'items.forEach { check(it) }'],
  [/(?<![\w.])(?<call>[\w.]+)(?=!?\(| [({])/, 'assertEquals(3, total)'],
  [/^[ \t]*(?<assertion>(?:assert|refute)\w*) /, 'assert total == 3'],
  [
    /(?<assertion>\.should|\bt\.(?:is|not|ok|true|false)\b)|\b(?<failure>throw) (?:new )?\w*Error/,
    'total.shouldBe(3)',
  ],
];
