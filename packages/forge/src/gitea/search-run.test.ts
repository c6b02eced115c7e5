import { expect, test } from 'vitest';
import { type Clues, PROBES_MAX, type Run, RunSearch, searchRun } from './search-run.ts';

const JOBS_PER_RUN = 3;

/** A server with this many runs, of which those with the ids `own` belong to the repository. */
function server(runs: number, own: readonly number[]) {
  const requests = { all: 0, errors: 0 };
  const find = (id: number): Promise<Run | undefined> => {
    requests.all += 1;
    return Promise.resolve(own.includes(id) ? { id, number: own.indexOf(id) + 1 } : undefined);
  };
  const probes = {
    run: find,
    runOfJob: (id: number) => find(Math.ceil(id / JOBS_PER_RUN)),
    isJobId(id: number) {
      requests.all += 1;
      requests.errors += Number(id > runs * JOBS_PER_RUN);
      return Promise.resolve(id <= runs * JOBS_PER_RUN);
    },
  };
  const search = (number: number, clues: Partial<Clues>) =>
    searchRun(probes, number, { known: undefined, nearJob: undefined, ...clues });
  return { requests, search, probes };
}

test.each([
  { name: 'the only repository', runs: 3, own: [1, 2, 3], clues: {}, most: 1 },
  { name: 'equal ids of task and job', runs: 900, own: [5, 800], clues: { nearJob: 2_400 }, most: 1 },
  { name: 'some skipped jobs', runs: 900, own: [5, 800], clues: { nearJob: 2_390 }, most: 40 },
  { name: 'some re-runs', runs: 900, own: [5, 800], clues: { nearJob: 2_410 }, most: 50 },
  { name: 'an earlier find', runs: 900, own: [790, 800], clues: { known: { id: 790, number: 1 } }, most: 10 },
])('with $name, the run is found in $most requests without an error', async ({ runs, own, clues, most }) => {
  const { search, requests } = server(runs, own);
  expect(await search(own.length, clues)).toEqual({ id: own.at(-1), number: own.length });
  expect(requests.all).toBeLessThanOrEqual(most);
  expect(requests.errors).toBe(0);
});

test.each([40_000, 400_000, undefined])('a new run is found although the guess is %s', async (nearJob) => {
  const { search, requests } = server(50_000, [7, 49_980]);
  expect(await search(2, { nearJob })).toEqual({ id: 49_980, number: 2 });
  expect(requests.all).toBeLessThan(300);
});

test('a later run of the repository leads back to an older one', async () => {
  const { search } = server(50_000, [49_800, 49_890, 49_990]);
  expect(await search(1, { nearJob: 100 })).toEqual({ id: 49_800, number: 1 });
});

test('the search for a run that is too far from every clue ends', async () => {
  const { search, requests } = server(50_000, [20_000]);
  expect(await search(1, { nearJob: 100 })).toBeUndefined();
  expect(requests.all).toBeLessThan(PROBES_MAX + 70);
});

test('the other jobs of a run cost no further search, whether it was found or not', async () => {
  const { probes, requests } = server(50_000, [20_000, 49_990]);
  const runs = new RunSearch();
  const findBoth = async () => [await runs.find(probes, 1, 1, 100), await runs.find(probes, 1, 2, 100)];
  const first = await findBoth();
  expect(first).toEqual([undefined, { id: 49_990, number: 2 }]);
  const before = requests.all;
  expect([await findBoth(), requests.all]).toEqual([first, before]);
});
