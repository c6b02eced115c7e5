import { type Sample } from '../../sample.ts';

const testFile = (name: string, assertion: string): string =>
  `const total = require('./total.js');\nconst assert = require('node:assert');\nconst test = require('node:test');\n\ntest('${name}', () => {\n  assert.equal(${assertion});\n});\n`;
const source = (start: string): string =>
  `const isNumber = require('is-number');\n\nmodule.exports = (prices) => prices.filter(isNumber).reduce((a, b) => a + b${start});\n`;

/** Returns a project with one dependency, further fields of its package.json, and further files. */
export function packageJsonSample(check: string, fields: object = {}, files: Sample['base'] = {}): Sample {
  const manifest = {
    name: 'cart',
    scripts: { test: 'node --test' },
    dependencies: { 'is-number': '7.0.0' },
    ...fields,
  };
  return {
    base: {
      '.gitignore': 'node_modules\n.yarn\n.pnp.*\n',
      'package.json': `${JSON.stringify(manifest, null, 2)}\n`,
      'total.js': source(''),
      'sum.test.js': testFile('adds prices', 'total([1, 2]), 3'),
      ...files,
    },
    test: { 'empty.test.js': testFile('an empty cart costs 0', 'total([]), 0') },
    fix: { 'total.js': source(', 0') },
    testName: 'an empty cart costs 0',
    check,
  };
}
