/** Tries the candidates for the failed steps of a base, best first. */
import { type Repair } from '@whoosh/environment-plan';
import { type Attempt, workingIds } from './domain/attempts.ts';
import { type Failure } from './domain/failures.ts';
import { hasAdvanced, isRepaired, type Trial } from './domain/judge-repair.ts';

/** The remembered attempts count too. */
export const ATTEMPTS_MAX = 6;
/** No further attempt starts after this time. */
const SEARCH_MS_MAX = 15 * 60_000;

export interface SearchOptions {
  readonly commit: string;
  readonly known: readonly Attempt[];
  /** The repairs that have worked, and have expired or belong to another commit. */
  readonly earlier: readonly Attempt[];
  /** Runs the base with these repairs. */
  readonly run: (ids: readonly string[], failure: Failure) => Promise<Trial>;
  readonly mayCauseSkips: (repair: Repair, trial: Trial) => Promise<boolean>;
}

type Path = readonly { readonly repair: Repair; readonly failure: Failure }[];

export class RepairSearch {
  /** The run with all repairs that count. */
  best: Trial;
  readonly #options: SearchOptions;
  readonly #attempts: Map<string, Attempt>;
  readonly #endMs = performance.now() + SEARCH_MS_MAX;
  #left: number;

  constructor(options: SearchOptions, first: Trial) {
    this.best = first;
    this.#options = options;
    this.#attempts = new Map(options.known.map((attempt) => [attempt.id, attempt]));
    this.#left = ATTEMPTS_MAX - options.known.length;
  }

  /** Returns the known and the new attempts. The repairs are in the order in which they apply. */
  async finish(): Promise<Attempt[]> {
    while (await this.#extend([], this.best));
    return [...this.#attempts.values()];
  }

  /**
   * Returns whether one more failure is repaired.
   *
   * @param path the repairs of `trial` that do not count yet, because a later step fails
   */
  async #extend(path: Path, trial: Trial): Promise<boolean> {
    const { commit, earlier, run } = this.#options;
    const applied = [...workingIds([...this.#attempts.values()]), ...path.map(({ repair }) => repair.id)];
    const awaited = workingIds(earlier).filter((id) => !applied.includes(id));
    const candidates = listCandidates(trial.failures, this.#options.known)
      .filter(({ repair }) => !applied.includes(repair.id))
      .toSorted(
        (one, other) => Number(awaited.includes(other.repair.id)) - Number(awaited.includes(one.repair.id)),
      );
    for (const next of candidates) {
      const [{ id }, longer] = [next.repair, [...path, next]];
      if (awaited.length === 1 && awaited[0] === id) {
        // The same steps fail as before, so their repairs need no second trial.
        await this.#accept(longer, undefined);
        return true;
      }
      if (this.#left <= 0 || performance.now() > this.#endMs) return false;
      this.#left -= 1;
      const after = await run([...applied, id], next.failure);
      if (isRepaired((path[0] ?? next).failure, this.best, after)) {
        await this.#accept(longer, after);
        return true;
      }
      const isFurther = hasAdvanced(next.failure, after);
      if (isFurther && (await this.#extend(longer, after))) return true;
      // What fails behind a repaired step can be a defect of this commit.
      this.#attempts.set(id, { id, works: false, at_ms: Date.now(), ...(isFurther && { only_for: commit }) });
    }
    return false;
  }

  async #accept(path: Path, trial: Trial | undefined): Promise<void> {
    const { commit, earlier, mayCauseSkips } = this.#options;
    this.best = trial ?? { ...this.best, failures: [] };
    for (const { repair, failure } of path) {
      const { id, kind, from } = repair;
      const maySkip = trial ? await mayCauseSkips(repair, trial) : earlier.some((each) => each.may_skip);
      const isLasting = failure.isLasting || kind === 'version' || from === '';
      this.#attempts.delete(id);
      this.#attempts.set(id, {
        id,
        works: true,
        at_ms: Date.now(),
        ...(!isLasting && { only_for: commit }),
        ...(maySkip && { may_skip: true }),
      });
    }
  }
}

/** Returns each candidate once, with the first failure that it may repair. */
export function listCandidates(failures: readonly Failure[], known: readonly Attempt[]): Path {
  const seen = new Set(known.map(({ id }) => id));
  return failures
    .flatMap((failure) => failure.candidates.map((repair) => ({ repair, failure })))
    .filter(({ repair: { id } }) => !seen.has(id) && seen.add(id));
}
