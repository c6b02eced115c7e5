import { DECORATOR, TEST_DEF } from '../conventions.ts';
import { type TestSyntax } from '../language.ts';

/** pytest and unittest. */
export const tests: TestSyntax = {
  declarations: TEST_DEF,
  attributes: DECORATOR,
  skips: [
    [/\b(?:mark|pytest)\.(?:skip|skipif|xfail|importorskip)\b/, '@pytest.mark.xfail'],
    [/@(?:unittest\.)?(?:skip\w*|expectedFailure)\b/, '@unittest.skip("later")'],
    [/\b[sS]kipTest\b|__test__ = False/, 'self.skipTest("later")'],
  ],
  earlyEnds: [[/^\s*sys\.exit\(0?\);?$/, 'sys.exit(0)']],
  assertions: [
    [/\bpytest\.(?:raises|warns)/, 'with pytest.raises(ValueError):'],
    [/^with raises\(/, 'with raises(ValueError):'],
  ],
  failures: [[/\braise AssertionError/, 'raise AssertionError("no error")']],
  importStatements: [
    [/^from (?<module>\S+) import (?:\([^)]*\)|.*)/, 'from shop.cart import total'],
    [/^import (?<module>[\w.]+)(?: as .*|$)/, 'import shop.cart as cart'],
  ],
};
