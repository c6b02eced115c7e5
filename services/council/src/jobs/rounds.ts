import { CallError, tasks } from '@whoosh/contracts';
import { type Council } from '../domain/council.ts';
import { type InputOf } from '../domain/input.ts';
import { type CouncilBeat } from '../domain/local-grid.ts';
import { isTurnOverdue } from '../domain/rounds.ts';
import { type Parts } from '../parts.ts';
import * as queries from '../store/queries.ts';
import { applyInput } from './apply-input.ts';
import { followQuestion } from './question.ts';

const PAGE_COUNCILS = 100;

/**
 * Gives the downbeat to each active council. All replicas do this. The second replica changes nothing, because the council
 * already has the beat at which its phase began.
 */
export function roundsJob(deps: Parts) {
  const { db, clock, settings } = deps;
  return async ({ barFrom: beat, barLength, beatMs }: CouncilBeat): Promise<void> => {
    const { phaseMsMax } = settings;
    const barMs = barLength * beatMs;
    let after: string | undefined;
    for (;;) {
      const ids = await queries.active(db, after, PAGE_COUNCILS);
      for (const id of ids) {
        await followQuestion(deps, id);
        const input = { kind: 'downbeat', at: clock.now(), by: 'council', beat, barMs, phaseMsMax } as const;
        await applyInput(deps, id, (council) => withLastWait(deps, council, input));
      }
      if (ids.length < PAGE_COUNCILS) return;
      after = ids.at(-1);
    }
  };
}

/** Asks the monitor for waits before a phase times out. Returns undefined without its answer, so that the phase goes on. */
async function withLastWait(
  { bus, log }: Parts,
  council: Council,
  input: InputOf<'downbeat'>,
): Promise<InputOf<'downbeat'> | undefined> {
  if (!isTurnOverdue(council, input)) return input;
  try {
    const task = await bus.call(tasks.getTask, { id: council.taskId });
    const { provider_wait: wait, provider_wait_ended_at: endedAt } = task;
    if (wait) return { ...input, lastWaitedAt: input.at };
    return endedAt ? { ...input, lastWaitedAt: Math.min(Date.parse(endedAt), input.at) } : input;
  } catch (cause) {
    if (cause instanceof CallError && cause.code === 'not_found') return input;
    log.warn({ err: cause, council: council.id }, 'task not read, the overdue phase goes on');
    return undefined;
  }
}
