/** Which parts of a request and of its answer pass the model relay. */
type Headers = Readonly<Record<string, string | string[] | undefined>>;

/**
 * The places where the clients of these APIs send their key. The relay accepts the token of an agent in each, and forwards none of
 * them. The agent host uses the first place for all providers.
 */
export function modelTokenOf(headers: Headers, query: Readonly<Record<string, unknown>>): string | undefined {
  const [, bearer] = /^Bearer +(\S+)$/i.exec(String(headers['authorization'] ?? '')) ?? [];
  const candidates = [
    headers['x-api-key'],
    headers['x-goog-api-key'],
    headers['api-key'],
    bearer,
    query['key'],
  ];
  return candidates.find((one): one is string => typeof one === 'string' && one !== '');
}

/** What the relay forwards of a request. A list of what is allowed, so no form of a key can pass. */
const HEADERS_FORWARDED = new RegExp(
  `^(?:${[
    'accept|content-type|user-agent|http-referer|x-title|x-client-request-id|x-stainless-[a-z-]+',
    'anthropic-version|anthropic-beta|x-app|x-claude-code-[a-z-]+',
    // Providers choose the cache of a conversation by these.
    'session[-_]id|thread[-_]id|x-session-(?:id|affinity)',
    'openai-beta|originator|x-(?:codex|openai)-[a-z-]+',
    'x-goog-api-client',
  ].join('|')})$`,
);
const QUERY_FORWARDED = ['alt', 'beta', 'limit', 'after_id', 'before_id', 'pageSize', 'pageToken'];

export function forwardedHeaders(headers: Headers): Record<string, string> {
  return Object.fromEntries(
    Object.entries(headers).flatMap(([name, value]) =>
      value !== undefined && HEADERS_FORWARDED.test(name) ? [[name, String(value)]] : [],
    ),
  );
}

export function forwardedQuery(query: Readonly<Record<string, unknown>>): string {
  const sent = QUERY_FORWARDED.flatMap((name) => {
    const value = query[name];
    return typeof value === 'string' ? [[name, value] as [string, string]] : [];
  });
  return sent.length === 0 ? '' : `?${new URLSearchParams(sent).toString()}`;
}

const RESPONSE_HEADERS =
  /^(?:content-type|(?:llm_provider-)?retry-after|retry-after-ms|x-should-retry|request-id|(?:anthropic|x)-ratelimit-[a-z\d_-]+|x-codex-[a-z-]+|x-reasoning-included)$/;

/** Limits and retry times of the provider reach the agent, cookies do not. */
export function returnedHeaders(headers: Headers): [string, string][] {
  return Object.entries(headers).flatMap(([name, value]) =>
    value !== undefined && RESPONSE_HEADERS.test(name) ? [[name, String(value)]] : [],
  );
}
