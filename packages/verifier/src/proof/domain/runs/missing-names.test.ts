import { expect, test } from 'vitest';
import { divideChange } from '../change/change.ts';
import { lacksName } from './missing-names.ts';

test.each([
  ['src/shop/_rates.py', "ImportError: cannot import name '_rates' from 'shop'", true],
  ['src/shop/rates/__init__.py', "AttributeError: module 'shop' has no attribute 'rates'", true],
  ['src/shop/rates/__init__.py', "ModuleNotFoundError: No module named 'shop.rates'", true],
  ['src/rates/index.js', "Error: Cannot find module '../src/rates'", true],
  ['src/shop/_rates.py', "AttributeError: 'NoneType' object has no attribute 'total'", false],
])('with the new file %s, %j lacks only a name: %s', (path, error, expected) => {
  const change = divideChange([{ path, before: undefined, after: 'VALUE = 1\n' }], {
    commands: 'pytest',
    areNew: false,
  });
  expect(lacksName(error, change, [])).toBe(expected);
});

test.each([
  ['gets a default', 'def fee(rate=1):\n  pass\nfee()\n', true],
  ['is now called rightly', 'def fee(rate):\n  pass\nfee(1)\n', false],
])('a missing argument of a function that %s shows only new code: %j', (_, after, expected) => {
  const files = [
    { path: 'fee.py', before: 'def fee(rate):\n  pass\nfee()\n', after },
    { path: 'test_fee.py', before: '', after: 'assert fee()' },
  ];
  const error = "TypeError: fee() missing 1 required positional argument: 'rate'";
  expect(lacksName(error, divideChange(files, { commands: '', areNew: false }), [])).toBe(expected);
});
