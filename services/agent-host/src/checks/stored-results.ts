import { work } from '@whoosh/contracts';
import { type Rest } from '@whoosh/deployed-agent';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Check, type EnvironmentPlan } from '@whoosh/repository-rules';
import { canonicalJson, maskSecrets, sha256Hex } from '@whoosh/stdx';
import * as z from 'zod';
import { describeMachine } from '../environment/machine.ts';
import { type EnvironmentOptions } from '../environment/types.ts';
import { Outcome, OUTCOME_VERSION, withoutNames } from './domain/outcome.ts';
import { checkResult } from './domain/verdict.ts';

/** Dependencies without a fixed version change while the files stay the same. */
const PASS_AGE_MAX_MS = 24 * 3_600_000;

/** `passedAt` is set when the whole run has passed at once, and left nothing to report. */
const Stored = Outcome.extend({ passedAt: z.number().optional() });
type Stored = z.infer<typeof Stored>;

export interface Sharing {
  readonly rest: Pick<Rest, 'baseResult' | 'storeBaseResult'>;
  /** Of the task, or of the run. */
  readonly id: string;
  readonly treeOf: (commit: string) => Promise<string>;
  /** All that the environment depends on beside the plan. */
  readonly machine: unknown;
  /** A person has asked for the work again, so no earlier result counts. */
  readonly isRetry?: boolean;
}

export function sharingOf(
  sharer: Pick<Sharing, 'rest' | 'id' | 'isRetry'>,
  repository: Pick<Sharing, 'treeOf'>,
  profile: EnvironmentOptions['profile'],
): Sharing {
  const machine = describeMachine(profile?.variables ?? {});
  return { ...sharer, treeOf: (commit) => repository.treeOf(commit), machine };
}

/** The outcomes that the monitor keeps for a repository, by files and environment. When it fails, the check only runs again. */
export class StoredResults {
  readonly #plan: EnvironmentPlan;
  readonly #sharing: Sharing | undefined;
  readonly #log: Log;

  constructor({ plan, sharing, log }: { plan: EnvironmentPlan; sharing?: Sharing | undefined; log: Log }) {
    this.#plan = plan;
    this.#sharing = sharing;
    this.#log = log;
  }

  /** Undefined unless all are stored. Without a check, nothing stored shows that the preparation has passed. */
  async find(commit: string, checks: readonly Check[]): Promise<Map<Check, Stored> | undefined> {
    const sharing = this.#sharing;
    if (sharing === undefined || sharing.isRetry || checks.length === 0) return undefined;
    const outcomes = new Map<Check, Stored>();
    try {
      for (const check of checks) {
        const text = await sharing.rest.baseResult(await this.#key(sharing, commit, check));
        if (text === null) return undefined;
        outcomes.set(check, Stored.parse(JSON.parse(text)));
      }
      return outcomes;
    } catch (error) {
      this.#log.warn({ err: error, commit }, 'stored result not read, running the check');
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

  /** A check that has met an obstacle or has no verdict is not stored, because the next task may have what it lacks. */
  async store(commit: string, outcomes: ReadonlyMap<Check, Outcome>, hasPassed: boolean): Promise<void> {
    const sharing = this.#sharing;
    if (sharing === undefined) return;
    try {
      for (const [check, outcome] of outcomes) {
        const result = [{ ...outcome, ...(hasPassed && { passedAt: Date.now() }) }, withoutNames(outcome)]
          .map(textOf)
          .find(({ length }) => length <= work.BASE_RESULT_CHARACTERS_MAX);
        const alone = checkResult(check, outcome, [], { outcome, missing: [] });
        if (result === undefined || alone.status === 'could_not_run' || outcome.obstacle) continue;
        await sharing.rest.storeBaseResult({ ...(await this.#key(sharing, commit, check)), result });
      }
    } catch (error) {
      this.#log.warn({ err: error, commit }, 'result not stored');
    }
  }

  async #key({ id, treeOf, machine }: Sharing, commit: string, check: Check) {
    const digest = sha256Hex(canonicalJson([OUTCOME_VERSION, this.#plan, check, machine]));
    return { id, commit: await treeOf(commit), digest };
  }
}

function textOf(stored: Stored): string {
  return JSON.stringify(stored, (_, value: unknown) =>
    typeof value === 'string' ? maskSecrets(value) : value,
  );
}
