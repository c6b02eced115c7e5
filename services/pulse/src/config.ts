import {
  backbeatEnv,
  clusterName,
  clusterProblems,
  type EnvOf,
  envSchema,
  integer,
  list,
  natsAuth,
  natsEnv,
  natsServers,
  number,
  requiredNumber,
  secret,
} from '@whoosh/lifecycle/config';
import { signingProblems } from '@whoosh/beat-signatures';
import { backbeat } from '@whoosh/contracts';
import * as z from 'zod';
import { absoluteRange, isWithin, roundTempo, TEMPO_BPM_MAX, TEMPO_BPM_MIN } from './domain/tempo.ts';
import { type DriverSettings } from './beat-driver/messages.ts';
import { type NodeIdentity, nodeIdentity } from './node-identity.ts';
import { addressOf, NODE_FORM, NODE_PATTERN, peerOf, peerProblems } from './peer-address.ts';
import { raftProblems, raftProtection } from './raft-settings.ts';
import { rotationProblems } from './rotation-problems.ts';

const TEMPO_RANGE = { min: TEMPO_BPM_MIN, max: TEMPO_BPM_MAX };
const tempo = (byDefault: number) => number(byDefault, TEMPO_RANGE);

/** All variables of pulse, except those that every service has. Each is also a flag, see the README. */
export const PulseEnv = envSchema({
  ...natsEnv,
  ...backbeatEnv,
  /** The name of this pulse. Default: the name in its data folder, otherwise the host name. Set it in containers. */
  BACKBEAT_NODE: z.string().regex(NODE_PATTERN, `must be ${NODE_FORM}`).optional(),
  /** Where this pulse listens for its peers. */
  BACKBEAT_RAFT_BIND: z.string().default('127.0.0.1:7420'),
  /** All pulses, this one included: name@host:port, separated by commas. */
  BACKBEAT_RAFT_PEERS: list(),
  /** The same on all pulses. Required beyond the loopback address, unless there is TLS. */
  BACKBEAT_RAFT_SECRET: secret().optional(),
  /** While you replace the secret: the old one, until every node has the new one. */
  BACKBEAT_RAFT_SECRET_PREVIOUS: secret().optional(),
  /**
   * Mutual TLS between pulses. Set all three (PEM, usually by _FILE) or none. The common name of the certificate is the name of the
   * node.
   */
  BACKBEAT_RAFT_TLS_CERT: z.string().optional(),
  BACKBEAT_RAFT_TLS_KEY: secret().optional(),
  BACKBEAT_RAFT_TLS_CA: z.string().optional(),
  /** The Raft log. Each pulse needs a folder of its own. */
  BACKBEAT_DATA_DIR: z.string().optional(),
  /** The beats of a bar, the same on all pulses. Reverb follows the pulses, and uses its own value only for frames that name none. */
  BACKBEAT_BAR_LENGTH: integer(4, { min: 1, max: 10_000 }),
  /**
   * The first tempo of a new cluster, under either name. `whoosh up` begins with 30, and the sample with 120. Later, only `whoosh
   * tempo set` changes it.
   */
  BACKBEAT_BPM: requiredNumber(TEMPO_RANGE).optional(),
  BACKBEAT_TEMPO_BPM: tempo(2),
  /** Limits for changes of the tempo. */
  BACKBEAT_MIN_BPM: tempo(TEMPO_BPM_MIN),
  BACKBEAT_MAX_BPM: tempo(TEMPO_BPM_MAX),
  /** The bearer token for changes on the admin port, the same on all pulses. */
  BACKBEAT_ADMIN_TOKEN: secret().optional(),
  BACKBEAT_ADMIN_TOKEN_PREVIOUS: secret().optional(),
  /**
   * The key with which a pulse or agent-sim signs its messages (Ed25519, PEM, usually BACKBEAT_SIGNING_KEY_FILE), and its name. Each
   * process has its own key. Default name: the name of the node, the id of the agent or the prefix of the fleet.
   */
  BACKBEAT_SIGNING_KEY: secret().optional(),
  BACKBEAT_SIGNING_KEY_NAME: z.string().optional(),
  /** @see services/orchestrator/src/config.ts */
  WHOOSH_STATE_DIR: z.string().default('.whoosh'),
});
export type PulseEnv = Readonly<EnvOf<typeof PulseEnv>>;

function identityOf(env: Partial<PulseEnv>): NodeIdentity {
  return nodeIdentity({
    cluster: env.BACKBEAT_CLUSTER ?? env.WHOOSH_BACKBEAT_CLUSTER_ID ?? '',
    node: env.BACKBEAT_NODE,
    directory: env.BACKBEAT_DATA_DIR,
    stateDirectory: env.WHOOSH_STATE_DIR ?? '.whoosh',
  });
}

/** Problems between several variables. `runService` checks each variable alone. */
export function pulseProblems(env: Partial<PulseEnv>): string[] {
  const { node, problem } = identityOf(env);
  return [
    ...(problem === undefined ? [] : [problem]),
    ...clusterProblems(env),
    ...peerProblems(env.BACKBEAT_RAFT_PEERS ?? [], node),
    ...raftProblems(env, node),
    ...rotationProblems('BACKBEAT_ADMIN_TOKEN', env),
    ...tempoProblems(env),
    // A pulse signs for no agent.
    ...signingProblems(env, { nameByDefault: node, agentIds: [] }),
  ];
}

function tempoProblems(env: Partial<PulseEnv>): string[] {
  const { BACKBEAT_MIN_BPM: minBpm, BACKBEAT_MAX_BPM: maxBpm, BACKBEAT_BAR_LENGTH: barLength } = env;
  const bpm = env.BACKBEAT_BPM ?? env.BACKBEAT_TEMPO_BPM;
  if (minBpm === undefined || maxBpm === undefined || barLength === undefined || bpm === undefined) return [];
  if (minBpm > maxBpm) return [`BACKBEAT_MIN_BPM: must not be above BACKBEAT_MAX_BPM, ${maxBpm}`];
  const range = absoluteRange({ minBpm, maxBpm }, barLength);
  if (isWithin(roundTempo(bpm), range)) return [];
  const variable = env.BACKBEAT_BPM === undefined ? 'BACKBEAT_TEMPO_BPM' : 'BACKBEAT_BPM';
  const rule = `with these limits and bars of ${barLength} beats (at most 2 h)`;
  if (range.minBpm > range.maxBpm)
    return [`${variable}: ${rule} no tempo is possible, use shorter bars or a higher maximum`];
  return [`${variable}: ${rule} it must be from ${range.minBpm} to ${range.maxBpm}`];
}

export function driverSettings(env: PulseEnv, version: string): DriverSettings {
  const { node, directory } = identityOf(env);
  const cluster = clusterName(env);
  const raftBind = addressOf(env.BACKBEAT_RAFT_BIND) ?? { host: '127.0.0.1', port: 7420 };
  const peers = env.BACKBEAT_RAFT_PEERS.map(peerOf).filter((peer) => peer !== undefined);
  const auth = natsAuth(env);
  return {
    cluster,
    node,
    version,
    directory,
    peers: peers.length > 0 ? peers : [{ name: node, ...raftBind }],
    raftBind,
    raftProtection: raftProtection(env),
    signing: env.BACKBEAT_SIGNING_KEY && {
      keyName: env.BACKBEAT_SIGNING_KEY_NAME ?? node,
      privateKey: env.BACKBEAT_SIGNING_KEY.reveal(),
    },
    natsServers: natsServers(env)
      .split(',')
      .map((server) => server.trim())
      .filter((server) => server !== ''),
    natsPingMs: env.NATS_PING_INTERVAL,
    natsAuth: auth && {
      user: auth.user,
      password: auth.password?.reveal(),
      credentials: auth.credentials?.reveal(),
      previousPassword: auth.previousPassword?.reveal(),
    },
    subject: backbeat.beats.subject.at({ cluster }),
    tempoBpm: roundTempo(env.BACKBEAT_BPM ?? env.BACKBEAT_TEMPO_BPM),
    barLength: env.BACKBEAT_BAR_LENGTH,
    limits: { minBpm: env.BACKBEAT_MIN_BPM, maxBpm: env.BACKBEAT_MAX_BPM },
  };
}
