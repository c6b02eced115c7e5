import { type backbeat, claimedWork } from '@whoosh/contracts';
import { type StoredMessage } from './stored-message.ts';

export interface Claim {
  readonly message: StoredMessage;
  readonly body: backbeat.StatusClaim;
}

interface Promised {
  readonly due: number;
  readonly isHelp: boolean;
}

export interface WindowSums {
  readonly onTime: number;
  readonly helped: number;
  readonly broken: number;
}

/** WHOOSH reports its own work with this id by default. */
export const OWN_AGENT = 'whoosh';
const PROMISE_BEATS_MAX = 64;

/** A stated beat is a promise only during its last 64 beats. */
function dueOf({ beat_index: beat, beats_left: left, metadata }: backbeat.StatusClaim): number | undefined {
  const stated = claimedWork.readWorkMetadata(metadata)?.due_beat;
  if (stated === undefined) return left === undefined ? undefined : beat + Math.min(PROMISE_BEATS_MAX, left);
  return stated < beat || stated - beat > PROMISE_BEATS_MAX ? undefined : stated;
}

/** Reviews and promises across windows. */
export class ReferencePromises {
  /** By agent, task and kind. */
  readonly #open = new Map<string, Promised>();

  get open(): number {
    return this.#open.size;
  }

  /**
   * Evaluates the claims of a window in the order of their beats. Claims that were stored by `untilMs` are on
   * time.
   */
  sum(members: readonly Claim[], toBeat: number, untilMs: number): WindowSums {
    const onTime = new Set<string>();
    const helped = new Set<string>();
    let broken = 0;
    for (const { body, message } of members) {
      const work = `${body.agent_id} ${body.task_id ?? ''}`;
      const isReviewed = body.state === 'completed' || (body.state === 'reviewing' && body.progress === 1);
      const counts = body.agent_id !== OWN_AGENT && body.metadata?.['uncounted'] !== true;
      if (isReviewed && counts && message.storedAtMs <= untilMs) onTime.add(work);
      if (body.state === 'completed' || body.state === 'failed') {
        for (const { due, isHelp } of this.#settle(work)) {
          if (body.state === 'failed' || body.beat_index > due) broken += 1;
          else if (isHelp) helped.add(work);
        }
      } else if (body.state !== 'idle') {
        const isHelp = body.state === 'helping';
        const key = `${work} ${isHelp ? 'help' : 'own'}`;
        const due = dueOf(body);
        if (due !== undefined && !this.#open.has(key)) this.#open.set(key, { due, isHelp });
      }
    }
    for (const [key, { due }] of this.#open) {
      if (due > toBeat) continue;
      this.#open.delete(key);
      broken += 1;
    }
    return { onTime: onTime.size, helped: helped.size, broken };
  }

  #settle(work: string): Promised[] {
    return ['help', 'own'].flatMap((kind) => {
      const key = `${work} ${kind}`;
      const promise = this.#open.get(key);
      this.#open.delete(key);
      return promise ?? [];
    });
  }
}
