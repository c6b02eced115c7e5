import { DECORATOR, TEST_BLOCK, TEST_DEF, TEST_FUNCTION } from '../conventions.ts';
import { type TestSyntax } from '../language.ts';

/** JUnit and TestNG. */
export const tests: TestSyntax = {
  declarations: [...TEST_DEF, ...TEST_BLOCK, ...TEST_FUNCTION],
  attributes: DECORATOR,
  testAttributes: [[/@(?:[\w.]*\.)?(?:\w*Test|TestFactory)\b/, '@ParameterizedTest']],
  skips: [
    [/@(?:Disabled\w*|Enabled(?:If|On)\w*|Ignore)\b/, '@Disabled'],
    [/@Test\(.*enabled *= *false/, '@Test(enabled = false)'],
    [/\bassume(?:True|False|That)\(/, 'assumeTrue(isLinux);'],
  ],
  compileErrors: [
    [/^\[ERROR\].*:\[\d/, '[ERROR] /shop/CartTest.java:[4,5] cannot find symbol'],
    [/^e: /, 'e: file:///shop/CartTest.kt:4:5 Unresolved reference'],
  ],
};
