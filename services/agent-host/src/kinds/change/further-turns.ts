/** Further turns in one round, by their reason. */
const TURNS_MAX = {
  checks: 3,
  problems: 1,
  hooks: 2,
  proof: 1,
  reproduced: 1,
  update: 1,
  moved: 5,
  setup: 5,
  weakSetup: 1,
};

/** Decides whether the agent gets a further turn. */
export class FurtherTurns {
  readonly #left = { ...TURNS_MAX };
  readonly #asked = new Set<string>();

  /** @param subject identifies the work that the request is about. After a turn that has not changed it, the request is not repeated */
  take(reason: keyof typeof TURNS_MAX, subject?: string): boolean {
    const request = `${reason} ${subject}`;
    if (subject !== undefined && this.#asked.has(request)) return false;
    this.#asked.add(request);
    return this.#left[reason]-- > 0;
  }
}
