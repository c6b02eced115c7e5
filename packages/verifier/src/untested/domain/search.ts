import { untested } from '@whoosh/contracts';
import { beginningOf } from '@whoosh/stdx';
import { contains, largestFirst, type Part } from './parts.ts';

export type Verdict = Exclude<keyof untested.UntestedChanges, 'places' | 'unconfirmed'>;
type Verdicts = ReadonlyMap<Part, Verdict>;

export function summarise(
  parts: readonly Part[],
  verdicts: Verdicts,
  missed: ReadonlyMap<Part, string>,
  unrun: readonly untested.Place[],
): untested.UntestedChanges {
  const groups = Object.groupBy(parts, (part) =>
    missed.has(part) ? 'unconfirmed' : (verdicts.get(part) ?? 'not_tried'),
  );
  const {
    needed = [],
    not_needed: named = [],
    unknown = [],
    not_tried: left = [],
    unconfirmed = [],
  } = groups;
  const placesOf = (some: readonly Part[]): untested.Place[] =>
    some.slice(0, untested.PLACES_MAX).map(({ place }) => place);
  const hunks = named.map(({ place }) => place);
  const places = [...hunks, ...unrun.filter((gap) => !hunks.some((hunk) => contains(hunk, gap)))];
  const test = unconfirmed[0] && missed.get(unconfirmed[0]);
  return {
    needed: needed.length,
    not_needed: places.length,
    unknown: unknown.length + unconfirmed.length,
    not_tried: left.length,
    places: places.toSorted(largestFirst).slice(0, untested.PLACES_MAX),
    ...(test && {
      unconfirmed: { test: beginningOf(test, untested.TEST_CHARACTERS_MAX), places: placesOf(unconfirmed) },
    }),
  };
}
