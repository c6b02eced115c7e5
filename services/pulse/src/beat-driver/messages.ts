import { type DropReason } from '@whoosh/beat-rules';
import { type NatsLogin } from '@whoosh/nats-connect';
import { type RaftOptions } from 'raft-ts/node';
import { type RampStep } from '../domain/tempo-plan.ts';
import { type TempoRange } from '../domain/tempo.ts';

/** The messages between the two threads of a pulse. */

export interface DriverSettings {
  readonly cluster: string;
  readonly node: string;
  readonly version: string;
  readonly directory: string;
  readonly peers: readonly { readonly name: string; readonly host: string; readonly port: number }[];
  readonly raftBind: { readonly host: string; readonly port: number };
  /** Protection of the Raft port. Empty if all nodes run on one machine. */
  readonly raftProtection: Pick<RaftOptions, 'secret' | 'previousSecret' | 'tls'>;
  /** The key for frames: its name for other programs, and the private key in PEM. */
  readonly signing?: { readonly keyName: string; readonly privateKey: string } | undefined;
  readonly natsServers: readonly string[];
  readonly natsPingMs?: number | undefined;
  readonly natsAuth: NatsLogin | undefined;
  readonly subject: string;
  readonly tempoBpm: number;
  readonly barLength: number;
  readonly limits: TempoRange;
}

/** `malformed`: not a frame. `foreign`: a frame of another cluster. */
export type FrameRefusal = DropReason | 'malformed' | 'foreign';

export type Role = 'leader' | 'follower' | 'candidate' | 'precandidate';

/** The state of the driver at one moment. */
export interface DriverSnapshot {
  readonly role: Role;
  readonly term: number;
  readonly leader: string | null;
  readonly hasQuorum: boolean;
  readonly epoch: number | null;
  readonly beat: {
    readonly index: number;
    readonly phase: 'planning' | 'execution' | 'review';
    readonly downbeat: boolean;
    readonly windowId: string;
  } | null;
  readonly tempoBpm: number | null;
  readonly targetBpm: number | null;
  readonly ramp: { readonly targetBpm: number; readonly steps: readonly RampStep[] } | null;
  /** The tempos that can follow at once, and those that a ramp can reach. */
  readonly tempoRange: TempoRange | null;
  readonly rampRange: TempoRange | null;
  readonly barLength: number | null;
  readonly hlc: string;
  readonly driftMs: number | null;
  readonly jitterMs: { readonly p50: number; readonly p95: number; readonly p99: number } | null;
  readonly degraded: boolean;
  readonly reason: string | null;
  readonly peers: readonly {
    readonly id: string;
    readonly address: string;
    readonly connected: boolean;
    readonly self: boolean;
  }[];
  readonly nats: readonly { readonly server: string; readonly connected: boolean }[];
  readonly leadMs: number;
  readonly logBytes: number;
}

export type DriverRequest =
  | { readonly op: 'snapshot' }
  | { readonly op: 'set_tempo'; readonly tempoBpm: number; readonly ramp: boolean }
  | { readonly op: 'cancel_ramp' };

export interface TempoTaken {
  readonly tempoBpm: number;
  readonly targetBpm: number;
  readonly atBeat: number;
  readonly atMs: number;
  readonly ramp: boolean;
}

export type DriverReply =
  | { readonly kind: 'snapshot'; readonly snapshot: DriverSnapshot }
  | { readonly kind: 'tempo'; readonly taken: TempoTaken }
  | { readonly kind: 'ramp_cancelled'; readonly cancelled: boolean }
  | { readonly kind: 'out_of_range'; readonly range: TempoRange; readonly presentBpm: number }
  /** Another node leads, or none does. */
  | { readonly kind: 'elsewhere'; readonly leader: string | null }
  | { readonly kind: 'unavailable'; readonly reason: string };

/** Commands to the beat driver. */
export type DriverCommand =
  | { readonly type: 'ask'; readonly id: number; readonly request: DriverRequest }
  | { readonly type: 'stop' };

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Events from the beat driver. */
export type DriverEvent =
  | { readonly type: 'started'; readonly snapshot: DriverSnapshot }
  | { readonly type: 'answer'; readonly id: number; readonly reply: DriverReply }
  /** This node sent a beat. `lateMs` is negative if it was early. */
  | {
      readonly type: 'sent';
      readonly index: number;
      readonly lateMs: number;
      readonly missed: number;
      readonly tempoBpm: number;
      readonly beatMs: number;
    }
  /** A beat arrived, from any node. `deliveryMs` is set for beats of this node. */
  | {
      readonly type: 'received';
      readonly index: number;
      readonly tempoBpm: number;
      readonly deliveryMs: number | null;
      readonly driftMs: number | null;
    }
  | { readonly type: 'hedged' }
  /** A frame arrived that does not count. */
  | { readonly type: 'ignored'; readonly reason: FrameRefusal }
  /** Rejected Raft connections since the last event. */
  | { readonly type: 'raft_refused'; readonly reason: string; readonly count: number }
  | { readonly type: 'reconnected' }
  | { readonly type: 'role'; readonly snapshot: DriverSnapshot }
  | { readonly type: 'committed'; readonly ms: number }
  | { readonly type: 'log'; readonly level: LogLevel; readonly message: string; readonly fields: object }
  | { readonly type: 'stopped' };
