import { TEST_FUNCTION } from '../conventions.ts';
import { type TestSyntax } from '../language.ts';

/** PHPUnit. */
export const tests: TestSyntax = {
  declarations: TEST_FUNCTION,
  attributes: [[/^\s*#\[/, "#[DataProvider('carts')]"]],
  testAttributes: [[/#\[[tT]est\w*\b/, '#[Test]']],
  skips: [[/\bmarkTestSkipped\(/, '$this->markTestSkipped();']],
};
