import { type previews } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { previewText } from './preview-text.ts';

const PAGE = { path: '/', after: { desktop: 'c', phone: 'd' }, errors: [] };
const textOf = (more: Partial<previews.Preview>) =>
  previewText({ commit: 'a'.repeat(40), pages: [PAGE], ...more });

test('without a base, desktop and phone stand side by side, and no error is called new', () => {
  const text = textOf({
    base_problem: { text: 'It has no application yet.' },
    pages: [{ ...PAGE, errors: ['Oops'] }],
  });
  expect(text).toContain('| ![Desktop](/attachments/c) | ![Phone](/attachments/d) |');
  expect(text).toMatch(
    /\*\*Errors in the console.*Oops.*The base has no pictures. It has no application yet/s,
  );
});

test('equal pictures are shown once, and called the same', () => {
  const text = textOf({ pages: [{ ...PAGE, before: PAGE.after }] });
  expect(text.match(/attachments/g)).toHaveLength(2);
  expect(text).toContain('the same before and after');
});

test('a failure shows its reason and its output', () => {
  expect(textOf({ problem: { text: 'It has ended.', output: 'no database' } })).toMatch(
    /^\*\*No pictures.\*\* It has ended.*```text\nno database/s,
  );
});

test('the errors of a folded page stay visible, and all texts of the application stay text', () => {
  const text = textOf({ pages: [PAGE, PAGE, { ...PAGE, path: '/a|b', errors: ['``` <img>'] }] });
  expect(text).toContain('| Desktop: `/a\\|b` |');
  expect(text.split('<details>')[0]).toContain('````text\n``` <img>\n````');
});
