import { work } from '@whoosh/contracts';
import { type Check } from '@whoosh/repository-rules';
import { canonicalJson, maskSecrets, sha256Hex } from '@whoosh/stdx';
import * as z from 'zod';
import { describeMachine, type EnvironmentOptions } from '@whoosh/workspace';
import { type Repository } from '@whoosh/workspace/git';
import { Outcome, OUTCOME_VERSION, withoutNames } from './domain/outcome.ts';
import { checkResult } from './domain/verdict.ts';

/** Dependencies without a fixed version change while the files stay the same. */
const PASS_AGE_MAX_MS = 24 * 3_600_000;

/** `passedAt` is set when the whole run has passed at once, and left nothing to report. */
const Stored = Outcome.extend({ passedAt: z.number().optional() });
type Stored = z.infer<typeof Stored>;

/** `commit` is the id of a tree. `digest` stands for the check, the environment plan and the machine. */
type ResultKey = Readonly<Record<'commit' | 'digest', string>>;

/** Keeps the outcomes of checks for later verifications of the same repository. */
export interface ResultStore {
  read(key: ResultKey): Promise<string | null>;
  write(key: ResultKey, result: string): Promise<unknown>;
}

interface Options extends Pick<EnvironmentOptions, 'plan' | 'variables' | 'isolation' | 'log'> {
  readonly repository: Pick<Repository, 'treeOf'>;
  readonly store?: ResultStore | undefined;
}

interface BaseOutcomes {
  readonly missing: readonly string[];
  readonly outcomes: ReadonlyMap<Check, Outcome>;
}

/** Finds and stores outcomes by files and environment. When the store fails, the check only runs again. */
export class StoredResults {
  readonly #options: Options;
  readonly #machine: unknown;

  constructor(options: Options) {
    this.#options = options;
    this.#machine = options.store && describeMachine(options);
  }

  /** Undefined unless all are stored. Without a check, nothing stored shows that the preparation has passed. */
  async find(commit: string, checks: readonly Check[]): Promise<Map<Check, Stored> | undefined> {
    const { store, log } = this.#options;
    if (store === undefined || checks.length === 0) return undefined;
    const outcomes = new Map<Check, Stored>();
    try {
      for (const check of checks) {
        const text = await store.read(await this.#key(commit, check));
        if (text === null) return undefined;
        outcomes.set(check, Stored.parse(JSON.parse(text)));
      }
      return outcomes;
    } catch (error) {
      log.warn({ err: error, commit }, 'stored result not read, running the check');
      return undefined;
    }
  }

  /** As `find`, for outcomes that can be the verdict on a change. A failure never is: it runs again. */
  async findPassed(commit: string, checks: readonly Check[]): Promise<Map<Check, Outcome> | undefined> {
    const found = await this.find(commit, checks);
    return found?.values().every(({ passedAt = 0 }) => Date.now() - passedAt < PASS_AGE_MAX_MS)
      ? found
      : undefined;
  }

  /** A check that has met an obstacle or has no verdict is not stored, because the next run may have what it lacks. */
  async store(commit: string, outcomes: ReadonlyMap<Check, Outcome>, hasPassed: boolean): Promise<void> {
    const { store, log } = this.#options;
    if (store === undefined) return;
    try {
      for (const [check, outcome] of outcomes) {
        const result = [{ ...outcome, ...(hasPassed && { passedAt: Date.now() }) }, withoutNames(outcome)]
          .map(textOf)
          .find(({ length }) => length <= work.BASE_RESULT_CHARACTERS_MAX);
        const alone = checkResult(check, outcome, [], { outcome, missing: [] });
        if (result === undefined || alone.status === 'could_not_run' || outcome.obstacle) continue;
        await store.write(await this.#key(commit, check), result);
      }
    } catch (error) {
      log.warn({ err: error, commit }, 'result not stored');
    }
  }

  /** In an incomplete checkout, the outcomes say nothing about the commit. */
  async storeBase(commit: string, { missing, outcomes }: BaseOutcomes): Promise<void> {
    if (missing.length === 0) await this.store(commit, outcomes, false);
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
