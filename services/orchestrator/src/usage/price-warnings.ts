import { type AgentProfile, expectedCall } from '@whoosh/agent-profiles';
import { usage } from '@whoosh/contracts';
import { type Instant, nearestName } from '@whoosh/stdx';
import { priceAdvice } from './domain/price-overrides.ts';
import { type PriceFiles, priceSource } from './domain/prices.ts';

/** What an operator should know about the prices before the first call. */
export function priceWarnings(prices: PriceFiles, profiles: readonly AgentProfile[], at: Instant): string[] {
  return [
    ...profiles.flatMap((profile) => unknownPrice(prices, profile, at) ?? []),
    ...unusedPrices(prices, profiles),
  ];
}

/** Sections of the operator's prices that no call can use. Most of them are misspelt. */
export function unusedPrices(prices: PriceFiles, profiles: readonly AgentProfile[]): string[] {
  const used = [...usage.MODEL_PROVIDERS, ...profiles.flatMap(({ endpoint }) => endpoint ?? [])];
  return [...prices.own.keys()]
    .filter((name) => !used.includes(name))
    .map((name) => {
      const nearest = nearestName(name, used);
      const meant = nearest === undefined ? '' : ` Did you mean ${nearest}?`;
      return `WHOOSH_MODEL_PRICES has prices for ${name}, which is no provider and no endpoint of a profile.${meant}`;
    });
}

/** Only the gateway knows the address of the server, and a hosting provider may have a list price for the model. */
function unknownPrice(prices: PriceFiles, profile: AgentProfile, at: Instant): string | undefined {
  const { id, provider, login } = profile;
  if (provider === null || login !== 'relay') return undefined;
  const { model } = expectedCall(profile, provider);
  const name = profile.endpoint ?? provider;
  if (model === null || priceSource(prices, { provider, model, endpoint: { name } }, at) !== 'unknown') {
    return undefined;
  }
  return `The model ${model} of the profile ${id} has no known price, unless its server lists or reports one. Its cost is then an estimate. ${priceAdvice(name, model)}`;
}
