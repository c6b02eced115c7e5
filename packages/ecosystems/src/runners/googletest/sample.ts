import { type Sample } from '../../sample.ts';
import { doublingSample, oneFile } from '../sample-project.ts';

/** The machine must have GoogleTest. */
export const SAMPLES: readonly Sample[] = [
  doublingSample({
    check: 'g++ twice_test.cc -lgtest -lgtest_main -o run_tests && ./run_tests',
    names: ['Two', 'Three'],
    files: (expression) => ({
      '.gitignore': 'run_tests\n',
      'twice.h': `inline int twice(int n) { return ${expression}; }\n`,
    }),
    tests: oneFile(
      'twice_test.cc',
      '#include <gtest/gtest.h>\n#include "twice.h"',
      ({ name, input, result }) => `TEST(Twice, ${name}) {\n  EXPECT_EQ(twice(${input}), ${result});\n}`,
    ),
  }),
];
