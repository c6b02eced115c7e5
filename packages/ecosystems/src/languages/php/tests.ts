import { TEST_FUNCTION } from '../conventions.ts';
import { type TestSyntax } from '../language.ts';

/** PHPUnit. */
export const tests: TestSyntax = {
  declarations: [
    ...TEST_FUNCTION,
    // A longer comment with `@test` is not read, so the usual names of such tests stand for it.
    [
      /^\s*(?:final )?public function (?<name>(?:test|(?:it|should)[_A-Z])\w+)\(/,
      'public function it_adds()',
    ],
  ],
  attributes: [[/^\s*(?:#\[|\/\*\* @test )/, "#[DataProvider('carts')]"]],
  testAttributes: [[/#\[[tT]est\w*\b|\/\*\* @test /, '#[Test]']],
  skips: [[/\bmarkTest(?:Skipped|Incomplete)\(/, '$this->markTestSkipped();']],
};
