import { type Sample } from '../../sample.ts';
import { scriptSample } from '../sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  scriptSample(
    'tape test/*.js',
    { tape: '5.9.0' },
    `const test = require('tape');`,
    ({ name, input, result }) =>
      `test('${name}', (t) => {\n  t.equal(double(${input}), ${result});\n  t.end();\n});`,
  ),
];
