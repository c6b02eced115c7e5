import { type Sample } from '../../sample.ts';
import { scriptSample } from '../sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  scriptSample(
    'mocha',
    { mocha: '10.8.2' },
    `const assert = require('assert');`,
    ({ name, input, result }) => `it('${name}', () => {\n  assert.equal(double(${input}), ${result});\n});`,
  ),
];
