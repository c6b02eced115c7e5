/**
 * Finds the id of a run where the token may not list runs. A status names only the run's number in its repository. The ids of runs and jobs
 * count over the whole server, and Gitea answers only for those of this repository, so the search tries likely ones.
 */

import { BoundedSet } from '@whoosh/stdx';

export interface Run {
  readonly id: number;
  /** Counts within the repository. It grows with the id. */
  readonly number: number;
}

export interface Probes {
  /** Undefined when the repository has no such run. */
  run(id: number): Promise<Run | undefined>;
  /** The run of a job. Undefined when the repository has no such job. */
  runOfJob(id: number): Promise<Run | undefined>;
  /** Whether the server has given out this id to a job. */
  isJobId(id: number): Promise<boolean>;
}

export interface Clues {
  /** An earlier find in this repository. */
  readonly known: Run | undefined;
  /** A guess at the id of one of the run's jobs. */
  readonly nearJob: number | undefined;
}

/** Three sequences of guesses take turns, so each gets about a third of these. */
export const PROBES_MAX = 900;
/** The search for the newest job makes Gitea log errors, so it begins only when the near guesses have failed. */
const PROBES_BEFORE_NEWEST = 60;
/** Enough for a billion jobs. */
const DOUBLINGS_MAX = 30;
/** Comes before the first run of every repository. */
const ORIGIN: Run = { id: 0, number: 0 };

const UNFOUND_KEPT = 1_000;

/** Remembers its searches. Each failed job of a run asks for the same run, and a search in vain takes the most requests. */
export class RunSearch {
  /** The run that was found last, by repository. */
  readonly #known = new Map<number, Run>();
  readonly #unfound = new BoundedSet<string>(UNFOUND_KEPT);

  async find(
    probes: Probes,
    repository: number,
    number: number,
    nearJob: Clues['nearJob'],
  ): Promise<Run | undefined> {
    const key = `${repository} ${number}`;
    if (this.#unfound.has(key)) return undefined;
    const run = await searchRun(probes, number, { known: this.#known.get(repository), nearJob });
    if (run === undefined) this.#unfound.add(key);
    else this.#known.set(repository, run);
    return run;
  }
}

export async function searchRun(probes: Probes, number: number, clues: Clues): Promise<Run | undefined> {
  let nearest = clues.known ?? ORIGIN;
  let runIds = runsToward(nearest, number);
  const jobIds = clues.nearJob === undefined ? [] : [around(clues.nearJob)];
  const tried = new Set<number>();
  const note = (run: Run | undefined): void => {
    if (run === undefined || run.id === nearest.id) return;
    if (nearest !== ORIGIN && Math.abs(run.number - number) > Math.abs(nearest.number - number)) return;
    nearest = run;
    runIds = runsToward(run, number);
  };
  for (let count = 0, hasNewest = false; count < PROBES_MAX && nearest.number !== number;) {
    if (count >= PROBES_BEFORE_NEWEST && !hasNewest) {
      hasNewest = true;
      jobIds.push(counting(await findNewestJob(probes, clues.nearJob ?? 1), -1));
    }
    for (const ids of jobIds) {
      const id = ids.next().value;
      if (id < 1 || tried.has(id) || nearest.number === number) continue;
      tried.add(id);
      count += 1;
      note(await probes.runOfJob(id));
    }
    const id = runIds.next().value;
    count += 1;
    if (id >= 1 && nearest.number !== number) note(await probes.run(id));
  }
  return nearest.number === number ? nearest : undefined;
}

/** The ids of two runs differ at least as much as their numbers. */
function runsToward(from: Run, number: number): Generator<number, never> {
  return counting(from.id + number - from.number, Math.sign(number - from.number));
}

function* counting(first: number, step: number): Generator<number, never> {
  for (let id = first; ; id += step) yield id;
}

function* around(middle: number): Generator<number, never> {
  yield middle;
  for (let distance = 1; ; distance++) yield* [middle + distance, middle - distance];
}

/** A job that has just failed is among the newest of the server, however far the ids of tasks and jobs have drifted apart. */
async function findNewestJob(probes: Probes, guess: number): Promise<number> {
  let [given, free] = [0, Math.max(guess, 1)];
  for (let doublings = 0; await probes.isJobId(free); doublings++) {
    if (doublings === DOUBLINGS_MAX) return 0;
    [given, free] = [free, free * 2];
  }
  while (free - given > 1) {
    const middle = Math.floor((given + free) / 2);
    if (await probes.isJobId(middle)) given = middle;
    else free = middle;
  }
  return given;
}
