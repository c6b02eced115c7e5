/** The prices of `WHOOSH_MODEL_PRICES` and `deploy/models.yaml`, which have priority over list prices. */
import { type Price } from './cost.ts';
import { modelKey, parseModelName } from './model-name.ts';

export interface Override extends Price {
  /** The price of the whole call when its prompt has more tokens than `above`. */
  readonly long_context?: (Price & { readonly above: number }) | undefined;
}

/** By the name of a provider or an endpoint, and then by the name of a model in lower case. */
export type PriceFile = ReadonlyMap<string, ReadonlyMap<string, Override>>;

export const ALL_MODELS = '*';

/** What may follow the name of a model: `-latest`, `-preview`, or a date or number of at least two digits. */
const VERSION = /^(?:-(?:latest|preview|\d{2,8}))+$/;

/** The entry for exactly this name, otherwise the one for another version or another spelling of the model. */
export function findOverride(file: PriceFile, section: string, model: string): Override | undefined {
  const entries = [...(file.get(section) ?? [])];
  const name = model.toLowerCase();
  // The same open model can be free on one route and paid on another, so only its own name matches.
  const key = parseModelName(name).vendor === undefined ? undefined : modelKey(name);
  const found =
    entries.find(([known]) => known === name) ??
    entries.find(([known]) => name.startsWith(known) && VERSION.test(name.slice(known.length))) ??
    // An entry with a prefix or a date is meant only for this route or version.
    entries.find(([known]) => known.replaceAll('.', '-') === key);
  return found?.[1];
}

export function priceForPrompt({ long_context: long, ...price }: Override, promptTokens: number): Price {
  if (long === undefined || promptTokens <= long.above) return price;
  return { ...long, web_searches: long.web_searches ?? price.web_searches };
}

/** Tells an operator how to replace an estimate. */
export function priceAdvice(endpoint: string, model: string): string {
  const entry = (price: string) => `${endpoint}: { ${JSON.stringify(model)}: ${price} }`;
  const paid = entry('{ input: 1, output: 5 }');
  return `Set its price in WHOOSH_MODEL_PRICES, in US dollars per million tokens, like this: ${paid}. If it costs nothing: ${entry('free')}`;
}
