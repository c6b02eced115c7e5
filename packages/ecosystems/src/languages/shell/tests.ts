import { TEST_BLOCK, TEST_FUNCTION } from '../conventions.ts';
import { type TestSyntax } from '../language.ts';

/** Bats, shUnit2 and plain scripts. */
export const tests: TestSyntax = {
  declarations: [...TEST_BLOCK, ...TEST_FUNCTION],
  assertingCommands: [
    [/^\s*(?:if |! )*(?:\[\[? |test |grep -\w*q|diff |cmp )/, '[ "$(total)" = 3 ]'],
    [/^\s*(?:check|expect)\w* /, 'expect_output 3'],
  ],
};
