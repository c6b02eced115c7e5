import type { DeadLetter, LiveData } from '../../live/live-data.ts';
import { agentItems } from './agent-items.ts';
import { systemItems } from './system-items.ts';
import { workItems } from './work-items.ts';

/**
 * How bad something is, the worst first. `broken`: WHOOSH itself cannot work. `stopped`: work does not go on without a person.
 * `decision`: an agent or WHOOSH waits for a decision. `late`: it may still go on by itself.
 */
export const URGENCIES = ['broken', 'stopped', 'decision', 'late'] as const;

/** Something that needs a person, with what this person can do. */
export interface AttentionItem {
  readonly key: string;
  readonly urgency: (typeof URGENCIES)[number];
  readonly kind: string;
  readonly name: string;
  /** What happened. Can contain `code` and **strong** as in Markdown. */
  readonly reason: string;
  /** Follows the reason as plain text. */
  readonly quote?: string;
  readonly advice: string;
  readonly link?: { readonly text: string; readonly href: string } | undefined;
  readonly since: string | null;
  readonly deadLetter?: DeadLetter;
}

/** Everything that needs a person, the worst first. Of two equally bad items, the older one comes first. */
export function attentionOf(live: LiveData, nowMs: number): AttentionItem[] {
  return [...systemItems(live), ...workItems(live), ...agentItems(live, nowMs)].toSorted(
    (a, b) =>
      URGENCIES.indexOf(a.urgency) - URGENCIES.indexOf(b.urgency) ||
      (a.since ?? '').localeCompare(b.since ?? ''),
  );
}
