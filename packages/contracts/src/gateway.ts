/** What the gateway answers itself: the page and the command line read it. */
import * as z from 'zod';
import { PHASES, PulseStatus, ReverbStatus } from './backbeat.ts';
import { Timestamp } from './common.ts';
import { ProfileModel } from './agents.ts';
import { FullName } from './repositories.ts';
import { ModelProvider, PriceSource } from './usage.ts';

const { ramp, tempo_range: range, jitter_ms: jitter, nats, role } = PulseStatus.shape;

/** All pulses of the cluster. Each reports about itself, and the leader about its connections. */
export const PulseCluster = z.object({
  leader: z.string().nullable().describe('Null when the cluster has no quorum'),
  term: z.int().nullable(),
  tempo_bpm: z.number().nullable(),
  target_bpm: z.number().nullable(),
  ramp,
  tempo_range: range.unwrap(),
  ramp_range: range.unwrap(),
  drift_ms: z.number().nullable(),
  jitter_ms: jitter,
  reason: z.string().nullable().describe('Why the cluster is degraded'),
  nodes: z.array(
    z.object({
      node: z.string(),
      address: z.string().nullable(),
      role: role.nullable().describe('Null when the pulse does not answer'),
      term: z.int().nullable(),
      leads: z.boolean(),
      answers: z.boolean().describe('Whether the pulse answered the last request of the gateway'),
      connected: z.boolean().describe('Whether the leader is connected to it'),
      last_contact_at: z.iso.datetime().nullable().describe('When it last answered'),
      nats,
      uptime_seconds: z.number().nullable(),
    }),
  ),
});
export type PulseCluster = z.infer<typeof PulseCluster>;
export type PulseNode = PulseCluster['nodes'][number];

/** The state of BACKBEAT, from the messages that the gateway receives. */
export const BackbeatStatus = z.object({
  enabled: z.boolean(),
  connected: z.boolean().describe('Whether beats arrive'),
  cluster_id: z.string(),
  beat_index: z.int().nullable(),
  window_id: z.string().nullable(),
  target_bpm: z.number().nullable(),
  measured_bpm: z.number().nullable().describe('Measured from the arrival times of the last beats'),
  tempo_drift_ms: z
    .number()
    .nullable()
    .describe('Measured minus nominal length of a beat. Positive: the beats are too slow'),
  reconnections: z.int().min(0),
  active_operations: z
    .array(
      z.object({
        id: z.string(),
        phase: z.string(),
        beat_index: z.int(),
        beats_left: z.int().nullable(),
        notes: z.string().nullable(),
      }),
    )
    .describe('The current background operations of WHOOSH'),
  leader: z.string().nullable(),
  phase: z.enum(PHASES).nullable(),
  downbeat: z.boolean().nullable(),
  bar_length: z.int().nullable(),
  degraded: z.boolean(),
  pulse: PulseCluster.nullable().describe('Null when no pulse has ever answered'),
  reverb: ReverbStatus.pick({
    node: true,
    database: true,
    agents: true,
    claims_per_second: true,
    lag: true,
  })
    .nullable()
    .describe('Null when reverb does not answer'),
  slo: z.record(z.string(), z.boolean()).describe('Whether each objective was met in the last five minutes'),
});
export type BackbeatStatus = z.infer<typeof BackbeatStatus>;

/** A message that no consumer could handle. */
export const DeadLetter = z.object({
  id: z.int().min(1).describe('Sequence in the stream WHOOSH_DEAD'),
  consumer: z
    .string()
    .describe('The consumer that could not handle the message. `receiver.n8n`: the webhook for n8n'),
  subject: z.string().describe('The first subject of the message'),
  reason: z.string(),
  attempts: z.int().min(0),
  is_replayable: z.boolean().describe('Whether the consumer can handle the message again'),
  event_type: z.string().nullable(),
  headers: z.record(z.string(), z.string()).describe('Headers of the original message'),
  body_excerpt: z.string(),
  bytes: z.int().min(0),
  died_at: Timestamp.describe('When the message became a dead letter'),
});
export type DeadLetter = z.infer<typeof DeadLetter>;

/** Whether a provider of language models answers and accepts the key. */
export const ProviderState = z.object({
  provider: ModelProvider,
  endpoint: z.string().optional(),
  state: z.enum(['ok', 'key_rejected', 'no_answer']).describe('`no_answer`: it has sent no list of models'),
  url: z.string(),
  reason: z.string().optional(),
});
export type ProviderState = z.infer<typeof ProviderState>;

/** Whether the model of a profile answers. */
export const ProfileCheck = ProfileModel.extend({
  url: z.string().nullable().describe('Null when the gateway lacks the endpoint'),
  price: PriceSource.nullable(),
  price_fix: z.string().optional().describe('How to set an unknown price'),
  state: z
    .enum(['ok', 'not_called', 'transient', 'limit', 'final'])
    .describe('The last three are failures. `final`: waiting does not help'),
  reason: z.string().nullable(),
});
export type ProfileCheck = z.infer<typeof ProfileCheck>;

/** What one process reports in `$SRV.STATS`. */
export interface ReplicaHealth {
  readonly service: string;
  readonly instance: string;
  readonly version: string;
  readonly started: string;
  readonly status: 'ok' | 'degraded' | 'unknown';
  /** State by name: `ok`, or the error. The gateway reads `database`, `gitea` and `runtime`. */
  readonly dependencies: Readonly<Record<string, string>>;
  readonly details: Readonly<Record<string, unknown>>;
}

/** One thing that does not work, as the services report it. */
export interface HealthProblem {
  readonly kind: 'service' | 'dependency' | 'consumer' | 'entity' | 'repository' | 'deferred_messages';
  readonly service: string;
  /** The dependency, consumer, entity or repository. */
  readonly name: string;
  readonly error: string;
  readonly attempts: number | null;
  readonly since: string | null;
}

export interface ComponentHealth {
  readonly status: 'healthy' | 'degraded' | 'unhealthy' | 'unknown' | 'disabled';
  readonly note?: string;
}

/** The body of `GET /admin/health/details`. */
export interface HealthDetails {
  readonly service: string;
  readonly version: string;
  /** Unix seconds. */
  readonly timestamp: number;
  readonly status: 'healthy' | 'degraded';
  readonly components: {
    readonly database: ComponentHealth & {
      readonly type: string;
      /** The sum over the connection pools of all processes, and what the database server allows. */
      readonly statistics: {
        readonly max_conns: number;
        readonly acquired_conns: number;
        readonly idle_conns: number;
        readonly server_max_conns: number | null;
        /** How many more connections the server allows. Missing when no service reports it. */
        readonly server_free_conns?: number;
      };
    };
    readonly gitea: ComponentHealth & { readonly endpoint: string | null };
    readonly backbeat: ComponentHealth & {
      readonly connected: boolean;
      readonly current_tempo: number | null;
    };
    readonly docker_swarm: ComponentHealth;
    readonly nats: ComponentHealth;
  };
  readonly problems: readonly HealthProblem[];
  readonly services: readonly ReplicaHealth[];
  readonly missing_services: readonly string[];
  /** The command that has started WHOOSH. Missing when the gateway does not know it. */
  readonly started_by?: StartedBy;
  /** Only while agents run as processes. */
  readonly sandbox?: SandboxHealth;
  /** Only while agents run in containers. */
  readonly inner_sandbox?: InnerSandboxHealth;
}

/** What keeps the programs in an agent's container from its host. */
export interface InnerSandboxHealth {
  /** Whether they run as other users. Only then do agents get the cache of their node. */
  readonly has_users: boolean;
  /** 0 without Landlock. Missing in a swarm, whose nodes can differ. */
  readonly landlock_abi?: number;
}

export type StartedBy = 'up' | 'compose' | 'stack';

/** In the details of an orchestrator: the Chromium of its machine, or the image of agents in containers. */
export interface BrowserHealth {
  readonly program?: string | undefined;
  readonly image?: string;
}

export interface SandboxHealth {
  readonly is_on: boolean;
  readonly memory_mib_max: number;
  readonly processes_max: number;
  /** `WHOOSH_AGENT_EGRESS`. */
  readonly egress?: string;
  /** The operator's paths and ports. */
  readonly added?: readonly string[];
  /** With `whoosh compose`: how many containers agents have. The limits are those of one. */
  readonly containers?: number;
  /** Whether Landlock or other users keep the programs in a container from its host. */
  readonly has_landlock?: boolean;
  /** Agents run in the container of the orchestrator, where no sandbox can start. */
  readonly shares_container?: boolean;
}

const RepositoryRight = z.object({ id: z.string(), full_name: z.string(), may_write: z.boolean() });

/** The answer of `GET /api/v1/session`: who the caller is, and what it may do. */
export const Session = z.object({
  name: z.string(),
  role: z.enum(['admin', 'user', 'agent', 'service']),
  signed_in_with: z.enum(['gitea', 'token']),
  expires_at: Timestamp.nullable().optional().describe('Null for a service token'),
  repositories: z
    .array(RepositoryRight)
    .nullable()
    .describe('Null: the caller reads all repositories, and its role decides what it may change'),
});
export type Session = z.infer<typeof Session>;

const DAY_SECONDS = 86_400;
/** A token travels in a header, which proxies limit to 8 KiB. */
export const TOKEN_REPOSITORIES_MAX = 100;
export const TOKEN_DAYS_MAX = 90;

export const TokenUser = z
  .string()
  .regex(/^[A-Za-z0-9_.:@-]{1,128}$/, 'must be 1 to 128 of A-Z a-z 0-9 _ . : @ -');

export const TokenRequest = z.strictObject({
  user: TokenUser.describe('The name under which WHOOSH records what the token does'),
  repositories: z.array(FullName).min(1).max(TOKEN_REPOSITORIES_MAX).describe('Each as owner/name'),
  may_write: z
    .boolean()
    .default(false)
    .describe('Whether it may start, stop and retry work, and write to agents'),
  expires_in_seconds: z
    .int()
    .min(1)
    .max(TOKEN_DAYS_MAX * DAY_SECONDS, `must be at most ${TOKEN_DAYS_MAX} days`)
    .default(30 * DAY_SECONDS),
});

export const CreatedToken = z.object({
  token: z.string(),
  id: z.string().optional().describe('Names it in the list of tokens'),
  user: z.string(),
  repositories: z.array(RepositoryRight),
  expires_at: Timestamp,
});
export type CreatedToken = z.infer<typeof CreatedToken>;
