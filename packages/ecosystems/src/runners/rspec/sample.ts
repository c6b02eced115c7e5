import { type Sample } from '../../sample.ts';
import { doublingSample, oneFile } from '../sample-project.ts';

/** The machine must have RSpec. */
export const SAMPLES: readonly Sample[] = [
  doublingSample({
    check: 'rspec',
    files: (expression) => ({ 'lib/twice.rb': `def twice(n)\n  ${expression}\nend\n` }),
    tests: oneFile(
      'spec/twice_spec.rb',
      `require 'twice'\n\ndescribe 'twice' do`,
      ({ name, input, result }) => `  it '${name}' do\n    expect(twice(${input})).to eq(${result})\n  end`,
      'end\n',
    ),
  }),
];
