/** The permissions of each NATS user, as nats-server checks them. */
import { MESSAGES } from '../catalog.ts';
import { type Service, SERVICES } from '../programs.ts';
import { CONSUMERS, eventReceiver, retrySubject, type StreamDecl, STREAMS } from '../streams.ts';
import { type Right, rightsOf } from './rights.ts';

/** Subjects in the syntax of NATS: `*` is one token, `>` all that follow. */
export interface Permissions {
  readonly publish: readonly string[];
  /** Exceptions from `publish`. */
  readonly denyPublish: readonly string[];
  readonly subscribe: readonly string[];
}

export interface NatsUser extends Permissions {
  readonly name: string;
  /** Agents have an account of their own, without JetStream. */
  readonly account: 'WHOOSH' | 'AGENTS';
  /** Whether it may answer requests, on the subject that each request names. */
  readonly canRespond: boolean;
}

export interface NatsUserOptions {
  /** Adds the user `agent-sim`, which may send the claims of all agents. For development. */
  readonly hasSimulatedAgents?: boolean;
  /** Admits the user `subscriber`. Otherwise the configuration has it as a comment, and needs no password for it. */
  readonly hasSubscriber?: boolean;
}

/** The users with a password in the configuration of nats-server. The orchestrator admits agents. */
export function natsUsers({ hasSimulatedAgents = false }: NatsUserOptions = {}): NatsUser[] {
  const whoosh = { account: 'WHOOSH', canRespond: false } as const;
  return [
    ...SERVICES.map((name) => ({ ...whoosh, name, canRespond: true, ...servicePermissions(name) })),
    { ...whoosh, name: 'setup', ...setupPermissions() },
    { ...whoosh, name: 'operator', ...operatorPermissions() },
    ...(hasSimulatedAgents
      ? [
          {
            name: 'agent-sim',
            account: 'AGENTS',
            canRespond: false,
            ...permissionsOfAgent('*', 'agent-sim'),
          } as const,
        ]
      : []),
  ];
}

/** The permissions of one agent. It may publish and receive what names it or is for all agents. */
export function agentPermissions(agentId: string): Permissions {
  return permissionsOfAgent(agentId, agentId);
}

/** What the accounts of agents and services share. */
export function sharedSubjects(): Pick<Permissions, 'publish' | 'subscribe'> {
  const { publish, subscribe } = permissionsOfAgent('*', '');
  return { publish, subscribe: subscribe.filter((subject) => subject !== inboxOf('')) };
}

/** The subjects on which a user receives replies. */
export function inboxPrefix(user: string): string {
  // Users of other servers can have names that are no token of a subject.
  return `_INBOX_${user.replaceAll(/[^A-Za-z0-9_:-]/g, '_')}`;
}

function inboxOf(user: string): string {
  return `${inboxPrefix(user)}.>`;
}

function permissionsOfAgent(agentId: string, user: string): Permissions {
  const own = (pattern: string) => pattern.replace('{agent}', agentId).replaceAll(/\{[A-Za-z]+\}/g, '*');
  const patterns = (parties: 'from' | 'to') =>
    MESSAGES.filter((message) => message[parties].includes('agent')).map(({ subject }) =>
      own(subject.pattern),
    );
  return {
    publish: [...patterns('from'), ...subjectsOf(rightsOf('agent'), 'stream')],
    denyPublish: [],
    subscribe: [...patterns('to'), inboxOf(user)],
  };
}

function servicePermissions(service: Service): Permissions {
  const rights = rightsOf(service);
  // Services ask whether another one runs. The gateway asks all for their health and metrics.
  const discovery =
    service === 'gateway' ? ['$SRV.PING', '$SRV.STATS', '$SRV.TARGETS', '$SRV.METRICS.>'] : [];
  return {
    publish: [
      ...subjectsOf(rights, 'publish'),
      ...subjectsOf(rights, 'stream'),
      '$JS.API.STREAM.INFO.*',
      ...discovery,
      '$SRV.PING.*',
    ],
    denyPublish: consumersOfOthers(service),
    subscribe: [
      ...subjectsOf(rights, 'subscribe'),
      inboxOf(service),
      '$SRV.*',
      `$SRV.*.${service}`,
      `$SRV.*.${service}.*`,
    ],
  };
}

/**
 * Consumers for reading have random names. So the right to use them excludes the durable consumers of other services by name, except for
 * their state: the gateway watches it.
 */
function consumersOfOthers(reader: Service): string[] {
  const streams = Object.values(STREAMS as Record<string, StreamDecl>);
  const read = streams.filter(({ rights }) => rights?.[reader]?.read !== undefined).map(({ name }) => name);
  return Object.values(CONSUMERS)
    .filter(({ stream, service }) => service !== reader && read.includes(stream))
    .flatMap(({ stream, name }) => [
      `$JS.API.CONSUMER.DELETE.${stream}.${name}`,
      `$JS.API.CONSUMER.*.${stream}.${name}.>`,
      `$JS.API.CONSUMER.DURABLE.CREATE.${stream}.${name}`,
      `$JS.API.CONSUMER.MSG.NEXT.${stream}.${name}`,
      `$JS.ACK.${stream}.${name}.>`,
    ]);
}

/** A program that may change a stream can redirect its messages. So only this user may: in a job before the services start, and for backups. */
function setupPermissions(): Permissions {
  const requests = ['INFO', 'CREATE', 'UPDATE', 'DELETE', 'SNAPSHOT', 'RESTORE'];
  const parts = ['$JS.SNAPSHOT.ACK.>', '$JS.SNAPSHOT.RESTORE.>'];
  // A backup reads the events that wait for receivers of webhooks, and a restore publishes them again.
  const events = STREAMS.WHOOSH_EVENTS.name;
  const receivers = [
    `$JS.API.CONSUMER.NAMES.${events}`,
    `$JS.API.CONSUMER.INFO.${events}.*`,
    `$JS.API.CONSUMER.CREATE.${events}.*`,
    `$JS.API.STREAM.MSG.GET.${events}`,
    retrySubject(eventReceiver('*').consumer),
  ];
  // A restore lets reverb copy the BarReports again.
  const { name: reports } = STREAMS.BACKBEAT_REPORTS;
  const copies = [`$JS.API.CONSUMER.NAMES.${reports}`, `$JS.API.CONSUMER.DELETE.${reports}.*`];
  return {
    publish: [...requests.map((request) => `$JS.API.STREAM.${request}.*`), ...parts, ...receivers, ...copies],
    denyPublish: [],
    subscribe: [inboxOf('setup')],
  };
}

/** For the command line of NATS and for scripts. Reads everything that is stored, and changes no stream. */
function operatorPermissions(): Permissions {
  const rights = rightsOf('operator');
  const streams = ['LIST', 'NAMES', 'INFO.*', 'MSG.GET.*'].map((request) => `$JS.API.STREAM.${request}`);
  const consumers = ['LIST.*', 'NAMES.*', 'INFO.*.*'].map((request) => `$JS.API.CONSUMER.${request}`);
  const discovery = ['$SRV.*', '$SRV.*.*', '$SRV.*.*.*'];
  return {
    publish: [...subjectsOf(rights, 'publish'), '$JS.API.INFO', ...streams, ...consumers, ...discovery],
    denyPublish: [],
    subscribe: [...subjectsOf(rights, 'subscribe'), inboxOf('operator')],
  };
}

function subjectsOf(rights: readonly Right[], kind: Right['kind']): string[] {
  return rights.filter((right) => right.kind === kind).flatMap(({ subjects }) => subjects);
}
