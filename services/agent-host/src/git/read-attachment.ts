import { RestError } from '@whoosh/deployed-agent';
import { type Log } from '@whoosh/telemetry';
import { withRetry } from '../with-retry.ts';
import { relayLogin, relayUrl, type RemoteAccess } from './local-relay.ts';

/** The agent can work without a file that Gitea cannot read. */
const ATTEMPTS_MAX = 6;

/** Reads a file of the issue through the git relay. Rejects with a {@link RestError} that says why the file is missing. */
export function readAttachment(
  { endpoint, repository, token }: RemoteAccess,
  id: string,
  { signal, log }: { readonly signal: AbortSignal; readonly log: Log },
): Promise<Uint8Array> {
  const read = async (): Promise<Uint8Array> => {
    const address = `${relayUrl(endpoint, await repository())}/attachments/${encodeURIComponent(id)}`;
    // Read last: the request for the address renews an expired token.
    const authorization = relayLogin(token());
    try {
      const response = await fetch(address, { headers: { authorization }, signal });
      if (response.ok) return new Uint8Array(await response.arrayBuffer());
      throw new RestError((await response.text()).trim(), { status: response.status });
    } catch (cause) {
      if (cause instanceof RestError) throw cause;
      throw new RestError('The gateway did not send the file.', { status: 0 }, { cause });
    }
  };
  return withRetry(read, signal, log, ATTEMPTS_MAX);
}
