import { type countRunning } from '../store/queries.ts';

type Counts = Awaited<ReturnType<typeof countRunning>>;

/** The tables are still read this often, because the wake-up of another replica can get lost. */
const NONE_TRUSTED_MS = 15_000;

/** Counts the councils that form or work. While there is none, it asks the database again only after a change. */
export class RunningCouncils {
  readonly #read: () => Promise<Counts>;
  #changes = 0;
  #noneUntilMs = 0;

  constructor(read: () => Promise<Counts>) {
    this.#read = read;
  }

  /** This replica or another one has committed a change. */
  changed(): void {
    this.#changes += 1;
    this.#noneUntilMs = 0;
  }

  async count(): Promise<Counts> {
    if (performance.now() < this.#noneUntilMs) return [];
    const before = this.#changes;
    const counts = await this.#read();
    // The statement may have missed a change that was committed meanwhile.
    if (counts.length === 0 && this.#changes === before)
      this.#noneUntilMs = performance.now() + NONE_TRUSTED_MS;
    return counts;
  }
}
