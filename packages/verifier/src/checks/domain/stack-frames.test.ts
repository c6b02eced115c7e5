import { expect, test } from 'vitest';
import { textOf } from './outcome.ts';

test.each([
  ['at total (file:///srv/work/checkout/src/cart.js:3:9)', 'at total (src/cart.js:3:9)'],
  ['File "/srv/work/checkout/cart.py", line 3', 'File "cart.py", line 3'],
  ['at /srv/work/home/.cargo/lib.rs:7', 'at ~/.cargo/lib.rs:7'],
  ["Cannot find module '/srv/work/checkout/cart.js'", "Cannot find module '/srv/work/checkout/cart.js'"],
])('the output %j becomes %j', (wholeOutput, expected) => {
  const run = { wholeOutput, reports: [], checkout: '/srv/work/checkout', home: '/srv/work/home' };
  expect(textOf(run)).toBe(expected);
});
