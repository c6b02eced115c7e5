import type { tasks } from '@whoosh/contracts';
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

/** A monitor of an earlier release sends no `state`. */
export function TaskStateChip({ task: { state, status, pull_request: pull } }: { task: Task }) {
  if (state === undefined) return <Chip state={status} />;
  const { name, tone } = STATES[state];
  return <Chip state={state === 'done' && pull?.state === 'merged' ? 'Merged' : name} tone={tone} />;
}

export function referenceOf({ repository, number, external_id: other }: Task): string {
  return repository === null || number === null ? other : `${repository}#${number}`;
}
