import { expect, test } from 'vitest';
import { figures } from './screenshots.ts';

test('each picture has a caption, and before stands left of after', () => {
  const all = ['cart_after.png', 'menu | @ada.png', 'cart-Before.jpg'].map((name, id) => ({
    name,
    id: `${id}`,
  }));
  expect(figures(all)).toEqual([
    '| cart Before | cart after |\n| :-- | :-- |\n| ![cart-Before.jpg](/attachments/2) | ![cart after.png](/attachments/0) |',
    '| menu ada |\n| :-- |\n| ![menu ada.png](/attachments/1) |',
  ]);
});
