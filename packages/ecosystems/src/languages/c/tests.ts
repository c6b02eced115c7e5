import { TEST_FUNCTION, TITLE } from '../conventions.ts';
import { type TestSyntax } from '../language.ts';

/** GoogleTest, Catch2, doctest, Check, Boost.Test, Unity, MinUnit and GLib. */
export const tests: TestSyntax = {
  declarations: [
    [/^\s*(?:TYPED_)?TEST(?:_[FP])?\(\w+, *(?:DISABLED_)?(?<name>\w+)\)/, 'TEST_F(Cart, Adds) {'],
    [new RegExp(String.raw`^\s*(?:TEST_CASE|SCENARIO)\(${TITLE}`), 'TEST_CASE("adds") {'],
    [/^\s*(?:START_TEST|TEST|BOOST_AUTO_TEST_CASE)\((?<name>\w+)\)(?!;)/, 'START_TEST(adds)'],
    ...TEST_FUNCTION,
  ],
  skips: [[/\bDISABLED_\w|\b(?:GTEST_SKIP|TEST_IGNORE\w*)\(/, 'TEST(Cart, DISABLED_Adds) {']],
  assertions: [
    [/\b(?:debug|mu|ck|g)_assert\w*(?:[( ]|$)/, 'ck_assert_int_eq(total, 3);'],
    // Without this line in `main`, a test does not run.
    [/\bRUN_TEST\(/, 'RUN_TEST(test_adds);'],
  ],
};
