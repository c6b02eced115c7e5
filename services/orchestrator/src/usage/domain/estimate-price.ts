/** A price for a model that has none: near enough for the budgets, and always marked as an estimate. */
import { type Price } from './cost.ts';
import { listedModels, loosePrice, type PriceConditions } from './list-prices.ts';
import { modelKey, type ModelName } from './model-name.ts';

/** Between the small and the large models that agents use, so it is wrong by a factor of about ten at most for either. */
const MIDDLE_PRICE: Price = { input: 1, cache_read: 0.1, cache_write: 1.25, output: 5 };

export function estimatePrice(name: ModelName, host: string | undefined, conditions: PriceConditions): Price {
  const { vendor, bare, atHost } = name;
  if (vendor !== undefined) {
    return loosePrice(vendor, nearestModel(bare, listedModels(vendor)), conditions) ?? MIDDLE_PRICE;
  }
  // Ollama writes `gpt-oss:20b` for `gpt-oss-20b`.
  const key = modelKey(bare.replace(':', '-'));
  const hosted = listedModels('openrouter').find((id) => modelKey(id) === key);
  return (
    loosePrice(host, atHost, conditions) ??
    (hosted === undefined ? undefined : loosePrice('openrouter', hosted, conditions)) ??
    MIDDLE_PRICE
  );
}

/** The model itself, or the newest one with the most similar words: `gpt-6.1-sol` for `gpt-7-sol`. */
function nearestModel(model: string, known: readonly string[]): string {
  const key = modelKey(model);
  const words = wordsOf(key);
  const ranked = known.map((id) => {
    const other = modelKey(id);
    const shared = wordsOf(other).intersection(words).size;
    const version = Number(/\d+(?:-\d(?!\d))?/.exec(other)?.[0].replace('-', '.') ?? 0);
    return { id, isSame: Number(other === key), shared, extra: wordsOf(other).size - shared, version };
  });
  const [nearest] = ranked.toSorted(
    (a, b) => b.isSame - a.isSame || b.shared - a.shared || a.extra - b.extra || b.version - a.version,
  );
  return nearest?.id ?? model;
}

function wordsOf(key: string): Set<string> {
  return new Set(key.match(/[a-z]+/g));
}
