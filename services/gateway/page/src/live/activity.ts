import { plain, short } from './format.ts';

/** One event, as the list of recent events shows it. */
export interface Activity {
  readonly id: string;
  readonly at: string;
  readonly noun: string;
  readonly happened: string;
  readonly name: string;
  readonly detail: string;
  readonly tone: 'good' | 'bad' | 'busy' | 'quiet';
}

interface EventEnvelope {
  readonly id: string;
  readonly type: string;
  readonly time: string;
  readonly data: unknown;
}

const GOOD = new Set(['completed', 'healthy', 'active', 'deployed', 'online', 'registered', 'added']);
const BAD = new Set(['failed', 'stale', 'offline', 'waiting', 'cancelled']);
const QUIET = new Set(['changed', 'joined', 'removed', 'draining', 'closed', 'commented', 'pushed']);

export function activityOf({ id, type, time, data }: EventEnvelope): Activity {
  const [, noun = 'event', happened = 'happened'] = type.split('.');
  const view = data as Record<string, unknown>;
  const change = (view['change'] ?? {}) as { from?: string | null; to?: string; reason?: string };
  const steps =
    change.from && change.to && change.from !== change.to
      ? `${plain(change.from)} → ${plain(change.to)}`
      : '';
  return {
    id,
    at: time,
    noun,
    happened: plain(happened),
    name: nameOf(noun, view),
    detail: [steps, change.reason ?? ''].filter(Boolean).join(' · '),
    tone: GOOD.has(happened) ? 'good' : BAD.has(happened) ? 'bad' : QUIET.has(happened) ? 'quiet' : 'busy',
  };
}

function nameOf(noun: string, view: Record<string, unknown>): string {
  const text = (key: string) => (typeof view[key] === 'string' ? view[key] : undefined);
  const number = typeof view['number'] === 'number' ? `#${view['number']} ` : '';
  switch (noun) {
    case 'task':
    case 'brief':
    case 'pull_request':
      return `${number}${text('title') ?? ''}`;
    case 'issue':
      return `${number}${text('full_name') ?? ''}`;
    case 'agent':
      return text('agent_id') ?? '';
    case 'scaling':
      return `${text('direction') === 'down' ? 'fewer' : 'more'} ${text('role') ?? ''}`;
    case 'deployment':
      return `${text('role') ?? ''}: ${text('agent_id') ?? ''}`;
    default:
      return text('title') ?? text('name') ?? text('full_name') ?? short(text('id') ?? '');
  }
}
