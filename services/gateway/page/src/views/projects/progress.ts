import { capitalized } from '../../live/format.ts';
import { type Brief } from '../../live/views.ts';
import type { Tone } from '../../parts/chip.tsx';

export type Step = Brief['steps'][number];

export const STEP_TONES: Readonly<Record<Step['status'], Tone>> = {
  waiting: 'quiet',
  in_work: 'busy',
  in_review: 'wait',
  merged: 'good',
  unchanged: 'good',
  skipped: 'quiet',
  failed: 'bad',
  dropped: 'quiet',
};

/** A step that the plan no longer has does not count. */
export function countSteps(steps: readonly Step[]): { readonly done: number; readonly all: number } {
  const planned = steps.filter(({ status }) => status !== 'dropped');
  return { done: planned.filter(({ status }) => STEP_TONES[status] === 'good').length, all: planned.length };
}

/** Every brief has "Design Brief" in its title, so that says nothing in a list of them. */
export function projectName(title: string): string {
  const name = title.replace(/^\s*design brief\s*[:–—-]\s*/i, '');
  return name === '' ? title : capitalized(name);
}
