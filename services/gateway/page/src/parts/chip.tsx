import { plain } from '../live/format.ts';

export type Tone = 'good' | 'bad' | 'busy' | 'quiet' | 'wait';

const TONES: Readonly<Record<string, Tone>> = {
  active: 'busy',
  forming: 'busy',
  in_progress: 'busy',
  working: 'busy',
  creating: 'busy',
  wanted: 'busy',
  running: 'busy',
  initial_scan: 'busy',
  executing: 'busy',
  planning: 'busy',
  reviewing: 'busy',
  helping: 'busy',
  building: 'busy',
  verifying: 'busy',
  in_work: 'busy',
  plan_in_review: 'wait',
  needs_you: 'wait',
  skipped: 'wait',
  merged: 'good',
  passed: 'good',
  completed: 'good',
  answered: 'good',
  done: 'good',
  approved: 'good',
  changes_requested: 'wait',
  healthy: 'good',
  deployed: 'good',
  online: 'good',
  on: 'good',
  paused: 'wait',
  claimed: 'good',
  ratified: 'good',
  composed: 'good',
  assigned: 'good',
  waiting: 'wait',
  queued: 'wait',
  stale: 'wait',
  held: 'wait',
  unknown: 'wait',
  blocked: 'wait',
  absent: 'wait',
  failed: 'bad',
  stuck: 'bad',
  offline: 'bad',
  error: 'bad',
};

export function toneOf(state: string): Tone {
  return TONES[state] ?? 'quiet';
}

/** A state as text with a coloured dot. The text alone is sufficient. */
export function Chip({ state, tone = toneOf(state) }: { state: string; tone?: Tone }) {
  return <span class={`chip ${tone}`}>{plain(state)}</span>;
}
