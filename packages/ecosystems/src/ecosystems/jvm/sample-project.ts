import { type Sample } from '../../sample.ts';
import { wrapperOr } from './project.ts';

const source = (result: string): string =>
  `public class Cart {\n  static int twice(int n) {\n    return ${result};\n  }\n}\n`;
const testFile = (name: string, n: number): string =>
  `import org.junit.Assert;\nimport org.junit.Test;\n\npublic class ${name}Test {\n  @Test\n  public void doubles${name}() {\n    Assert.assertEquals(${2 * n}, Cart.twice(${n}));\n  }\n}\n`;

/** Returns a project with JUnit 4, without and with a wrapper. The wrapper starts the installed tool, where a real one would download it. */
export function javaSamples(tool: string, args: string, files: Sample['base']): Sample[] {
  const plain: Sample = {
    base: {
      '.gitignore': 'target\nbuild\n.gradle\n',
      'src/main/java/Cart.java': source('n + 2'),
      'src/test/java/TwoTest.java': testFile('Two', 2),
      ...files,
    },
    test: { 'src/test/java/ThreeTest.java': testFile('Three', 3) },
    fix: { 'src/main/java/Cart.java': source('n * 2') },
    testName: 'doublesThree',
    check: `${tool} ${args}`,
  };
  const base = { ...plain.base, [`${tool}w`]: `#!/bin/sh\nexec ${tool} "$@"\n` };
  return [plain, { ...plain, base, check: `${wrapperOr(`${tool}w`, tool)} ${args}` }];
}
