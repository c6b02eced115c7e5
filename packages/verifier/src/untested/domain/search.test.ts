import { expect, test } from 'vitest';
import { type Part } from './parts.ts';
import { chooseNext, summarise, type Verdict } from './search.ts';

const part = (line: number, ...inner: Part[]): Part => ({
  place: { path: 'a.js', line, end_line: line, kind: inner.length > 0 ? 'function' : 'branch', code: '' },
  size: 1 + inner.length,
  names: new Set(),
  edits: () => [],
  inner,
});

test('a needed branch answers for its function, and a function without a test is named in place of its branches', () => {
  const parts = [part(1, part(2), part(3)), part(4, part(5), part(6))];
  const verdicts = new Map<Part, Verdict>();
  expect(summarise(parts, verdicts)).toMatchObject({ needed: 0, not_tried: 6 });
  for (let next = chooseNext(parts, verdicts); next; next = chooseNext(parts, verdicts))
    verdicts.set(next, next.place.line === 2 ? 'needed' : 'not_needed');
  expect([...verdicts.keys()].map(({ place }) => place.line)).toEqual([2, 3, 5, 4]);
  expect(summarise(parts, verdicts)).toMatchObject({
    needed: 2,
    not_tried: 0,
    places: [{ line: 4 }, { line: 3 }],
  });
});

test('a rewrite is not named in place of its one untested branch', () => {
  const parts = [{ ...part(1, part(2), part(3)), replacesCode: true }];
  const verdicts = new Map<Part, Verdict>();
  for (let next = chooseNext(parts, verdicts); next; next = chooseNext(parts, verdicts))
    verdicts.set(next, next.place.line === 3 ? 'needed' : 'not_needed');
  expect(summarise(parts, verdicts).places).toMatchObject([{ line: 2 }]);
});
