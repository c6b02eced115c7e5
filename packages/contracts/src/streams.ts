/** The streams with their limits, and the durable consumers that read them. The bus creates them. */
import { type Program } from './programs.ts';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const MIB = 1024 * 1024;
const GIB = 1024 * MIB;

/** What a program may do with a stream, besides its durable consumers. */
export interface StreamRights {
  /** Reads these subjects in order, with a consumer of its own. */
  readonly read?: string;
  /** Gets the last message of these subjects. */
  readonly getLast?: string;
  /** Publishes on these subjects, which no event and no message defines. */
  readonly publish?: string;
  /** Creates durable consumers with names that only the settings know. */
  readonly createConsumers?: true;
  /** Handles single messages. */
  readonly manage?: readonly ('get' | 'delete' | 'purge')[];
}

export interface StreamDecl {
  readonly name: string;
  readonly subjects: readonly string[];
  readonly retention: 'limits' | 'workqueue';
  readonly discard: 'old' | 'new';
  readonly maxAgeMs: number;
  /** In a cluster. On a single server, the bus scales all limits down. */
  readonly maxBytes?: number;
  readonly maxMsgsPerSubject?: number;
  readonly discardNewPerSubject?: boolean;
  readonly duplicateWindowMs?: number;
  readonly allowAtomicPublish?: boolean;
  readonly allowDirect?: boolean;
  readonly republish?: { readonly src: string; readonly dest: string };
  readonly rights?: Partial<Readonly<Record<Program, StreamRights>>>;
  readonly description: string;
}

export interface ConsumerDecl {
  readonly name: string;
  readonly service: string;
  readonly stream: StreamName;
  readonly filters: readonly string[];
  readonly description: string;
}

export const CONSUMERS = {
  'monitor-inbox': {
    name: 'monitor-inbox',
    service: 'monitor',
    stream: 'WHOOSH_INBOX',
    filters: ['whoosh.v1.inbox.gitea.*'],
    description: 'Webhooks of Gitea. Each one makes the monitor read an issue again',
  },
  'monitor-milestones': {
    name: 'monitor-milestones',
    service: 'monitor',
    stream: 'WHOOSH_EVENTS',
    filters: ['whoosh.v1.event.council.*.*', 'whoosh.v1.event.team.*.*', 'whoosh.v1.event.deployment.*.*'],
    description:
      'The progress of councils, teams and deployments, for the state of a task and the comments on its issue',
  },
  'council-tasks': {
    name: 'council-tasks',
    service: 'council',
    stream: 'WHOOSH_EVENTS',
    filters: ['whoosh.v1.event.task.*.*'],
    description: 'Design Briefs that open, change and close',
  },
  'council-agents': {
    name: 'council-agents',
    service: 'council',
    stream: 'WHOOSH_EVENTS',
    filters: ['whoosh.v1.event.deployment.*.*', 'whoosh.v1.event.agent.*.*'],
    description: 'The agents that are deployed for a seat or lost',
  },
  'composer-tasks': {
    name: 'composer-tasks',
    service: 'composer',
    stream: 'WHOOSH_EVENTS',
    filters: ['whoosh.v1.event.task.*.*'],
    description: 'Tasks that need a team',
  },
  'composer-agents': {
    name: 'composer-agents',
    service: 'composer',
    stream: 'WHOOSH_EVENTS',
    filters: [
      'whoosh.v1.event.agent.*.*',
      'whoosh.v1.event.deployment.*.*',
      'whoosh.v1.event.assignment.*.*',
    ],
    description: 'The available agents, and which of them work for teams',
  },
  'orchestrator-owners': {
    name: 'orchestrator-owners',
    service: 'orchestrator',
    stream: 'WHOOSH_EVENTS',
    filters: ['whoosh.v1.event.council.*.*', 'whoosh.v1.event.team.*.*'],
    description: 'Councils and teams that need agents, or no longer need them',
  },
  'orchestrator-tasks': {
    name: 'orchestrator-tasks',
    service: 'orchestrator',
    stream: 'WHOOSH_EVENTS',
    filters: ['whoosh.v1.event.task.*.*'],
    description: 'Tasks that have ended, to cancel their assignments',
  },
} as const satisfies Record<string, ConsumerDecl>;

/**
 * Another program that gets the events as webhooks. Each receiver has a durable consumer of its own, so a slow one does not delay the
 * others. `consumer` names it in dead letters and retries.
 */
export function eventReceiver(name: string) {
  return { durable: `receiver-${name}`, consumer: `${RECEIVER_PREFIX}${name}` } as const;
}
/** The receiver that a dead letter is for. Undefined: it is for a service. */
export function receiverOf(consumer: string): string | undefined {
  return consumer.startsWith(RECEIVER_PREFIX) ? consumer.slice(RECEIVER_PREFIX.length) : undefined;
}
const RECEIVER_PREFIX = 'receiver.';

/** The durable consumer with which reverb copies the BarReports of a cluster to the database. */
export function reportsConsumer(cluster: string): string {
  return `reverb-reports-${cluster}`;
}

/** The subject for a replayed dead letter. Only this consumer receives it. */
export function retrySubject(consumer: string): string {
  return `whoosh.v1.retry.${consumer}`;
}
export function deadSubject(consumer: string): string {
  return `whoosh.v1.dead.${consumer}`;
}
/** The replicas of a service wake one of their loops on this subject. */
export function wakeSubject(service: string, loop: string): string {
  return `whoosh.v1.wake.${service}.${loop}`;
}
function retriesOf(stream: string): string[] {
  return Object.values(CONSUMERS)
    .filter((consumer) => consumer.stream === stream)
    .map(({ name }) => retrySubject(name));
}

export const STREAMS = {
  WHOOSH_EVENTS: {
    name: 'WHOOSH_EVENTS',
    subjects: ['whoosh.v1.event.>', ...retriesOf('WHOOSH_EVENTS'), retrySubject(eventReceiver('*').consumer)],
    retention: 'limits',
    discard: 'old',
    maxAgeMs: 7 * DAY,
    maxBytes: 4 * GIB,
    duplicateWindowMs: 10 * MINUTE,
    allowDirect: true,
    rights: {
      gateway: { read: 'whoosh.v1.event.>', publish: 'whoosh.v1.retry.>', createConsumers: true },
      orchestrator: { read: 'whoosh.v1.event.>' },
    },
    description: 'The events of all entities',
  },
  WHOOSH_INBOX: {
    name: 'WHOOSH_INBOX',
    subjects: ['whoosh.v1.inbox.gitea.*', ...retriesOf('WHOOSH_INBOX')],
    retention: 'workqueue',
    discard: 'new',
    maxAgeMs: 7 * DAY,
    maxBytes: GIB,
    duplicateWindowMs: 2 * HOUR,
    rights: { gateway: { publish: 'whoosh.v1.inbox.gitea.*' } },
    description: 'Webhooks until they are handled',
  },
  WHOOSH_AGENTS: {
    name: 'WHOOSH_AGENTS',
    subjects: ['whoosh.v1.agents.>', 'whoosh.v1.agent.>'],
    retention: 'limits',
    discard: 'old',
    maxAgeMs: HOUR,
    maxBytes: 256 * MIB,
    maxMsgsPerSubject: 64,
    allowDirect: true,
    description: 'Open seats that registered agents can claim',
  },
  WHOOSH_TRANSCRIPTS: {
    name: 'WHOOSH_TRANSCRIPTS',
    subjects: ['whoosh.v1.transcript.*'],
    retention: 'limits',
    discard: 'old',
    maxAgeMs: 30 * DAY,
    maxBytes: 4 * GIB,
    duplicateWindowMs: 10 * MINUTE,
    allowDirect: true,
    rights: { gateway: { read: 'whoosh.v1.transcript.*', getLast: 'whoosh.v1.transcript.*' } },
    description: 'What the coding agents say and do',
  },
  WHOOSH_DEAD: {
    name: 'WHOOSH_DEAD',
    subjects: ['whoosh.v1.dead.>'],
    retention: 'limits',
    discard: 'old',
    maxAgeMs: 30 * DAY,
    maxBytes: GIB,
    allowDirect: true,
    rights: {
      gateway: { manage: ['get', 'delete'], publish: deadSubject(eventReceiver('*').consumer) },
      // Documents that another SLURP server does not accept.
      council: { publish: deadSubject('council-documents') },
    },
    description: 'Messages that no consumer could handle, with the reason',
  },
  BACKBEAT_BEATS: {
    name: 'BACKBEAT_BEATS',
    subjects: ['backbeat.*.beat'],
    retention: 'limits',
    discard: 'old',
    maxAgeMs: 5 * MINUTE,
    maxMsgsPerSubject: 64,
    allowDirect: true,
    rights: {
      gateway: { getLast: 'backbeat.*.beat' },
      council: { getLast: 'backbeat.*.beat' },
      orchestrator: { getLast: 'backbeat.*.beat' },
      reverb: { getLast: 'backbeat.*.beat', read: 'backbeat.*.beat' },
      agent: { getLast: 'backbeat.*.beat' },
    },
    description: 'The last beats, for programs that start later',
  },
  BACKBEAT_CLAIMS: {
    name: 'BACKBEAT_CLAIMS',
    subjects: ['backbeat.*.claim.*', 'backbeat.*.rotation', 'backbeat.*.close.*', 'backbeat.*.checkpoint'],
    retention: 'limits',
    discard: 'old',
    maxAgeMs: 4 * HOUR,
    maxBytes: 2 * GIB,
    // An agent that floods the stream pushes out its own claims, not those of others.
    maxMsgsPerSubject: 65_536,
    allowAtomicPublish: true,
    allowDirect: true,
    rights: {
      orchestrator: { read: 'backbeat.*.claim.*' },
      reverb: { read: 'backbeat.*.>', publish: 'backbeat.*.checkpoint', manage: ['get', 'purge'] },
    },
    description: 'StatusClaims, rotations, the markers that close windows, and the checkpoints of reverb',
  },
  BACKBEAT_REPORTS: {
    name: 'BACKBEAT_REPORTS',
    subjects: ['backbeat.*.report.store.*'],
    retention: 'limits',
    discard: 'new',
    maxAgeMs: 7 * DAY,
    maxMsgsPerSubject: 1,
    discardNewPerSubject: true,
    allowDirect: true,
    republish: { src: 'backbeat.*.report.store.*', dest: 'backbeat.{{wildcard(1)}}.report' },
    rights: { reverb: { read: 'backbeat.*.report.store.*', manage: ['get'] } },
    description: 'One report per window',
  },
} as const satisfies Record<string, StreamDecl>;
export type StreamName =
  | 'WHOOSH_EVENTS'
  | 'WHOOSH_INBOX'
  | 'WHOOSH_AGENTS'
  | 'WHOOSH_TRANSCRIPTS'
  | 'WHOOSH_DEAD'
  | 'BACKBEAT_BEATS'
  | 'BACKBEAT_CLAIMS'
  | 'BACKBEAT_REPORTS';

/** The gateway publishes Gitea's webhooks below this subject. */
export const INBOX_PREFIX = 'whoosh.v1.inbox.gitea';
/** The major and minor version of the oldest nats-server that has all features of these streams. */
export const NATS_VERSION_MIN = [2, 12] as const;
/** The maximum bytes of a message. Every NATS server needs it as `max_payload`, and services check it at start. */
export const PAYLOAD_BYTES_MAX = 4 * MIB;
/** The maximum bytes of an event. The outbox rejects a larger one. */
export const EVENT_BYTES_MAX = 64 * 1024;
