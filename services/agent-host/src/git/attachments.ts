/** Files of an issue, through the git relay. Each function rejects with a {@link RestError} that says why the transfer has failed. */
import { RestError } from '@whoosh/deployed-agent';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { withRetry } from '../with-retry.ts';
import { relayLogin, relayUrl, type RemoteAccess } from './local-relay.ts';

/** The work can go on without a file that Gitea cannot read or store. */
const ATTEMPTS_MAX = 6;

interface Options {
  readonly signal: AbortSignal;
  readonly log: Log;
}

export function readAttachment(access: RemoteAccess, id: string, options: Options): Promise<Uint8Array> {
  return transfer(access, `attachments/${encodeURIComponent(id)}`, {}, options);
}

/** Returns the id of the attachment. The same content again gets the same id. */
export async function uploadScreenshot(
  access: RemoteAccess,
  name: string,
  content: Uint8Array,
  options: Options,
): Promise<string> {
  const request = { method: 'PUT', body: new Uint8Array(content) };
  return new TextDecoder().decode(
    await transfer(access, `screenshots/${encodeURIComponent(name)}`, request, options),
  );
}

function transfer(
  { endpoint, repository, token }: RemoteAccess,
  path: string,
  request: RequestInit,
  { signal, log }: Options,
): Promise<Uint8Array> {
  const send = async (): Promise<Uint8Array> => {
    const address = `${relayUrl(endpoint, await repository())}/${path}`;
    // Read last: the request for the address renews an expired token.
    const authorization = relayLogin(token());
    try {
      const response = await fetch(address, { ...request, headers: { authorization }, signal });
      if (response.ok) return new Uint8Array(await response.arrayBuffer());
      throw new RestError((await response.text()).trim(), { status: response.status });
    } catch (cause) {
      if (cause instanceof RestError) throw cause;
      throw new RestError('The gateway did not transfer the file.', { status: 0 }, { cause });
    }
  };
  return withRetry(send, signal, log, ATTEMPTS_MAX);
}
