import { TEST_BLOCK, TEST_DEF } from '../conventions.ts';
import { type TestSyntax } from '../language.ts';

/** RSpec and Minitest. */
export const tests: TestSyntax = {
  declarations: [...TEST_DEF, ...TEST_BLOCK, [/^\s*(?<name>x?it \{.*)/, 'it { is_expected.to be_empty }']],
  skips: [[/(?:^|[{,]) *(?:skip|pending): *(?! |false)/, "it 'adds', skip: true do"]],
  focuses: [[/, *(?:focus: *true|:focus\b)/, "it 'adds', :focus do"]],
  assertions: [[/\bis_expected\b/, 'is_expected.to eq(3)']],
};
