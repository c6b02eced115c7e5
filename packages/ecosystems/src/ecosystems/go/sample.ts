import { type Sample } from '../../sample.ts';

const source = (result: string): string =>
  `package cart\n\nfunc Double(n int) int {\n\treturn ${result}\n}\n`;
const testFile = (name: string, n: number): string =>
  `package cart\n\nimport "testing"\n\nfunc ${name}(t *testing.T) {\n\tif Double(${n}) != ${2 * n} {\n\t\tt.Fatal("wrong result")\n\t}\n}\n`;

export const SAMPLES: readonly Sample[] = [
  {
    base: {
      'go.mod': 'module cart\n\ngo 1.21\n',
      'cart.go': source('n + 2'),
      'two_test.go': testFile('TestTwo', 2),
    },
    test: { 'three_test.go': testFile('TestThree', 3) },
    fix: { 'cart.go': source('n * 2') },
    testName: 'TestThree',
    check: 'go test ./...',
  },
];
