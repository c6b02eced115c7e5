/** What a provider reports about the use and the cost of a call. */
import { type usage } from '@whoosh/contracts';
import { isRecord } from '@whoosh/stdx';
import { at, listAt, textAt } from './json.ts';

export type ReportedUsage = Partial<
  usage.TokenCounts & {
    cache_write_1h: number;
    web_searches: number;
    reported_usd: number;
    served_model: string;
  }
>;

const COUNT_MAX = 1_000_000_000;
const MODEL_CHARACTERS_MAX = 200;

/** The names of the counts in each API. `total` contains the cached tokens where `includesCache` is true. */
const FIELDS = {
  messages: {
    usage: ['message.usage', 'usage'],
    total: ['input_tokens'],
    includesCache: false,
    cacheRead: ['cache_read_input_tokens'],
    cacheWrite: ['cache_creation_input_tokens'],
    output: ['output_tokens'],
  },
  chat: {
    usage: ['usage'],
    total: ['prompt_tokens'],
    includesCache: true,
    cacheRead: ['prompt_tokens_details.cached_tokens'],
    // The second name is LiteLLM's.
    cacheWrite: ['prompt_tokens_details.cache_write_tokens', 'cache_creation_input_tokens'],
    output: ['completion_tokens'],
  },
  responses: {
    usage: ['response.usage', 'usage'],
    total: ['input_tokens'],
    includesCache: true,
    cacheRead: ['input_tokens_details.cached_tokens'],
    cacheWrite: ['input_tokens_details.cache_write_tokens'],
    output: ['output_tokens'],
  },
  gemini: {
    usage: ['usageMetadata'],
    total: ['promptTokenCount', 'toolUsePromptTokenCount'],
    includesCache: true,
    cacheRead: ['cachedContentTokenCount'],
    cacheWrite: [],
    output: ['candidatesTokenCount', 'thoughtsTokenCount'],
  },
} as const satisfies Record<usage.ModelApi, unknown>;

function numbersAt(value: unknown, paths: readonly string[]): number[] {
  return paths
    .map((path) => at(value, path))
    .filter((one): one is number => typeof one === 'number' && one >= 0 && one <= COUNT_MAX);
}

const countsAt = (value: unknown, paths: readonly string[]): number[] =>
  numbersAt(value, paths).filter(Number.isInteger);

const sum = (numbers: readonly number[]): number | undefined =>
  numbers.length === 0 ? undefined : numbers.reduce((total, one) => total + one, 0);

/** What one event or document reports. In a stream, a later value replaces an earlier one. */
export function usageIn(api: usage.ModelApi, event: unknown): ReportedUsage | undefined {
  const fields = FIELDS[api];
  const found = fields.usage.map((path) => at(event, path)).find(isRecord);
  if (found === undefined) return undefined;
  const total = sum(countsAt(found, fields.total));
  const [cacheRead] = countsAt(found, fields.cacheRead);
  const [cacheWrite] = countsAt(found, fields.cacheWrite);
  const cached = fields.includesCache ? (cacheRead ?? 0) + (cacheWrite ?? 0) : 0;
  const model = ['message.model', 'response.model', 'model', 'modelVersion'].map((path) =>
    textAt(event, path),
  );
  const all = {
    input: total === undefined ? undefined : Math.max(0, total - cached),
    cache_read: cacheRead,
    cache_write: cacheWrite,
    output: sum(countsAt(found, fields.output)),
    cache_write_1h: countsAt(found, ['cache_creation.ephemeral_1h_input_tokens'])[0] || undefined,
    web_searches:
      countsAt(found, ['server_tool_use.web_search_requests'])[0] || searchesIn(event) || undefined,
    // With the user's own key at the provider behind it, OpenRouter's `cost` is only its fee. Proxies report 0 for an unknown price.
    reported_usd:
      sum(
        numbersAt(
          found,
          found['is_byok'] === true ? ['cost', 'cost_details.upstream_inference_cost'] : ['cost'],
        ),
      ) || undefined,
    served_model: model.find(isModelName),
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
}

export function isModelName(name: unknown): name is string {
  return typeof name === 'string' && name.length <= MODEL_CHARACTERS_MAX && /^[!-~]+$/.test(name);
}

function searchesIn(event: unknown): number {
  const items = [...listAt(event, 'response.output'), ...listAt(event, 'output')];
  const queries = listAt(event, 'candidates.0.groundingMetadata.webSearchQueries');
  return items.filter((item) => at(item, 'type') === 'web_search_call').length + queries.length;
}
