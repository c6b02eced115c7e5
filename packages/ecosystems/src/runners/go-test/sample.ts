import { type Sample } from '../../sample.ts';
import { doublingSample, oneFile } from '../sample-project.ts';

/** The runner is behind a Makefile, and each test has a subtest. */
export const SAMPLES: readonly Sample[] = [
  doublingSample({
    check: 'make test',
    names: ['TestTwo', 'TestThree'],
    files: (expression) => ({
      Makefile: 'test:\n\tgo test -vet=off ./...\n',
      'go.mod': 'module double\n\ngo 1.21\n',
      'double.go': `package double\n\nfunc Of(n int) int { return ${expression} }\n`,
    }),
    tests: oneFile(
      'double_test.go',
      'package double\n\nimport "testing"',
      ({ name, input, result }) =>
        `func ${name}(t *testing.T) {\n\tt.Run("small", func(t *testing.T) {\n\t\tif Of(${input}) != ${result} {\n\t\t\tt.Fatal("wrong result")\n\t\t}\n\t})\n}`,
    ),
  }),
];
