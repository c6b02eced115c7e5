import * as z from 'zod';
import { port } from '@whoosh/lifecycle/config';
import { egressEnv } from '@whoosh/lifecycle/egress';

export const Env = z.object({
  ...egressEnv,
  /** Where the proxy listens. */
  WHOOSH_EGRESS_HOST: z.string().min(1).default('127.0.0.1'),
  WHOOSH_EGRESS_PORT: port(3128),
});
export type Env = z.infer<typeof Env>;
