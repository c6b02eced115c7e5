import { type Sample } from '../../sample.ts';
import { scriptSample } from '../sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  scriptSample(
    'ava',
    { ava: '6.2.0' },
    `const test = require('ava');`,
    ({ name, input, result }) => `test('${name}', (t) => {\n  t.is(double(${input}), ${result});\n});`,
  ),
];
