import { work } from '@whoosh/contracts';
import { type Check } from '@whoosh/environment-plan';
import { canonicalJson, maskSecrets, sha256Hex } from '@whoosh/stdx';
import * as z from 'zod';
import { describeMachine } from '@whoosh/workspace';
import { Outcome, OUTCOME_VERSION, type Run } from './domain/outcome.ts';
import { mapReports } from './domain/report-queries.ts';
import { checkResult } from './domain/verdict.ts';
import { type ResultKey, type VerifierOptions } from './types.ts';

/** Dependencies without a fixed version change while the files stay the same. */
const PASS_AGE_MAX_MS = 24 * 3_600_000;
const REUSED =
  '[The same files have passed this check in an earlier run, so it did not run again. That run has printed:]';

/** `passedAt` is set when the whole run has passed at once, and left nothing to report. */
const Stored = Outcome.extend({ passedAt: z.number().optional() });
type Stored = z.infer<typeof Stored>;

/** Finds and stores outcomes by files and environment. When the store fails, the check only runs again. */
export class StoredResults {
  readonly #options: VerifierOptions;
  readonly #machine: unknown;

  constructor(options: VerifierOptions) {
    this.#options = options;
    this.#machine = options.store && describeMachine(options);
  }

  async find(commit: string, checks: readonly Check[]): Promise<Map<Check, Stored>> {
    const { store, log } = this.#options;
    const outcomes = new Map<Check, Stored>();
    try {
      for (const check of checks) {
        const text = await store?.read(await this.#key(commit, check));
        if (text) outcomes.set(check, Stored.parse(JSON.parse(text)));
      }
    } catch (error) {
      log.warn({ err: error, commit }, 'stored result not read, running the check');
    }
    return outcomes;
  }

  /** Returns outcomes that can be the verdict on a change. A failure never is: it runs again. */
  async findPassed(commit: string, checks: readonly Check[]): Promise<Map<Check, Run> | undefined> {
    const outcomes = new Map<Check, Run>();
    for (const check of checks) {
      const found = (await this.find(commit, [check])).get(check);
      if (found === undefined || Date.now() - (found.passedAt ?? 0) >= PASS_AGE_MAX_MS) return undefined;
      const output = `${REUSED}\n${found.output.slice(REUSED.length + 1 - work.CHECK_OUTPUT_CHARACTERS_MAX)}`;
      outcomes.set(check, { ...found, output, text: output });
    }
    return outcomes;
  }

  /** A check that has met an obstacle or has no verdict is not stored, because the next run may have what it lacks. */
  async store(commit: string, outcomes: ReadonlyMap<Check, Run>, hasPassed: boolean): Promise<void> {
    const { store, log } = this.#options;
    if (store === undefined) return;
    try {
      for (const [check, { text: _text, changed: _changed, ...outcome }] of outcomes) {
        const result = [
          { ...outcome, ...(hasPassed && !store.isOnlyForBases && { passedAt: Date.now() }) },
          // Without the names of its tests, a large outcome may still fit.
          mapReports(outcome, (tests) => ({ ...tests, names: undefined })),
        ]
          .map(textOf)
          .find(({ length }) => length <= work.BASE_RESULT_CHARACTERS_MAX);
        const alone = checkResult(check, outcome, [], { outcome, missing: [] });
        if (!result || alone.status === 'could_not_run' || outcome.obstacle || outcome.hasLostServer)
          continue;
        await store.write(await this.#key(commit, check), result);
      }
    } catch (error) {
      log.warn({ err: error, commit }, 'result not stored');
    }
  }

  async #key(commit: string, check: Check): Promise<ResultKey> {
    const { plan, repository } = this.#options;
    const digest = sha256Hex(canonicalJson([OUTCOME_VERSION, plan, check, this.#machine]));
    return { commit: await repository.treeOf(commit), digest };
  }
}

function textOf(stored: Stored): string {
  return JSON.stringify(stored, (_, value: unknown) =>
    typeof value === 'string' ? maskSecrets(value) : value,
  );
}
