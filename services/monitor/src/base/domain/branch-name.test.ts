import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { branchName } from './branch-name.ts';

const anyText = fc.string({ unit: fc.nat(0xffff).map((code) => String.fromCharCode(code)) });

describe('the name of a branch', () => {
  test.each([
    { title: 'Add retry', name: 'whoosh/7-add-retry' },
    { title: 'Add retry', attempt: 2, name: 'whoosh/7-add-retry.2' },
    { title: 'Größe: prüfen!', name: 'whoosh/7-grosse-prufen' },
    { title: '修正', name: 'whoosh/7' },
    { title: '../../main.lock', name: 'whoosh/7-main-lock' },
    {
      title: 'Refund the customer when the payment provider fails twice',
      name: 'whoosh/7-refund-the-customer-when-the-payment',
    },
  ])('of "$title" is $name', ({ title, attempt = 1, name }) => {
    expect(branchName(7, title, attempt)).toBe(name);
  });

  test('property: git accepts it, and two attempts or issues never share it', async () => {
    await fc.assert(
      fc.property(anyText, fc.integer({ min: 1, max: 99 }), (title, attempt) => {
        const name = branchName(7, title, attempt);
        expect(name).toMatch(/^whoosh\/7(-[a-z0-9]+)*(\.[0-9]+)?$/);
        expect(name.length).toBeLessThan(60);
        expect(branchName(7, title, attempt + 1)).not.toBe(name);
        expect(branchName(77, title, attempt)).not.toBe(name);
      }),
    );
  });
});
