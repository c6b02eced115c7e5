import { plain } from '../../live/format.ts';
import { type DeadLetter, type Health, type LiveData, RETRY_EVERY_MS } from '../../live/live-data.ts';
import { isSilent } from '../../live/received-beats.ts';
import type { AttentionItem } from './attention.ts';

/** What keeps WHOOSH itself from working. */
export function systemItems(live: LiveData): AttentionItem[] {
  const disconnected = connectionItem(live);
  // Without a connection, the page knows nothing new about the rest.
  if (disconnected !== undefined) return [disconnected];
  return [
    ...loadErrors(live),
    ...silentBeat(live),
    ...(live.health.value?.problems ?? []).filter(({ kind }) => kind !== 'repository').map(healthItem),
    ...(live.deadLetters.value ?? []).map(deadLetterItem),
    ...unreadRepositories(live),
  ];
}

function connectionItem({ api, connection, lostAtMs }: LiveData): AttentionItem | undefined {
  const common = { key: 'connection', urgency: 'broken', since: null } as const;
  if (api.isLimited) {
    return {
      ...common,
      kind: 'rate limit',
      name: 'this page',
      reason: 'The server refuses more requests with this token for the moment.',
      advice: 'Close other tabs with this page. It goes on by itself.',
    };
  }
  if (connection.value !== 'lost') return undefined;
  return {
    ...common,
    kind: 'disconnected',
    name: 'this page',
    reason: 'The connection to WHOOSH is lost. The page shows the last known state.',
    advice: 'Check that the gateway runs and that you can reach it. The page connects again by itself.',
    since: lostAtMs.value === undefined ? null : new Date(lostAtMs.value).toISOString(),
  };
}

/** One cause often concerns several lists, so they are one item. */
function loadErrors(live: LiveData): AttentionItem[] {
  const errors = [...live.errors.value];
  const [first] = errors;
  if (first === undefined) return [];
  return [
    {
      key: 'load',
      urgency: 'broken',
      kind: 'cannot be loaded',
      name: errors.map(([name]) => name).join(', '),
      reason: first[1],
      advice: `The page tries again every ${RETRY_EVERY_MS / 1_000} seconds. If it goes on, look at the log of the gateway.`,
      since: null,
    },
  ];
}

function silentBeat(live: LiveData): AttentionItem[] {
  const beats = live.beats.value;
  const last = beats.at(-1);
  if (last === undefined || !isSilent(beats, performance.now())) return [];
  return [
    {
      key: 'silent-beat',
      urgency: 'broken',
      kind: 'no beat',
      name: 'BACKBEAT',
      reason: `No beat after beat ${last.frame.beat_index.toLocaleString('en')}.`,
      advice: 'Check that a pulse runs, and that it is connected to NATS.',
      link: { text: 'Show the pulses', href: '#backbeat' },
      since: null,
    },
  ];
}

const HEALTH_KINDS: Readonly<Record<string, readonly [kind: string, advice: string]>> = {
  service: ['service unavailable', 'Start the service again. Its log has the reason.'],
  dependency: ['dependency unavailable', 'Check that it runs and that the service can reach it.'],
  consumer: ['event processing paused', 'Repair the cause. Then the service goes on by itself.'],
  entity: ['cannot be processed', 'Repair the cause. The service tries again by itself.'],
  deferred_messages: ['waits for an upgrade', 'Update all services to the same version.'],
};

/** Gitea is the only dependency that the page itself can connect. */
const GITEA: Pick<AttentionItem, 'kind' | 'name' | 'advice' | 'link'> = {
  kind: 'no access to Gitea',
  name: 'Gitea',
  advice: 'WHOOSH needs it to read issues and to open pull requests.',
  link: { text: 'Connect Gitea, or check the connection', href: '#repositories' },
};

/** What the services report about themselves. Only admins get it. */
function healthItem({
  kind,
  service,
  name,
  error,
  attempts,
  since,
}: Health['problems'][number]): AttentionItem {
  const [title, advice] = HEALTH_KINDS[kind] ?? [plain(kind), 'Look at the log of the service.'];
  return {
    key: `health-${kind}-${service}-${name}`,
    urgency: 'broken',
    kind: title,
    name: name === service ? service : `${service}: ${name}`,
    reason: attempts === null ? error : `${error} (${attempts} attempts)`,
    advice,
    since,
    ...(kind === 'dependency' && name === 'gitea' && GITEA),
  };
}

function deadLetterItem(letter: DeadLetter): AttentionItem {
  return {
    key: `dead-${letter.id}`,
    urgency: 'stopped',
    kind: 'dead letter',
    name: `${letter.event_type ?? letter.subject} for ${letter.consumer}`,
    reason: letter.reason,
    advice: letter.is_replayable
      ? 'Repair the cause and try again, or delete the message.'
      : 'It cannot be handled again. Delete the message when you have read it.',
    since: letter.died_at,
    deadLetter: letter,
  };
}

function unreadRepositories(live: LiveData): AttentionItem[] {
  return live.repositories.newest
    .filter(({ sync_status: status, removed_at: removedAt }) => status === 'error' && removedAt === null)
    .map((repository) => ({
      key: repository.id,
      urgency: 'stopped',
      kind: 'repository not read',
      name: repository.full_name,
      reason: repository.sync_error ?? 'WHOOSH cannot read its issues.',
      advice: 'Check the connection to Gitea, and the rights of the user of WHOOSH.',
      link: { text: 'Show repositories', href: '#repositories' },
      since: repository.updated_at,
    }));
}
