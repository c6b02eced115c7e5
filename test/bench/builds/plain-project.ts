import { type Project } from './project.ts';

const testFile = (name: string, assertion: string) =>
  `import assert from 'node:assert';\nimport test from 'node:test';\nimport * as fees from '../fees.js';\n\ntest('${name}', () => {\n  ${assertion};\n});\n`;

/** The short form takes this project, because it needs neither a compiler nor a registry. */
export const plainProject: Project = {
  title: 'plain JavaScript',
  description: 'A JavaScript module has no dependencies.',
  files: {
    'package.json': JSON.stringify({ name: 'fees', type: 'module', scripts: { test: 'node --test' } }),
    'fees.js': 'export const FEE1 = 0;\nexport const FEE2 = 0;\n',
    'test/fees.test.js': testFile('has two fees', 'assert.equal(Object.keys(fees).length, 2)'),
  },
  source: 'fees.js',
  test: (fee) => ({
    path: `test/fee${fee}.test.js`,
    text: testFile(`charges fee ${fee}`, `assert.equal(fees.FEE${fee}, 5)`),
  }),
  suite: 'node --test',
  only: (fee) => `node --test test/fee${fee}.test.js`,
};
