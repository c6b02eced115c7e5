/** Chooses the part to try next. The time limit often allows only a few runs, so no part gets one that others have answered. */
import { untested } from '@whoosh/contracts';
import { beginningOf } from '@whoosh/stdx';
import { type Part } from './parts.ts';

export type Verdict = Exclude<keyof untested.UntestedChanges, 'places' | 'missed_test'>;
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
  missedTest?: string,
): untested.UntestedChanges {
  const groups = Object.groupBy(
    listShown(parts, verdicts),
    (part) => verdictOf(part, verdicts) ?? 'not_tried',
  );
  const { needed = [], not_needed: named = [], unknown = [], not_tried: left = [] } = groups;
  const places = named.toSorted((one, other) => other.size - one.size).map(({ place }) => place);
  return {
    needed: needed.length,
    not_needed: named.length,
    unknown: unknown.length,
    not_tried: left.length,
    places: places.slice(0, untested.PLACES_MAX),
    ...(missedTest && { missed_test: beginningOf(missedTest, untested.TEST_CHARACTERS_MAX) }),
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
