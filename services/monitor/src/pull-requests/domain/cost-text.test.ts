import { expect, test } from 'vitest';
import { costText } from './cost-text.ts';

test.each([
  [0, 'No paid model call is recorded'],
  [0.001, 'less than $0.01'],
  [2, '$2.00'],
])('a cost of %d', (cost, line) => {
  expect(costText({ cost_usd: cost })).toBe(line);
});

test('an estimated cost says why, and names the models without a price as text', () => {
  expect(costText({ cost_usd: 2, estimated_usd: 0.5 })).toBe(
    '$2.00, of which $0.50 is an estimate. The provider did not report the tokens of every call.',
  );
  const unknown = [{ model: 'qwen3' }, { model: 'a`\n# b' }];
  expect(costText({ cost_usd: 2, estimated_usd: 2, unknown_prices: unknown })).toMatch(
    /^\$2\.00, an estimate\. WHOOSH has no price for `qwen3`, `` a` # b ``\. .*`WHOOSH_MODEL_PRICES`\.$/,
  );
});

test('a cost that could not be read is not taken for zero', () => {
  expect(costText('unknown')).toMatch(/^unknown/);
});
