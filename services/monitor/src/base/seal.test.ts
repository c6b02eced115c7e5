import { expect, test } from 'vitest';
import { Secret } from '@whoosh/lifecycle/config';
import { seal, unseal } from './seal.ts';

const key = new Secret('k'.repeat(32));

test('a sealed text can be read with its key only, and not after a change', () => {
  const sealed = seal('the token', key);
  expect(unseal(sealed, key)).toBe('the token');
  expect(sealed.includes('the token')).toBe(false);
  expect(seal('the token', key)).not.toEqual(sealed);
  expect(() => unseal(sealed, new Secret('l'.repeat(32)))).toThrow('unable to authenticate');
  for (const position of [0, 12, 28]) {
    const changed = Buffer.from(sealed);
    changed[position] = (changed[position] ?? 0) ^ 1;
    expect(() => unseal(changed, key)).toThrow('unable to authenticate');
  }
});
