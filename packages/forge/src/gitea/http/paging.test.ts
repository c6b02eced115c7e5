import { expect, test } from 'vitest';
import { isLastPage } from './paging.ts';

const NEXT =
  '<http://gitea.example.com/x?page=2>; rel="next",<http://gitea.example.com/x?page=3>; rel="last"';
const PREVIOUS =
  '<http://gitea.example.com/x?page=1>; rel="first",<http://gitea.example.com/x?page=1>; rel="prev"';

test.each([
  { name: 'Link names a next page', link: NEXT, total: 45, items: 20, received: 20, last: false },
  { name: 'Link names none', link: PREVIOUS, total: 45, items: 5, received: 45, last: true },
  {
    name: 'a server with small pages sends only the total',
    link: undefined,
    total: 45,
    items: 20,
    received: 20,
    last: false,
  },
  {
    name: 'everything of the total was received',
    link: undefined,
    total: 45,
    items: 5,
    received: 45,
    last: true,
  },
  {
    name: 'a short page without headers',
    link: undefined,
    total: undefined,
    items: 3,
    received: 3,
    last: false,
  },
  { name: 'an empty page', link: undefined, total: undefined, items: 0, received: 60, last: true },
])('$name: last page = $last', ({ name: _name, last, ...facts }) => {
  expect(isLastPage(facts)).toBe(last);
});
