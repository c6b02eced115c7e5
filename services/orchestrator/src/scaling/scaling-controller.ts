import { type WatchedJob } from '@whoosh/db';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { WakeSignal } from '@whoosh/lifecycle';
import { type Clock } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { inputOfGates, nextInput } from './domain/next-input.ts';
import { openWave, type ScalingInput, type ScalingOperation } from './domain/operation.ts';
import { type HealthGates } from './health-gates.ts';
import { type Pool } from './pool.ts';
import { type ScalingOperations } from './scaling-operations.ts';
import { type DeploymentStore } from '../deployments/store.ts';
import { type ScalingStore } from './store.ts';

export interface ScalingControllerOptions {
  readonly scaling: ScalingStore;
  readonly deployments: DeploymentStore;
  readonly writer: EntityWriter;
  readonly operations: ScalingOperations;
  readonly gates: HealthGates;
  readonly pool: Pool;
  readonly clock: Clock;
  readonly watched: WatchedJob;
  readonly beatMs: () => number | undefined;
  readonly log: Log;
  /** Whether this process holds the lock of the job. */
  readonly hasLock: () => Promise<boolean>;
  /** Deployments have changed. */
  readonly onChanged: () => void;
}

const INTERVAL_MS = 1_000;
const ACTOR = { by: 'orchestrator' };

/**
 * Starts the waves of scaling operations one after another, and removes a wave that fails its health gates. Each pass decides from the
 * stored state only, so it continues after a crash. An input for a state that has changed meanwhile is dropped.
 */
export class ScalingController {
  readonly #options: ScalingControllerOptions;
  readonly #wakeSignal = new WakeSignal();

  constructor(options: ScalingControllerOptions) {
    this.#options = options;
  }

  /** Starts the next pass now. */
  wake(): void {
    this.#wakeSignal.wake();
  }

  async run(signal: AbortSignal): Promise<void> {
    const { hasLock, scaling, pool, log } = this.#options;
    while (!signal.aborted) {
      try {
        if (await hasLock()) {
          for (const operation of await scaling.unfinished()) await this.#advance(operation);
          await pool.refill();
        }
      } catch (cause) {
        log.error({ err: cause }, 'scaling operations not continued');
      }
      await this.#options.watched.sleep(this.#wakeSignal, INTERVAL_MS, signal);
    }
  }

  /** One operation that cannot continue does not stop the others. */
  async #advance(operation: ScalingOperation): Promise<void> {
    const { writer, operations, log, onChanged } = this.#options;
    const { id, revision, role } = operation;
    try {
      const input = await this.#decideInput(operation);
      if (input === undefined) return;
      const decide = (current: ScalingOperation) => (current.revision === revision ? input : undefined);
      const after = await writer.transaction((unit) => operations.change(unit, id, decide, ACTOR));
      log.info(
        { operation: id, role, status: after?.status, reason: after?.reason },
        'scaling operation continued',
      );
      onChanged();
    } catch (cause) {
      log.error({ err: cause, operation: id, role }, 'scaling operation not continued');
    }
  }

  async #decideInput(operation: ScalingOperation): Promise<ScalingInput | undefined> {
    const { deployments, gates, clock, beatMs } = this.#options;
    const wave = openWave(operation);
    const view = {
      deployments: wave === undefined ? [] : await deployments.ofWave(operation.id, wave.number),
      beatMs: beatMs(),
      now: clock.now(),
    };
    const next = nextInput(operation, view);
    if (next.type === 'input') return next.input;
    if (next.type === 'wait') return undefined;
    return inputOfGates(operation, [next.agents, ...(await gates.check())], view);
  }
}
