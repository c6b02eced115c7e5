import { type Sample } from '../../sample.ts';
import { doublingSample, oneFile } from '../sample-project.ts';

/** The machine must have Ruby with Minitest. */
export const SAMPLES: readonly Sample[] = [
  doublingSample({
    check: 'rake test',
    names: ['test_two', 'test_three'],
    files: (expression) => ({
      Rakefile: "require 'rake/testtask'\nRake::TestTask.new { |task| task.pattern = 'test/*_test.rb' }\n",
      'lib/twice.rb': `def twice(n)\n  ${expression}\nend\n`,
    }),
    tests: oneFile(
      'test/twice_test.rb',
      `require 'minitest/autorun'\nrequire 'twice'\n\nclass TwiceTest < Minitest::Test`,
      ({ name, input, result }) => `  def ${name}\n    assert_equal ${result}, twice(${input})\n  end`,
      'end\n',
    ),
  }),
];
