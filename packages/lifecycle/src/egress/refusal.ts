import { ForbiddenAddressError } from '../allowed-addresses/index.ts';
import { LimitExceeded } from './open-connections.ts';

/** Why a client gets no connection. The text reaches the agent, so it names what an operator can change. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly status: 400 | 403 | 502 | 503 | 504;
  readonly result: 'malformed' | 'refused' | 'internal' | 'busy' | 'failed';

  constructor(status: Refusal['status'], result: Refusal['result'], message: string) {
    super(message);
    this.status = status;
    this.result = result;
  }
}

/** Turns the error of a connection attempt into an answer. */
export function refusalOf(cause: unknown, target: string): Refusal {
  if (cause instanceof Refusal) return cause;
  if (cause instanceof ForbiddenAddressError) return new Refusal(403, 'internal', cause.message);
  if (cause instanceof LimitExceeded) return new Refusal(504, 'failed', `${target} did not answer`);
  const { code = 'unknown error' } = cause as { code?: string };
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return new Refusal(502, 'failed', `The name of ${target} could not be resolved`);
  return new Refusal(502, 'failed', `The connection to ${target} failed: ${code}`);
}
