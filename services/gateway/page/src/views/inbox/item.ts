import { type DeadLetter, type Task } from '../../live/views.ts';
import type { IconName } from '../../parts/icon.tsx';

/** The most urgent comes first. `broken`: WHOOSH itself cannot work. `question`: an agent waits. `stopped`: the work has ended too early. */
export const URGENCIES = ['broken', 'question', 'stopped', 'review'] as const;

export interface Link {
  readonly text: string;
  readonly href: string;
}

/** Something that needs a person, with what this person can do. */
export interface InboxItem {
  readonly key: string;
  readonly urgency: (typeof URGENCIES)[number];
  readonly kind: string;
  readonly icon?: IconName;
  readonly title: string;
  /** The repository and the issue, or the part of the system. */
  readonly where: string;
  /** What has happened, as Markdown. Without it, the details of the task say so. */
  readonly reason?: string | undefined;
  readonly advice?: string | undefined;
  /** Where the next action happens, if not in the inbox. */
  readonly link?: Link | undefined;
  /** The page that Enter opens. */
  readonly page: string;
  readonly since: string | null;
  readonly task?: Task;
  readonly deadLetter?: DeadLetter;
}

/** Of two equally urgent items, the one that has waited longer comes first. */
export function byUrgency(a: InboxItem, b: InboxItem): number {
  return (
    URGENCIES.indexOf(a.urgency) - URGENCIES.indexOf(b.urgency) ||
    (a.since ?? '').localeCompare(b.since ?? '') ||
    a.key.localeCompare(b.key)
  );
}
