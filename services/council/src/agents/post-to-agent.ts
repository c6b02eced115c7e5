import { request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { allowedTarget, type Network } from '@whoosh/lifecycle/allowed-addresses';

interface PostOptions {
  readonly body: unknown;
  /** Internal networks with agents. Other internal addresses are never called. */
  readonly networks: readonly Network[];
  readonly signal: AbortSignal;
}

/**
 * Posts JSON to an agent and returns the HTTP status. Does not follow redirects.
 *
 * @throws ForbiddenAddressError when the endpoint leads to another internal address
 */
export async function postToAgent(url: URL, { body, networks, signal }: PostOptions): Promise<number> {
  const { lookup } = allowedTarget(url.hostname.replace(/^\[|\]$/g, ''), {
    networks,
    setting: 'WHOOSH_COUNCIL_AGENT_NETWORKS',
  });
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  const send = url.protocol === 'https:' ? requestHttps : requestHttp;
  const request = send(
    url,
    {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      lookup,
      signal,
    },
    (response) => {
      response.destroy();
      resolve(response.statusCode ?? 0);
    },
  );
  request.on('error', reject);
  request.end(JSON.stringify(body));
  return await promise;
}
