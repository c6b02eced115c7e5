import { isNetwork, type Network, parseNetwork } from '@whoosh/lifecycle/allowed-addresses';
import { trustProblems } from '@whoosh/beat-signatures';
import {
  backbeatEnv,
  clusterProblems,
  databaseEnv,
  databaseProblems,
  duration,
  type EnvOf,
  envSchema,
  integer,
  list,
  natsEnv,
  number,
  secret,
  tableRetention,
  trustEnv,
} from '@whoosh/lifecycle/config';
import { type Retention } from '@whoosh/outbox';
import { type Backoff } from '@whoosh/stdx';
import * as z from 'zod';
import { SEAT_DEADLINE_BEATS } from './domain/council.ts';
import { type LocalGrid, localGrid } from './domain/local-grid.ts';

/** The variables of the council service. Those of every service are in `@whoosh/lifecycle`. */
export const CouncilEnv = envSchema({
  ...natsEnv,
  ...databaseEnv,
  ...backbeatEnv,
  ...trustEnv,
  /**
   * Files that change the roles of councils, with commas between them: see deploy/roles/human-roles.yaml
   * @example own-roles.yaml
   */
  WHOOSH_ROLES_FILES: list(),
  /** The same as text. */
  WHOOSH_ROLES: z.string().optional(),
  /** A council with an empty core seat fails after this time, and at least 40 beats. */
  WHOOSH_COUNCIL_SEAT_DEADLINE: duration('120s'),
  /** How long a seat waits for its own agent before all may claim it. */
  WHOOSH_COUNCIL_SEAT_RESERVATION: duration('60s'),
  /** The longest turn of a member. */
  WHOOSH_COUNCIL_PHASE_MAX: duration('15m'),
  /** How often these limits are checked. */
  WHOOSH_COUNCIL_DEADLINE_CHECK_INTERVAL: duration('1s'),
  /** Internal networks with agents that get offers of seats over HTTP, for example 10.0.1.0/24. Empty: public addresses only. */
  WHOOSH_COUNCIL_AGENT_NETWORKS: list().refine(
    (networks) => networks.every(isNetwork),
    'each entry must be a network such as 10.0.1.0/24',
  ),
  /**
   * Another SLURP server that gets all documents and ratified artifacts, for example https://slurp.example.com, and its bearer token.
   */
  WHOOSH_SLURP_URL: z.url({ protocol: /^https?$/, error: 'must be an http(s) address' }).optional(),
  WHOOSH_SLURP_TOKEN: secret().optional(),
  /** The pace of councils without a pulse. */
  WHOOSH_COUNCIL_LOCAL_TEMPO_BPM: number(60, { min: 0.1, max: 1_000 }),
  WHOOSH_COUNCIL_LOCAL_BAR_LENGTH: integer(4, { min: 1, max: 10_000 }),
});
export type CouncilEnv = Readonly<EnvOf<typeof CouncilEnv>>;

export function councilProblems(env: Partial<CouncilEnv>): string[] {
  return [...databaseProblems(env), ...clusterProblems(env), ...trustProblems(env)];
}

export interface CouncilSettings {
  readonly retention?: Retention;
  readonly seatDeadlineMs: number;
  readonly seatDeadlineBeats: number;
  readonly seatReservationMs: number;
  readonly phaseMsMax: number;
  readonly deadlineCheckMs: number;
  readonly agentNetworks: readonly Network[];
  /** Undefined: documents stay here. */
  readonly slurp?: SlurpServer | undefined;
  /** How often the service looks for documents to send. */
  readonly documentCheckMs?: number;
  readonly documentRetry?: Backoff;
  /** How often the service looks for briefs that lack their further council. */
  readonly planRequestCheckMs?: number;
  /** Paces the rounds while there is no pulse. */
  readonly localGrid: LocalGrid;
}

export function councilSettings(env: CouncilEnv): CouncilSettings {
  return {
    retention: tableRetention(env),
    seatDeadlineMs: env.WHOOSH_COUNCIL_SEAT_DEADLINE,
    seatDeadlineBeats: SEAT_DEADLINE_BEATS,
    seatReservationMs: env.WHOOSH_COUNCIL_SEAT_RESERVATION,
    phaseMsMax: env.WHOOSH_COUNCIL_PHASE_MAX,
    deadlineCheckMs: env.WHOOSH_COUNCIL_DEADLINE_CHECK_INTERVAL,
    agentNetworks: env.WHOOSH_COUNCIL_AGENT_NETWORKS.map(parseNetwork),
    slurp:
      env.WHOOSH_SLURP_URL === undefined
        ? undefined
        : { url: env.WHOOSH_SLURP_URL, token: env.WHOOSH_SLURP_TOKEN?.reveal() },
    localGrid: localGrid(env.WHOOSH_COUNCIL_LOCAL_TEMPO_BPM, env.WHOOSH_COUNCIL_LOCAL_BAR_LENGTH),
  };
}

export interface SlurpServer {
  /** Without the path of the API. */
  readonly url: string;
  /** A bearer token. Undefined: the server needs none. */
  readonly token: string | undefined;
}
