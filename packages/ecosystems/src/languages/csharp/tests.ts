import { TEST_FUNCTION } from '../conventions.ts';
import { type TestSyntax } from '../language.ts';

/** xUnit, NUnit and MSTest. */
export const tests: TestSyntax = {
  declarations: TEST_FUNCTION,
  attributes: [[/^\s*\[[A-Z]\w*[\](]/, '[InlineData(1)]']],
  testAttributes: [[/\[(?:Fact|Theory|Test\w*)\b/, '[Fact]']],
  skips: [[/\[Ignore\b|\bSkip = "|\bAssert\.Skip\(/, '[Fact(Skip = "later")]']],
};
