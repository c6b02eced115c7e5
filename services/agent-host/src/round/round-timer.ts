import { type work } from '@whoosh/contracts';
import { type WorkingTime } from './working-time.ts';

/** Measures where the time of a round goes. All that nothing else explains is set-up. */
export class RoundTimer {
  readonly #startMs = performance.now();
  readonly #ms = { checks: 0, proof: 0 };

  async measure<Result>(part: 'checks' | 'proof', work: () => Promise<Result>): Promise<Result> {
    const beforeMs = performance.now();
    try {
      return await work();
    } finally {
      this.#ms[part] += performance.now() - beforeMs;
    }
  }

  read({ ownMs, waitedMs }: Pick<WorkingTime, 'ownMs' | 'waitedMs'>): work.RoundTimes {
    const { checks, proof } = this.#ms;
    const restMs = performance.now() - this.#startMs - ownMs - waitedMs - checks - proof;
    return {
      setup_ms: Math.max(0, Math.round(restMs)),
      agent_ms: ownMs,
      checks_ms: Math.round(checks),
      proof_ms: Math.round(proof),
    };
  }
}
