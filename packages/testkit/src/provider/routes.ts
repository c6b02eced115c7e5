import { type IncomingHttpHeaders } from 'node:http';
import { type usage } from '@whoosh/contracts';

export interface Route {
  readonly provider: usage.ModelProvider;
  /** Undefined: the provider does not have this path. */
  readonly action: usage.ModelApi | 'count' | 'models' | undefined;
  /** Where the path names the model. */
  readonly model: string | undefined;
}

const GEMINI = String.raw`/v1(?:beta|alpha)?/models`;

const ROUTES: readonly (readonly [usage.ModelProvider, Route['action'], RegExp])[] = [
  ['anthropic', 'messages', /^POST \/v1\/messages$/],
  ['anthropic', 'count', /^POST \/v1\/messages\/count_tokens$/],
  ['openai', 'chat', /^POST \/v1\/chat\/completions$/],
  ['openai', 'responses', /^POST \/v1\/responses$/],
  ['openai', 'count', /^POST \/v1\/responses\/input_tokens$/],
  ['google', 'gemini', new RegExp(`^POST ${GEMINI}/([^/]+):(?:generateContent|streamGenerateContent)$`)],
  ['google', 'count', new RegExp(`^POST ${GEMINI}/([^/]+):countTokens$`)],
];

export function findRoute(method: string, url: URL, headers: IncomingHttpHeaders): Route {
  const request = `${method} ${url.pathname}`;
  for (const [provider, action, pattern] of ROUTES) {
    const match = pattern.exec(request);
    if (match) return { provider, action, model: match[1] };
  }
  const provider = intendedProvider(url, headers);
  const list = new RegExp(`^GET ${provider === 'google' ? GEMINI : '/v1/models'}(?:/(.+))?$`).exec(request);
  return {
    provider,
    action: list ? 'models' : undefined,
    model: list?.[1]?.replaceAll(/%2F/gi, '/').replaceAll(/%3A/gi, ':'),
  };
}

/** All providers share one address here, and all have `/v1/models`. The place of the key tells them apart. */
function intendedProvider(url: URL, headers: IncomingHttpHeaders): usage.ModelProvider {
  if (/^\/v1(?:beta|alpha)\//.test(url.pathname)) return 'google';
  if ('anthropic-version' in headers || 'x-api-key' in headers) return 'anthropic';
  return 'x-goog-api-key' in headers || url.searchParams.has('key') ? 'google' : 'openai';
}
