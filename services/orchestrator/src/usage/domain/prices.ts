/** Which price a model call has: the operator's, a list price, or an estimate. */
import { type usage } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type Amounts, costOf, isFree, type Price, promptTokens, roundUp } from './cost.ts';
import { estimatePrice } from './estimate-price.ts';
import { hostAt, listPrice, type PriceConditions } from './list-prices.ts';
import { modelKey, type ModelName, parseModelName } from './model-name.ts';
import { ALL_MODELS, findOverride, type PriceFile, priceForPrompt } from './price-overrides.ts';

export interface PriceFiles {
  /** The operator's. */
  readonly own: PriceFile;
  /** The list prices that the library lacks. */
  readonly bundled: PriceFile;
}

export interface CalledModel {
  readonly provider: usage.ModelProvider;
  readonly model: string;
  /** Older gateways name none. */
  readonly endpoint?: { readonly name: string; readonly url?: string | undefined } | undefined;
}

export interface CallReport extends Amounts {
  readonly served_model?: string | undefined;
  readonly reported_usd?: number | undefined;
}

export interface Charge {
  /** In millionths of a US dollar. */
  readonly cost: number;
  readonly hasUnknownPrice: boolean;
  readonly isFree: boolean;
}

interface FoundPrice {
  readonly price: Price;
  readonly source: usage.PriceSource;
}

/** These charge the vendor's price for its models. Bedrock charges more in most regions, and other hosts answer with their own models. */
const RESELLERS: ReadonlySet<string> = new Set(['azure', 'google', 'openrouter']);

export function endpointName({ provider, endpoint }: CalledModel): string {
  return endpoint?.name ?? provider;
}

export function priceSource(files: PriceFiles, call: CalledModel, at: Instant): usage.PriceSource {
  return findPrice(files, call, undefined, { at, promptTokens: 0 }).source;
}

/** @param at when the call began */
export function chargeOf(files: PriceFiles, call: CalledModel, report: CallReport, at: Instant): Charge {
  if (report.reported_usd !== undefined) {
    return { cost: roundUp(report.reported_usd * 1_000_000), hasUnknownPrice: false, isFree: false };
  }
  const conditions = { at, promptTokens: promptTokens(report.tokens) };
  const { price, source } = findPrice(files, call, report.served_model, conditions);
  if (isFree(price)) return { cost: 0, hasUnknownPrice: false, isFree: true };
  const hasUnknownSearches = (report.web_searches ?? 0) > 0 && price.web_searches === undefined;
  return {
    cost: costOf(price, report),
    hasUnknownPrice: source === 'unknown' || hasUnknownSearches,
    isFree: false,
  };
}

function findPrice(
  files: PriceFiles,
  call: CalledModel,
  served: string | undefined,
  conditions: PriceConditions,
): FoundPrice {
  const names = served === undefined ? [call.model] : [call.model, served];
  const configured = configuredPrice(files.own, call, names, conditions);
  if (configured !== undefined) return configured;
  const requested = publishedPrice(files, call, call.model, conditions);
  // For the same model, the name in the request says more: only it has the route, the region and OpenRouter's `:free`.
  const isSame = served === undefined || modelKey(served) === modelKey(call.model) || isFree(requested.price);
  return isSame ? requested : publishedPrice(files, call, served, conditions);
}

/**
 * The entries of the endpoint come first. The named models of a provider also hold for its other endpoints, except those of another
 * company. `*` never does, so a free local server does not make the other servers with its API free.
 */
function configuredPrice(
  file: PriceFile,
  call: CalledModel,
  names: readonly string[],
  { promptTokens: size }: PriceConditions,
): FoundPrice | undefined {
  const endpoint = endpointName(call);
  const host = hostAt(call.endpoint?.url);
  const providers = [call.provider, ...names.flatMap((model) => parseModelName(model).vendor ?? [])].filter(
    (provider) => host === undefined || host === provider,
  );
  const named = (section: string) => names.map((model) => findOverride(file, section, model));
  const override = [
    ...named(endpoint),
    file.get(endpoint)?.get(ALL_MODELS),
    ...providers.flatMap(named),
  ].find((entry) => entry !== undefined);
  if (override === undefined) return undefined;
  const price = priceForPrompt(override, size);
  return { price, source: isFree(price) ? 'free' : 'configured' };
}

function publishedPrice(
  { bundled }: PriceFiles,
  call: CalledModel,
  model: string,
  conditions: PriceConditions,
): FoundPrice {
  const name = parseModelName(model);
  const host = hostAt(call.endpoint?.url) ?? name.host;
  const ofVendor = vendorPrice(bundled, name, conditions);
  const ofHost = host === undefined ? undefined : listPrice(host, name.atHost, conditions);
  if (host !== undefined && ofHost !== undefined) {
    // The library has the tiers of a model for its vendor, but often not for a host that charges the same.
    const short = { ...conditions, promptTokens: 0 };
    const isSame = hasSameRates(listPrice(host, name.atHost, short), vendorPrice(bundled, name, short));
    return { price: (isSame ? ofVendor : undefined) ?? ofHost, source: 'listed' };
  }
  const isAtVendorPrice = host === undefined || host === name.vendor || RESELLERS.has(host);
  if (ofVendor !== undefined && isAtVendorPrice && !name.hasUnknownPrefix) {
    return { price: ofVendor, source: 'listed' };
  }
  return { price: ofVendor ?? estimatePrice(name, host, conditions), source: 'unknown' };
}

function vendorPrice(
  bundled: PriceFile,
  { vendor, bare }: ModelName,
  conditions: PriceConditions,
): Price | undefined {
  if (vendor === undefined) return undefined;
  const override = findOverride(bundled, vendor, bare);
  return override ? priceForPrompt(override, conditions.promptTokens) : listPrice(vendor, bare, conditions);
}

function hasSameRates(a: Price | undefined, b: Price | undefined): boolean {
  return a?.input === b?.input && a?.cache_read === b?.cache_read && a?.output === b?.output;
}
