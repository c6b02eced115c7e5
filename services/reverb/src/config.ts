import { hostname } from 'node:os';
import { claimSignatures, type SignatureSettings } from '@whoosh/beat-signatures/claims';
import { signaturePolicy, trustProblems } from '@whoosh/beat-signatures';
import {
  backbeatEnv,
  clusterProblems,
  databaseEnv,
  integer,
  natsEnv,
  trustEnv,
} from '@whoosh/lifecycle/config';
import * as z from 'zod';

/**
 * The variables of reverb, in addition to those of every service. Flags: `--cluster --node --nats
 * --bar-length --keys-file --require-signatures --log-level`.
 */
export const Env = z.object({
  ...natsEnv,
  ...databaseEnv,
  ...backbeatEnv,
  ...trustEnv,
  /** @see services/pulse/src/config.ts */
  BACKBEAT_NODE: z.string().min(1).max(128).default(hostname()),
  BACKBEAT_BAR_LENGTH: integer(4, { min: 1, max: 10_000 }),
});
export type Env = z.infer<typeof Env>;

export function problems(env: Partial<Env>): string[] {
  return [...clusterProblems(env), ...trustProblems(env)];
}

/** For claims and rotations. Beats use the policy itself. */
export function signatureSettings(env: Env): SignatureSettings | undefined {
  return claimSignatures(signaturePolicy(env));
}
