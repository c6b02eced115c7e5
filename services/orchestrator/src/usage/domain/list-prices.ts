/** List prices, from the data that `@pydantic/genai-prices` bundles. Nothing is downloaded. */
import {
  calcPrice,
  findProvider,
  type MatchLogic,
  type ModelInfo,
  type PriceCalculation,
} from '@pydantic/genai-prices';
import { type Instant } from '@whoosh/stdx';
import { toDate } from '../../time/convert.ts';
import { FREE, type Price } from './cost.ts';
import { modelKey, withoutVersion } from './model-name.ts';

/** List prices change over time, and rise with the size of the prompt. */
export interface PriceConditions {
  readonly at: Instant;
  readonly promptTokens: number;
}

/** The provider with this address. Undefined for a proxy or a server of the operator. */
export function hostAt(url: string | undefined): string | undefined {
  return url === undefined ? undefined : findProvider({ providerApiUrl: url })?.id;
}

export function listedModels(provider: string): string[] {
  return findProvider({ providerId: provider })?.models.map(({ id }) => id) ?? [];
}

/** The price that this provider lists for exactly this model, or for another version of it. */
export function listPrice(provider: string, model: string, conditions: PriceConditions): Price | undefined {
  if (provider === 'openrouter' && model.endsWith(':free')) return FREE;
  for (const name of new Set([model, withoutVersion(model)])) {
    const found = lookUp(provider, name, conditions);
    // The library also answers with the models of other providers, whose prices need not hold here.
    if (found?.provider.models.includes(found.model) && isSameModel(found.model, name)) {
      return toPrice(found, conditions);
    }
  }
  return undefined;
}

/** The price of whatever the library takes this name for. */
export function loosePrice(
  provider: string | undefined,
  model: string,
  conditions: PriceConditions,
): Price | undefined {
  const found = lookUp(provider, model, conditions);
  return found === null ? undefined : toPrice(found, conditions);
}

function lookUp(providerId: string | undefined, model: string, { at }: PriceConditions) {
  return calcPrice({}, model, { timestamp: toDate(at), ...(providerId !== undefined && { providerId }) });
}

/** The library matches many names by their start, so it takes `gemini-3.8-flash-lite` for `gemini-3.8-flash`. */
function isSameModel({ id, match }: ModelInfo, name: string): boolean {
  const key = modelKey(name);
  return [id, ...namesIn(match)].some((known) => modelKey(known) === key);
}

function namesIn(match: MatchLogic): string[] {
  if ('or' in match) return match.or.flatMap(namesIn);
  if ('and' in match) return match.and.flatMap(namesIn);
  return 'regex' in match ? [] : Object.values(match);
}

/** Undefined when the library has the model without prices for tokens. */
function toPrice({ model_price: prices }: PriceCalculation, conditions: PriceConditions): Price | undefined {
  const rate = (key: string): number | undefined => {
    const price = prices[key];
    if (typeof price !== 'object') return price;
    return price.tiers.findLast(({ start }) => conditions.promptTokens > start)?.price ?? price.base;
  };
  const [input, output] = [rate('input_mtok'), rate('output_mtok')];
  if (!input || output === undefined) return undefined;
  return {
    input,
    cache_read: rate('cache_read_mtok'),
    cache_write: rate('cache_write_mtok'),
    cache_write_1h: rate('cache_write_1h_mtok'),
    output,
    web_searches: rate('web_searches_kcount'),
  };
}
