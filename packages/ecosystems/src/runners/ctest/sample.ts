import { type Sample } from '../../sample.ts';
import { doublingSample, oneFile } from '../sample-project.ts';

/** The change also registers its test in a build file. */
export const SAMPLES: readonly Sample[] = [
  doublingSample({
    check: 'cmake -B build && cd build && ctest',
    names: ['test_two', 'test_three'],
    files: (expression) => ({
      '.gitignore': 'build\n',
      'CMakeLists.txt':
        'cmake_minimum_required(VERSION 3.20)\nproject(double NONE)\nenable_testing()\nadd_subdirectory(tests)\n',
      'double.sh': `n=$1\necho $((${expression}))\n`,
    }),
    tests: (cases) => ({
      ...oneFile(
        'tests/CMakeLists.txt',
        '',
        ({ name }) =>
          `add_test(NAME ${name} COMMAND sh tests/${name}.sh WORKING_DIRECTORY \${CMAKE_SOURCE_DIR})`,
      )(cases),
      ...Object.fromEntries(
        cases.map(({ name, input, result }) => [
          `tests/${name}.sh`,
          `[ "$(sh double.sh ${input})" = ${result} ]\n`,
        ]),
      ),
    }),
  }),
];
