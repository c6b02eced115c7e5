import { expect, test } from 'vitest';
import { settingsOf } from './serve.ts';

test.each([
  { isCheckout: false, isSample: false, expected: { pulses: 1, isOneProcess: true, tempoBpm: 30 } },
  { isCheckout: false, isSample: true, expected: { pulses: 1, isOneProcess: true, tempoBpm: 120 } },
  { isCheckout: true, isSample: false, expected: { pulses: 3, isOneProcess: false, tempoBpm: 120 } },
])('the defaults with isCheckout $isCheckout and isSample $isSample', ({ expected, ...home }) => {
  expect(settingsOf(home as Parameters<typeof settingsOf>[0])).toMatchObject(expected);
});
