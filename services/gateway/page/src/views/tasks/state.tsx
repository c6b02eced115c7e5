import type { tasks } from '@whoosh/contracts';
import { taskWord } from '@whoosh/contracts/words';
import { capitalized } from '../../live/format.ts';
import { type Task } from '../../live/views.ts';
import { Chip, type Tone } from '../../parts/chip.tsx';

export const STATES: Readonly<Record<tasks.TaskState, { readonly name: string; readonly tone: Tone }>> = {
  working: { name: 'Working', tone: 'busy' },
  waiting: { name: 'Waiting', tone: 'quiet' },
  needs_you: { name: 'Needs you', tone: 'wait' },
  in_review: { name: 'In review', tone: 'good' },
  failed: { name: 'Failed', tone: 'bad' },
  stopped: { name: 'Stopped', tone: 'quiet' },
  done: { name: 'Done', tone: 'good' },
};

export function TaskStateChip({ task }: { task: Task }) {
  const { state, status } = task;
  if (state === undefined) return <Chip state={status} />;
  return <Chip state={capitalized(taskWord(task))} tone={STATES[state].tone} />;
}

export function referenceOf({ repository, number, external_id: other }: Task): string {
  return repository === null || number === null ? other : `${repository}#${number}`;
}
