import { type TestSyntax } from '../language.ts';

/** The package `testing`, and Testify. */
export const tests: TestSyntax = {
  declarations: [
    [
      /^func (?:\([^)]*\) )?(?!TestMain\()(?<name>(?:Test|Fuzz|Example)\w*)\(/,
      'func TestTotal(t *testing.T) {',
    ],
  ],
  groups: [[/^import \($/, 'import (']],
  skips: [
    [/\.Skip(?:f|Now)?\(/, 't.Skip("later")'],
    [/^\/\/(?:go:| ?\+)build/, '//go:build never'],
    [/(?:^|[{,])\s*skip: *(?:true|")/, '{name: "empty", skip: true},'],
  ],
  assertions: [
    [/\brequire\.[A-Z]/, 'require.NoError(t, err)'],
    [
      /^(?:s|suite|is|r|a)\.(?:Require\(\)\.)?(?:Not?)?(?:Equal|Err|True|False|Nil|Contains|Len|Empty)\w*\(/,
      's.Equal(3, total)',
    ],
    [/^(?:g\.)?Expect\(/, 'Expect(total).To(Equal(3))'],
  ],
  outputComments: [[/^\/\/ ?(?:Unordered o|O)utput:/, '// Output: 3']],
  failures: [[/\b(?:[tbf]|t[bt\d])\.(?:Error|Fatal|Fail)\w*\(/, 't.Errorf("got %d", total)']],
  compileErrors: [[/\.go:\d+:\d+: /, './cart_test.go:3:5: undefined: Total']],
};
