import { expect, test } from 'vitest';
import { startSignInLink } from './sign-in-link.ts';

test('the short address leads to the current full address, and any other path to nothing', async () => {
  let target = 'http://127.0.0.1:8080/#token=old';
  await using link = await startSignInLink(() => target);
  expect(link.url.length).toBeLessThan(60);
  target = 'http://127.0.0.1:8080/#token=new';
  const found = await fetch(link.url, { redirect: 'manual' });
  expect([found.status, found.headers.get('location')]).toEqual([302, target]);
  const guessed = await fetch(new URL('/guessed', link.url), { redirect: 'manual' });
  expect([guessed.status, guessed.headers.get('location')]).toEqual([404, null]);
});
