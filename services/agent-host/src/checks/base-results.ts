import { work } from '@whoosh/contracts';
import { type Check } from '@whoosh/repository-rules';
import { canonicalJson, maskSecrets, sha256Hex } from '@whoosh/stdx';
import { Outcome, OUTCOME_VERSION, withoutNames } from './domain/outcome.ts';
import { type ChecksOptions } from './types.ts';

/** The outcomes on base commits that the monitor keeps for the repository. When it fails, the check only runs again. */
export class BaseResults {
  readonly #options: Pick<ChecksOptions, 'plan' | 'session' | 'log'>;

  constructor(options: Pick<ChecksOptions, 'plan' | 'session' | 'log'>) {
    this.#options = options;
  }

  async find(commit: string, check: Check): Promise<Outcome | undefined> {
    const { session } = this.#options;
    if (session === undefined) return undefined;
    try {
      const text = await session.rest.baseResult({ id: session.taskId, ...this.#key(commit, check) });
      return text === null ? undefined : Outcome.parse(JSON.parse(text));
    } catch (error) {
      this.#options.log.warn({ err: error, commit }, 'result on the base not read, running the check');
      return undefined;
    }
  }

  /** A check that could not run is not stored, because the next task may have what it lacks. */
  async store(commit: string, check: Check, outcome: Outcome): Promise<void> {
    const textOf = (stored: Outcome): string =>
      JSON.stringify(stored, (_, value: unknown) => (typeof value === 'string' ? maskSecrets(value) : value));
    const whole = textOf(outcome);
    const result = whole.length > work.BASE_RESULT_CHARACTERS_MAX ? textOf(withoutNames(outcome)) : whole;
    const hasRun = outcome.exitCode === 0 || outcome.gap === undefined;
    const { session } = this.#options;
    if (session === undefined || !hasRun || result.length > work.BASE_RESULT_CHARACTERS_MAX) return;
    try {
      await session.rest.storeBaseResult({ id: session.taskId, ...this.#key(commit, check), result });
    } catch (error) {
      this.#options.log.warn({ err: error, commit }, 'result on the base not stored');
    }
  }

  #key(commit: string, check: Check) {
    const { plan } = this.#options;
    return { commit, digest: sha256Hex(canonicalJson([OUTCOME_VERSION, plan, check])) };
  }
}
