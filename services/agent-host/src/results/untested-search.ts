import { untested, type work } from '@whoosh/contracts';
import { beginningOf } from '@whoosh/stdx';

/** Returns undefined when the commit gets no search. Beside a failed check, a failure would say nothing about a part. */
export function firstSearch(
  mode: untested.Mode,
  planned: untested.UntestedChanges | 'needs_runs' | undefined,
  checks: readonly Pick<work.CheckResult, 'status'>[],
): untested.Search | undefined {
  if (mode === 'off' || planned === undefined || checks.some(({ status }) => status === 'failed'))
    return undefined;
  return planned === 'needs_runs' ? { mode, state: 'pending' } : finishedSearch(mode, planned);
}

/** Also cleans the texts from the repository, so that the monitor can store and publish them. */
export function finishedSearch(
  mode: untested.Search['mode'],
  found: untested.UntestedChanges,
): untested.Search {
  const clean = (place: untested.Place): untested.Place => ({
    ...place,
    path: beginningOf(place.path, untested.PATH_CHARACTERS_MAX),
    code: beginningOf(place.code, untested.CODE_CHARACTERS_MAX),
  });
  const { places, unconfirmed } = found;
  const rest = unconfirmed && { unconfirmed: { ...unconfirmed, places: unconfirmed.places.map(clean) } };
  return { mode, state: 'finished', found: { ...found, places: places.map(clean), ...rest } };
}
