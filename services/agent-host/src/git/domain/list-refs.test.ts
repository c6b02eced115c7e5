import { expect, test } from 'vitest';
import { listRefsRequest, readListedRefs } from './list-refs.ts';

const ID = 'a'.repeat(40);

test('the length of a packet counts bytes', () => {
  expect(listRefsRequest(['refs/heads/é'])).toBe(
    '0014command=ls-refs\n0001001dref-prefix refs/heads/é\n0000',
  );
});

test('a complete list is read, also an empty one', () => {
  expect(readListedRefs(`003d${ID} refs/heads/main\n0000`)).toEqual(new Map([['refs/heads/main', ID]]));
  expect(readListedRefs('0000')).toEqual(new Map());
});

test.each(['', `003d${ID} refs/heads/main\n`, '000dERR nope\n0000', '<html>'])('%j is no list', (answer) => {
  expect(readListedRefs(answer)).toBeUndefined();
});
