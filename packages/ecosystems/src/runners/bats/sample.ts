import { type Sample } from '../../sample.ts';
import { doublingSample, oneFile } from '../sample-project.ts';

/** The machine must have Bats. */
export const SAMPLES: readonly Sample[] = [
  doublingSample({
    check: 'bats test',
    files: (expression) => ({ 'double.sh': `n=$1\necho $((${expression}))\n` }),
    tests: oneFile(
      'test/double.bats',
      '',
      ({ name, input, result }) => `@test "${name}" {\n  [ "$(sh double.sh ${input})" = ${result} ]\n}`,
    ),
  }),
];
