import { type AgentSession } from '@whoosh/deployed-agent';
import { type Log } from '@whoosh/telemetry';
import { type TrustedInstalls } from './types.ts';

export interface TrustedInstallsOptions {
  readonly endpoint: string;
  readonly session: Pick<AgentSession, 'rest' | 'taskId' | 'token'>;
  readonly signal: AbortSignal;
  readonly log: Log;
}

export function trustedInstalls(_options: TrustedInstallsOptions): TrustedInstalls {
  return {
    request: () => Promise.resolve({ state: 'unavailable', reason: 'No install can run on its own.' }),
  };
}
