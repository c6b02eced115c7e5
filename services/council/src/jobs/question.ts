import { briefs } from '@whoosh/contracts';
import { type Council } from '../domain/council.ts';
import { type InputOf } from '../domain/input.ts';
import { watchesQuestion } from '../domain/question.ts';
import { type Parts } from '../parts.ts';
import { applyInput } from './apply-input.ts';

/** A member's call and the downbeats of other councils wait for the monitor. */
const MONITOR_TIMEOUT_MS = 2_000;

/** Tells a council what has become of the question of its brief. */
export async function followQuestion(deps: Parts, id: string): Promise<void> {
  await applyInput(deps, id, (council) => readQuestion(deps, council));
}

/** An author asks before it submits. So the council must learn of the question first, or the next author would begin. */
export async function noteNewQuestion(deps: Parts, id: string): Promise<void> {
  await applyInput(deps, id, async (council) =>
    council.question === null ? await readQuestion(deps, council) : undefined,
  );
}

async function readQuestion(
  { bus, clock, settings, log }: Parts,
  council: Council,
): Promise<InputOf<'question'> | undefined> {
  if (!watchesQuestion(council)) return undefined;
  const none = () =>
    ({ kind: 'question', at: clock.now(), by: 'monitor', state: 'none', answerBy: clock.now() }) as const;
  try {
    const { question, attempt } = await bus.call(
      briefs.getPlanningInput,
      { id: council.taskId },
      { timeoutMs: MONITOR_TIMEOUT_MS },
    );
    if (question === null || attempt !== council.attempt) return none();
    return { ...none(), state: question.state, answerBy: Date.parse(question.answer_by) };
  } catch (cause) {
    // A monitor of an earlier release never answers, so a council without a question goes on.
    log.debug({ err: cause, council: council.id }, 'question not read');
    const isOverdue =
      council.question !== null && clock.now() >= council.question.answerBy + settings.phaseMsMax;
    return isOverdue ? { ...none(), by: 'council' } : undefined;
  }
}
