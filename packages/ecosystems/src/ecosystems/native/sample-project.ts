import { type Sample } from '../../sample.ts';

const source = (result: string): string => `int twice(int n) {\n  return ${result};\n}\n`;
const testFile = (name: string, n: number): string => `#include <stdio.h>

int twice(int n);

int main(void) {
  int failed = twice(${n}) != ${2 * n};
  printf("TAP version 13\\n%s 1 - ${name}\\n1..1\\n", failed ? "not ok" : "ok");
  return failed;
}
`;

/** @param files must build each file of `tests/` with `cart.c`, and run it */
export function nativeSample(check: string, files: Sample['base']): Sample {
  return {
    base: {
      '.gitignore': '*.out\n',
      'cart.c': source('n + 2'),
      'tests/test_two.c': testFile('test_two', 2),
      ...files,
    },
    test: { 'tests/test_three.c': testFile('test_three', 3) },
    fix: { 'cart.c': source('n * 2') },
    testName: 'test_three',
    check,
  };
}
