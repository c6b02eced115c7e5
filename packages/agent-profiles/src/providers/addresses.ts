import { type usage } from '@whoosh/contracts';

type Provider = usage.ModelProvider;

/** The version of OpenAI's API is part of its base address, as in the settings of its clients. */
export const PROVIDER_URLS: Readonly<Record<Provider, string>> = {
  anthropic: 'https://api.anthropic.com',
  openai: 'https://api.openai.com/v1',
  google: 'https://generativelanguage.googleapis.com',
};

/** Each provider lists its models free of charge, so the list shows whether a key is accepted. */
export const MODEL_LISTS: Readonly<Record<Provider, string>> = {
  anthropic: '/v1/models',
  openai: '/v1/models',
  google: '/v1beta/models',
};

/** People copy the address of a whole call, or add a version that the agent sends too. */
const SURPLUS: Readonly<Record<Provider, RegExp>> = {
  anthropic: /\/v1(?:\/messages)?$/,
  openai: /\/(?:chat\/completions|responses)$/,
  google: /\/v1(?:beta|alpha)?(?:\/models)?$/,
};

const isAzure = ({ hostname, searchParams }: URL): boolean =>
  /\.azure\.(?:com|us|cn)$/.test(hostname) || searchParams.has('api-version');

/**
 * Where a request goes. A query in the base address stays.
 *
 * @param path as the provider itself serves it, with its query
 */
export function providerUrl(provider: Provider, baseUrl: string, path: string): URL {
  const url = new URL(baseUrl);
  const { pathname, searchParams } = new URL(path, url);
  let base = url.pathname.replace(/\/+$/, '').replace(SURPLUS[provider], '');
  if (provider === 'openai' && isAzure(url)) {
    if (base === '') base = url.searchParams.has('api-version') ? '/openai' : '/openai/v1';
    // Azure serves only chat completions below a deployment.
    if (pathname !== '/v1/chat/completions') base = base.replace(/\/deployments\/[^/]+$/, '');
  }
  url.pathname = base + (provider === 'openai' ? pathname.replace(/^\/v1/, '') : pathname);
  for (const [name, value] of searchParams) url.searchParams.set(name, value);
  return url;
}

/** How the server at this address expects its key. */
export function keyHeaders(provider: Provider, url: URL, key: string | undefined): Record<string, string> {
  if (key === undefined) return {};
  if (provider === 'anthropic') return { 'x-api-key': key };
  if (provider === 'google') return { 'x-goog-api-key': key };
  return { authorization: `Bearer ${key}`, ...(isAzure(url) && { 'api-key': key }) };
}
