/** What differs between the providers outside their APIs for generating text. */
import { type IncomingHttpHeaders } from 'node:http';
import { type usage } from '@whoosh/contracts';
import { anthropicError, anthropicErrors, invalidRequest } from './anthropic/errors.ts';
import { messages } from './anthropic/messages.ts';
import { CLAUDE_MODELS } from './anthropic/models.ts';
import { googleError, googleErrors, invalidArgument } from './google/errors.ts';
import { gemini } from './google/gemini.ts';
import { GEMINI_MODELS } from './google/models.ts';
import { asText, type Json } from './json.ts';
import { chat } from './openai/chat.ts';
import { openaiError, openaiErrors } from './openai/errors.ts';
import { GPT_MODELS } from './openai/models.ts';
import { responses } from './openai/responses.ts';
import { type ApiError, type Dialect, type ErrorFacts, type ErrorName } from './types.ts';

export const DIALECTS: Readonly<Record<usage.ModelApi, Dialect>> = { messages, chat, responses, gemini };

interface Provider {
  readonly models: readonly string[];
  /** Returns an empty string if the request has no key where this provider looks for one. */
  key(headers: IncomingHttpHeaders, query: URLSearchParams): string;
  errors(facts: ErrorFacts): Record<ErrorName, ApiError>;
  readonly missingKey: ApiError;
  invalid(message: string): ApiError;
  unknownPath(request: string): ApiError;
  describeModel(id: string): Json;
  listModels(models: readonly Json[]): Json;
  countTokens(count: number): Json;
}

export const PROVIDERS: Readonly<Record<usage.ModelProvider, Provider>> = {
  anthropic: {
    models: [...CLAUDE_MODELS.keys()],
    key: (headers) => asText(headers['x-api-key']) || bearerToken(headers),
    errors: anthropicErrors,
    missingKey: anthropicError(401, 'authentication_error', 'x-api-key header is required'),
    invalid: invalidRequest,
    unknownPath: () => anthropicError(404, 'not_found_error', 'Not found'),
    describeModel: (id) => ({ type: 'model', id, display_name: id, created_at: '2026-01-01T00:00:00Z' }),
    listModels: (data) => ({
      data,
      has_more: false,
      first_id: data[0]?.['id'],
      last_id: data.at(-1)?.['id'],
    }),
    countTokens: (count) => ({ input_tokens: count }),
  },
  openai: {
    models: [...GPT_MODELS.keys()],
    key: bearerToken,
    errors: openaiErrors,
    missingKey: openaiError(401, 'Missing bearer or basic authentication in header'),
    invalid: (message) => openaiError(400, message),
    unknownPath: (request) => openaiError(404, `Invalid URL (${request})`),
    describeModel: (id) => ({ id, object: 'model', created: 1_767_225_600, owned_by: 'system' }),
    listModels: (data) => ({ object: 'list', data }),
    countTokens: (count) => ({ object: 'response.input_tokens', input_tokens: count }),
  },
  google: {
    models: [...GEMINI_MODELS.keys()],
    key: (headers, query) => asText(headers['x-goog-api-key'] ?? query.get('key')),
    errors: googleErrors,
    missingKey: googleError(
      403,
      'PERMISSION_DENIED',
      "Method doesn't allow unregistered callers (callers without established identity). Please use API Key or other form of API consumer identity to call this API.",
    ),
    invalid: invalidArgument,
    unknownPath: () => googleError(404, 'NOT_FOUND', 'Requested entity was not found.'),
    describeModel: (id) => ({
      name: `models/${id}`,
      displayName: id,
      supportedGenerationMethods: ['generateContent', 'countTokens'],
    }),
    listModels: (models) => ({ models }),
    countTokens: (count) => ({ totalTokens: count }),
  },
};

function bearerToken({ authorization = '' }: IncomingHttpHeaders): string {
  return /^Bearer (\S+)$/i.exec(authorization)?.[1] ?? '';
}
