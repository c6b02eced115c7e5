/** Chooses the part to try next. The time limit often allows only a few runs, so no part gets one that others have answered. */
import { untested } from '@whoosh/contracts';
import { beginningOf } from '@whoosh/stdx';
import { type Part } from './parts.ts';

export type Verdict = Exclude<keyof untested.UntestedChanges, 'places' | 'unconfirmed'>;
type Verdicts = ReadonlyMap<Part, Verdict>;

/**
 * Begins with the innermost parts: when a test needs one, it needs all around it. When no test needs one, the part around it is next, because it
 * would be named in place of all that it has. But a rewrite comes after all its branches: its old code passes too, and would hide them.
 */
export function chooseNext(parts: readonly Part[], verdicts: Verdicts): Part | undefined {
  const open = listShown(parts, verdicts).filter((part) => verdictOf(part, verdicts) === undefined);
  return (
    open.find(
      ({ inner, replacesCode }) => !replacesCode && inner.some((part) => verdicts.get(part) === 'not_needed'),
    ) ?? open.find(({ inner }) => inner.every((part) => verdictOf(part, verdicts) !== undefined))
  );
}

export function summarise(
  parts: readonly Part[],
  verdicts: Verdicts,
  missed: ReadonlyMap<Part, string> = new Map(),
): untested.UntestedChanges {
  const groups = Object.groupBy(listShown(parts, verdicts), (part) =>
    missed.has(part) ? 'unconfirmed' : (verdictOf(part, verdicts) ?? 'not_tried'),
  );
  const {
    needed = [],
    not_needed: named = [],
    unknown = [],
    not_tried: left = [],
    unconfirmed = [],
  } = groups;
  const placesOf = (some: readonly Part[]): untested.Place[] =>
    some
      .toSorted((one, other) => other.size - one.size)
      .slice(0, untested.PLACES_MAX)
      .map(({ place }) => place);
  const test = unconfirmed[0] && missed.get(unconfirmed[0]);
  return {
    needed: needed.length,
    not_needed: named.length,
    unknown: unknown.length + unconfirmed.length,
    not_tried: left.length,
    places: placesOf(named),
    ...(test && {
      unconfirmed: { test: beginningOf(test, untested.TEST_CHARACTERS_MAX), places: placesOf(unconfirmed) },
    }),
  };
}

/** Leaves out what is inside of a named part. Branches come first, because tests miss them most often. */
function listShown(parts: readonly Part[], verdicts: Verdicts): Part[] {
  const rank = ({ place }: Part): number => Number(place.kind !== 'branch');
  return parts
    .flatMap((part) => [
      part,
      ...(verdicts.get(part) === 'not_needed' ? [] : listShown(part.inner, verdicts)),
    ])
    .toSorted((one, other) => rank(one) - rank(other));
}

function verdictOf(part: Part, verdicts: Verdicts): Verdict | undefined {
  return part.inner.some((each) => verdictOf(each, verdicts) === 'needed') ? 'needed' : verdicts.get(part);
}
