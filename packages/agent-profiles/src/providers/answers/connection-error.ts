import { type Failure } from './classify.ts';
import { at, textAt } from './json.ts';

const CAUSES: readonly (readonly [RegExp, 'transient' | 'final', string])[] = [
  [/^ECONNREFUSED$/, 'transient', 'no server listens there'],
  [/^(?:ENOTFOUND|EAI_AGAIN)$/, 'transient', 'the name is unknown'],
  [/^(?:ETIMEDOUT|E(?:HOST|NET)UNREACH)$/, 'transient', 'the network does not reach it'],
  [/^(?:ECONNRESET|EPIPE)$/, 'transient', 'the connection was closed'],
  [
    /SELF_SIGNED|UNABLE_TO_(?:GET_ISSUER|VERIFY)/,
    'final',
    "its certificate is not trusted. Set NODE_EXTRA_CA_CERTS of the gateway to its authority's certificate",
  ],
  [/CERT_/, 'final', 'its certificate is not valid for this address or time'],
  [/^(?:EPROTO|ERR_SSL_(?:WRONG_VERSION|PACKET_LENGTH).*)$/, 'final', 'it does not use https'],
  [/^ERR_PROXY_INVALID_CONFIG$/, 'final', 'the address of the proxy is invalid'],
];

/**
 * Why no connection to a provider was made.
 *
 * @param error of Node's HTTP client
 * @param place the address, and the proxy before it
 */
export function classifyConnectionError(error: unknown, place: string): Failure {
  const code = textAt(error, 'code') ?? 'no answer';
  const proxyStatus = at(error, 'statusCode');
  const [, kind, cause] =
    typeof proxyStatus === 'number'
      ? ([code, proxyStatus >= 500 ? 'transient' : 'final', `the proxy answered ${proxyStatus}`] as const)
      : (CAUSES.find(([known]) => known.test(code)) ??
        ([code, 'transient', 'the connection failed'] as const));
  return {
    kind,
    reason: `The model provider at ${place} cannot be reached (${code}): ${cause}.`,
    isUnreachable: true,
  };
}
