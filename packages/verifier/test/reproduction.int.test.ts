import { expect, test } from 'vitest';
import { reproduce } from '../src/reproduction/reproduce.ts';
import { checksOf, TestRepository } from '@whoosh/workspace/testing';
import { verifierOf } from './open-verifier.ts';

const testOf = (line: string, name = 'minus') => ({
  [`test/${name}.test.js`]: `const assert = require('node:assert');\nconst lib = require('../lib.js');\nrequire('node:test')('${name}', () => {\n  ${line};\n});\n`,
});

test.each([
  ['that is killed', `process.kill(process.ppid, 'SIGKILL')`, 'SIGKILL'],
  ['in a suite where nothing passes', 'assert.equal(lib.abs(-1), 1)', 'No test passes'],
])('a test %s reproduces nothing', async (_, line, note) => {
  await using origin = await TestRepository.create(
    { checks: checksOf([`'${process.execPath}' --test`]) },
    {
      'lib.js': `exports.abs = () => { throw new Error('no licence'); };\n`,
      ...testOf('assert.equal(lib.abs(1), 1)', 'one'),
    },
  );
  const commits = { base: origin.main, head: origin.commit(testOf(line)) };
  const toPatch = () => Promise.resolve({ diff: line, notices: [] });
  expect(await reproduce(verifierOf(origin), commits, { toPatch })).toMatchObject({
    verdict: 'unknown',
    note: expect.stringContaining(note),
  });
});
