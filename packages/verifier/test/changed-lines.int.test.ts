import { checksOf, TestRepository } from '@whoosh/workspace/testing';
import { expect, test } from 'vitest';
import { memoryStore, verifierOf, verifyChange } from './open-verifier.ts';

const functionOf = (name: string, value: number) =>
  `exports.${name} = (a) => {\n  a.x = ${value};\n  a.y = ${value};\n  a.z = ${value};\n};\n`;
const codeOf = (value: number) => ({
  'cart.js': functionOf('add', value) + functionOf('wipe', value),
  'store.js': functionOf('save', value),
  'page.html': `<p>${value}</p>`,
});
const TESTS = `const test = require('node:test');
test('adds', () => require('./cart.js').add({}));
test('saves', { skip: true }, () => require('./store').save({}));
`;

test('code of a skipped test is unknown, a deleted file is not, and only a measured pass is reused', async () => {
  await using origin = await TestRepository.create(
    { checks: checksOf(['node --test']) },
    { ...codeOf(1), 'old.js': 'run();\n', 'shop.test.js': TESTS },
  );
  const request = {
    base: origin.main,
    head: origin.commit({ ...codeOf(2), 'old.js': null }),
    proof: { title: 'Use 2' },
  };
  const store = memoryStore();
  const measure = async (hasCoverage: boolean) =>
    (await verifyChange(verifierOf(origin, { store, hasCoverage }), request)).proof?.coverage;
  expect(await measure(false)).toBeUndefined();
  const found = await measure(true);
  expect(found).toMatchObject({
    lines: 6,
    run: 3,
    blocks: [{ path: 'cart.js', line: 7, end_line: 9 }],
    unknown: ['page.html', 'store.js'],
    note: expect.stringContaining('"saves" does not run') as string,
  });
  expect(await measure(true)).toEqual(found);
  expect(origin.transcript.filter(({ status }) => status === 'running')).toHaveLength(2);
});
