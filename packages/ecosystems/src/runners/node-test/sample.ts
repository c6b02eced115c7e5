import { type Sample } from '../../sample.ts';
import { scriptSample } from '../sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  scriptSample(
    'node --test --test-reporter=tap',
    {},
    `const assert = require('assert');\nconst { it } = require('node:test');`,
    ({ name, input, result }) => `it('${name}', () => {\n  assert.equal(double(${input}), ${result});\n});`,
  ),
];
