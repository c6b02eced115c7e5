/** What a model call costs. Money is in millionths of a US dollar, so a price per million tokens is the price of one token. */
import { type usage } from '@whoosh/contracts';

/** In US dollars per million tokens. */
export interface Price {
  readonly input: number;
  readonly cache_read?: number | undefined;
  readonly cache_write?: number | undefined;
  readonly cache_write_1h?: number | undefined;
  readonly output: number;
  /** In US dollars per thousand searches. */
  readonly web_searches?: number | undefined;
}

export const FREE: Price = { input: 0, output: 0, web_searches: 0 };

/** What a call has used. */
export interface Amounts {
  readonly tokens: usage.TokenCounts;
  /** A part of `tokens.cache_write`. */
  readonly cache_write_1h?: number | undefined;
  readonly web_searches?: number | undefined;
}

/** Anthropic, the only provider with a cache for an hour, charges this multiple of the input price for it. */
const CACHE_1H_FACTOR = 2;
/** What Anthropic and OpenAI charge. */
const USUAL_WEB_SEARCHES = 10;

export function isFree({ input, cache_read = 0, cache_write = 0, output }: Price): boolean {
  return input + cache_read + cache_write + output === 0;
}

/** The size that decides whether a call has the price of a long context. */
export function promptTokens({ input, cache_read, cache_write }: usage.TokenCounts): number {
  return input + cache_read + cache_write;
}

/** The cost of a call, rounded up. */
export function costOf(price: Price, { tokens, ...amounts }: Amounts): number {
  const { input, output, cache_read = input, cache_write = input } = price;
  const { cache_write_1h = input * CACHE_1H_FACTOR, web_searches = USUAL_WEB_SEARCHES } = price;
  const forAnHour = Math.min(amounts.cache_write_1h ?? 0, tokens.cache_write);
  return roundUp(
    tokens.input * input +
      tokens.cache_read * cache_read +
      (tokens.cache_write - forAnHour) * cache_write +
      forAnHour * cache_write_1h +
      tokens.output * output +
      (amounts.web_searches ?? 0) * web_searches * 1_000,
  );
}

/** In floating point, 50 × 1.1 is slightly more than 55, and must not become 56. */
export function roundUp(cost: number): number {
  return Math.ceil(Number(cost.toFixed(4)));
}
