import { type Sample } from '../../sample.ts';
import { doublingSample, oneFile } from '../sample-project.ts';

/** The machine must have Ruby with Minitest. */
export const SAMPLES: readonly Sample[] = [
  doublingSample({
    check: 'ruby -Ilib test/twice_test.rb',
    names: ['test_two', 'test_three'],
    files: (expression) => ({ 'lib/twice.rb': `def twice(n)\n  ${expression}\nend\n` }),
    tests: oneFile(
      'test/twice_test.rb',
      `require 'minitest/autorun'\nrequire 'twice'\n\nclass TwiceTest < Minitest::Test`,
      ({ name, input, result }) => `  def ${name}\n    assert_equal ${result}, twice(${input})\n  end`,
      'end\n',
    ),
  }),
];
