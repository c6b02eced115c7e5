import { type Sample } from '../../sample.ts';
import { doublingSample, oneFile } from '../sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  doublingSample({
    check: 'deno test',
    files: (expression) => ({ '.dvmrc': '2\n', 'twice.js': `export const twice = (n) => ${expression};\n` }),
    tests: oneFile(
      'twice_test.js',
      `import assert from 'node:assert';\nimport { twice } from './twice.js';`,
      ({ name, input, result }) =>
        `Deno.test('${name}', () => {\n  assert.equal(twice(${input}), ${result});\n});`,
    ),
  }),
];
