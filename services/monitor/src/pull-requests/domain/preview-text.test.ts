import { type previews } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { previewText } from './preview-text.ts';

const VIEW = { desktop: 'c', phone: 'd' };
const PAGE = { path: '/', after: VIEW, errors: [] };
const TOP = { device: 'desktop', width: 1280, after: 'top' } as const;
const CROP = { device: 'desktop', width: 390, before: 'old', after: 'new' } as const;
const EQUAL = { ...PAGE, before: VIEW, difference: 'none', crops: [TOP] } satisfies previews.Page;
const textOf = (more: Partial<previews.Preview>) =>
  previewText({ commit: 'a'.repeat(40), pages: [PAGE], ...more });
const visible = (more: Partial<previews.Preview>) => textOf(more).split('<details>')[0] ?? '';
const images = (text: string) => [...text.matchAll(/attachments\/(\w+)/g)].map(([, id]) => id);

test('the crops are visible, narrow ones beside each other, and the whole pages are folded', () => {
  const page = { ...PAGE, before: { desktop: 'a', phone: 'b' }, difference: 'shown' as const, crops: [CROP] };
  expect(images(visible({ pages: [page] }))).toEqual(['old', 'new']);
  expect(images(textOf({ pages: [page] }))).toEqual(['old', 'new', 'a', 'c', 'b', 'd']);
  expect(visible({ pages: [page] }).match(/<tr>/g)).toHaveLength(1);
  expect(visible({ pages: [{ ...page, crops: [{ ...CROP, width: 900 }] }] }).match(/<tr>/g)).toHaveLength(2);
  expect(visible({ pages: [{ ...page, difference: 'partly_shown' }] })).toContain('More of `/` has changed');
});

test('a preview of an earlier release shows its whole pages, and calls no error new without a base', () => {
  const text = visible({
    base_problem: { text: 'It has no application yet.' },
    pages: [{ ...PAGE, errors: ['Oops'] }],
  });
  expect(images(text)).toEqual(['c', 'd']);
  expect(text).toMatch(
    /no screenshots of the base. It has no application yet.*\*\*Errors in the console.*Oops/s,
  );
});

test('equal screenshots are called the same, and folded', () => {
  expect(visible({ pages: [EQUAL] }).trim()).toBe(
    'The screenshots of `/` are **the same before and after**.',
  );
  expect(images(textOf({ pages: [EQUAL] }))).toEqual(['c', 'd']);
});

test.for<[previews.View, RegExp]>([
  [{ problem: 'It redirects to `/login`.' }, /redirects to `\/login`.*attachments\/top/s],
  [
    { missing_styles: ['https://cdn.example/a.css'] },
    /a.css` did not load. WHOOSH has blocked `cdn.example`.*attachments\/top/s,
  ],
  [{ is_cut: true }, /no difference. They are cut/],
  [{ asks_for_password: true }, /no difference.*preview.login/],
])('equal screenshots with %j are never called the same', ([view, said]) => {
  const both = { ...VIEW, ...view };
  const text = visible({ pages: [{ ...EQUAL, before: both, after: both }], blocked: ['cdn.example'] });
  expect(text).toMatch(said);
  expect(text).not.toContain('the same');
});

test('errors that blocking can explain are folded', () => {
  const more = {
    pages: [{ ...PAGE, crops: [CROP], errors_of_blocking: ['x is not defined'] }],
    blocked: ['a.example'],
  };
  expect(visible(more)).not.toMatch(/not defined|a.example/);
  expect(textOf(more)).toMatch(/blocked `a.example`.*not defined/s);
});

test('a failure shows its reason and its output', () => {
  expect(textOf({ problem: { text: 'It has ended.', output: 'no database' } })).toMatch(
    /^\*\*No screenshots.\*\* It has ended.*```text\nno database/s,
  );
});

test('the errors of a folded page stay visible, and all texts of the application stay text', () => {
  const text = visible({ pages: [PAGE, PAGE, { ...PAGE, path: '/<b>', errors: ['``` <img>'] }] });
  expect(text).toContain('of `/<b>`:\n\n````text\n``` <img>\n````');
});
