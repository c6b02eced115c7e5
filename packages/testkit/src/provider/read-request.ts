/** Decides whether the provider accepts a request. */
import { type IncomingHttpHeaders } from 'node:http';
import { type usage } from '@whoosh/contracts';
import { asText, isObject, type Json } from './json.ts';
import { DIALECTS, PROVIDERS } from './providers.ts';
import { jsonReply, providerError } from './replies.ts';
import { findRoute, type Route } from './routes.ts';
import { type ApiError, type ProviderCall, type ProviderReply } from './types.ts';

const ANTHROPIC_VERSIONS = ['2026-10-21', '2023-06-01', '2023-01-01'];
const BYTES_PER_TOKEN = 4;

export interface Account {
  /** The only valid key. Without it, any key is valid, and a server with `models` needs none. */
  readonly key?: string;
  /** Further models, as a local server has them. No rule about parameters applies to them. */
  readonly models?: readonly string[];
}

export interface RawRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

export type Verdict =
  | { readonly call: ProviderCall | undefined; readonly error: ApiError }
  | { readonly call: ProviderCall }
  /** The request is free of charge, and needs no model. */
  | { readonly reply: ProviderReply };

export function readRequest(request: RawRequest, account: Account): Verdict {
  const url = new URL(`http://provider${request.path}`);
  const route = findRoute(request.method, url, request.headers);
  const { action } = route;
  const provider = PROVIDERS[route.provider];
  if (action === undefined) {
    return { call: undefined, error: provider.unknownPath(`${request.method} ${url.pathname}`) };
  }
  const body = action === 'models' ? {} : parseObject(request.text);
  const model = route.model ?? asText(body?.['model']);
  const call =
    action === 'models' || action === 'count' ? undefined : newCall(action, model, request, body ?? {});
  const models = [...provider.models, ...(account.models ?? [])];
  const error =
    checkHeaders(route, request.headers, url.searchParams, account) ??
    (body === undefined ? provider.invalid('The request body is not valid JSON.') : undefined) ??
    checkModel(route, model, models) ??
    (call && DIALECTS[call.api].check(call));
  if (error !== undefined) return { call, error };
  if (call !== undefined) return { call };
  if (action === 'count') {
    return { reply: jsonReply(provider.countTokens(Math.ceil(request.text.length / BYTES_PER_TOKEN))) };
  }
  if (model !== '') return { reply: jsonReply(provider.describeModel(model)) };
  return { reply: jsonReply(provider.listModels(models.map((id) => provider.describeModel(id)))) };
}

function checkHeaders(
  route: Route,
  headers: IncomingHttpHeaders,
  query: URLSearchParams,
  account: Account,
): ApiError | undefined {
  const provider = PROVIDERS[route.provider];
  const key = provider.key(headers, query);
  const needsKey = account.key !== undefined || account.models === undefined;
  if (needsKey && key === '') return provider.missingKey;
  if (account.key !== undefined && key !== account.key) return providerError(route.provider, 'bad_key');
  const version = asText(headers['anthropic-version']);
  if (route.provider !== 'anthropic' || ANTHROPIC_VERSIONS.includes(version)) return undefined;
  return provider.invalid(
    `anthropic-version: ${version === '' ? 'header is required' : `"${version}" is not a valid version`}`,
  );
}

function checkModel(
  { provider, action }: Route,
  model: string,
  models: readonly string[],
): ApiError | undefined {
  if (model !== '')
    return models.includes(model) ? undefined : providerError(provider, 'unknown_model', { model });
  if (action === 'models') return undefined;
  return PROVIDERS[provider].invalid(
    provider === 'anthropic' ? 'model: Field required' : 'you must provide a model parameter',
  );
}

function newCall(
  api: usage.ModelApi,
  model: string,
  { path, headers, text }: RawRequest,
  body: Json,
): ProviderCall {
  const turns = DIALECTS[api].turns(body);
  const promptAt = turns.findLastIndex(({ userText }) => userText !== '');
  return {
    api,
    model,
    path,
    headers,
    body,
    text,
    prompt: turns[promptAt]?.userText ?? '',
    tools: DIALECTS[api].tools(body).map(({ name }) => name),
    step: turns.flatMap(({ results }) => results).length,
    hasNewResult: turns.slice(promptAt + 1).some(({ results }) => results.length > 0),
  };
}

function parseObject(text: string): Json | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
