import type { history } from '@whoosh/contracts';
import { unixMs } from '../unix-ms.ts';
import { words } from './words.ts';

type Entry = history.HistoryEntry;

const NAMED = new Set(['deployment', 'agent', 'repository', 'scaling']);

/** One change as a sentence, such as `The task is in review: the work is done.` */
export function sentenceOf({ entity, name, from, to, reason }: Entry): string {
  const subject = NAMED.has(entity) ? `${SUBJECTS[entity] ?? words(entity)} ${name}` : `The ${words(entity)}`;
  const why = reason.trim().replace(/\.$/, '');
  if (entity === 'brief') return from === to ? `${capitalize(why)}.` : `${capitalize(words(to))}: ${why}.`;
  if (from === to) return `${subject}: ${why}.`;
  return `${subject} is ${words(to)}${isSaid(why, to) ? '' : `: ${why}`}.`;
}

const SUBJECTS: Readonly<Record<string, string>> = {
  deployment: 'The deployment of',
  agent: 'Agent',
  repository: 'Repository',
  scaling: 'The scaling of',
};

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Whether the reason only repeats the state. */
function isSaid(reason: string, to: string): boolean {
  return reason === '' || words(reason) === words(to);
}

/** An earlier release sends only the sentence. The command installs alone, so it has this translation itself. */
function historyInputOf(reason: string): 'project' | 'deployment' | undefined {
  if (reason.startsWith('the brief: ')) return 'project';
  return / deployment is \w+$/.test(reason) ? 'deployment' : undefined;
}

/** Whether a change only repeats one of a brief, team, council or deployment, which is in the same history. */
function isEcho({ entity, by, from, to, reason, input = historyInputOf(reason) }: Entry): boolean {
  if (entity === 'task') return by === 'composer' || by === 'council' || input === 'project';
  // Such a change has only touched details, such as the cost.
  if (entity === 'brief') return reason === '';
  return entity === 'team' && input === 'deployment' && from === to;
}

/** Returns a function that turns changes into lines, oldest first. Each new day gets its own line. */
export function historyLines(timeZone?: string): (newestFirst: readonly Entry[]) => string[] {
  const day = new Intl.DateTimeFormat('sv', { dateStyle: 'short', timeZone });
  const time = new Intl.DateTimeFormat('sv', { timeStyle: 'medium', timeZone });
  let before: string | undefined;
  return (newestFirst) =>
    newestFirst
      .filter((entry) => !isEcho(entry))
      .toReversed()
      .flatMap((entry) => {
        const at = unixMs(entry.at);
        const date = day.format(at);
        const heading = date === before ? [] : [date];
        before = date;
        return [...heading, `  ${time.format(at)}  ${sentenceOf(entry)}`];
      });
}
