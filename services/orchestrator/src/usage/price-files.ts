import { fileURLToPath } from 'node:url';
import { ConfigError, isYamlContent, readPathOrContent } from '@whoosh/lifecycle/config';
import { usage } from '@whoosh/contracts';
import { problemText, readYaml } from '@whoosh/yaml-files';
import * as z from 'zod';
import { FREE } from './domain/cost.ts';
import { ALL_MODELS, type PriceFile } from './domain/price-overrides.ts';
import { type PriceFiles } from './domain/prices.ts';

export const PRICES_FILE = fileURLToPath(new URL('../../../../deploy/models.yaml', import.meta.url));

const Rate = z.number('must be a number, such as 0.25').min(0).max(1_000_000);
const RATES = {
  input: Rate,
  cache_read: Rate.optional(),
  cache_write: Rate.optional(),
  cache_write_1h: Rate.optional(),
  output: Rate,
  web_searches: Rate.optional(),
};

/** The error for a value of the wrong type. Other errors keep their own message. */
const expected = (message: string) => ({
  error: ({ code }: { readonly code: string }) => (code === 'invalid_type' ? message : undefined),
});

const Entry = z.preprocess(
  (entry) => (entry === 'free' ? FREE : entry),
  z.strictObject(
    { ...RATES, long_context: z.strictObject({ ...RATES, above: z.int().min(1) }).optional() },
    expected('must be free, or prices such as { input: 1, output: 5 }'),
  ),
);

const Section = z.preprocess(
  (section) => (section === 'free' ? { [ALL_MODELS]: section } : (section ?? {})),
  z.record(z.string(), Entry, expected('must be free, or models with their prices')),
);

const Sections = z.record(usage.EndpointName, Section, {
  error: 'a top key must be a provider or the name of an endpoint, as in "openai: free"',
});

/** Reads prices from a file, or from its content. Throws a ConfigError with file, line and cure. */
export function readPriceFile(pathOrContent: string): PriceFile {
  const { value, problems } = readYaml(readPathOrContent(pathOrContent), Sections);
  const name = `WHOOSH_MODEL_PRICES${isYamlContent(pathOrContent) ? '' : ` (the file ${pathOrContent})`}`;
  if (value === undefined) throw new ConfigError(problems.map((problem) => problemText(problem, name)));
  return new Map(
    Object.entries(value).map(([section, models]) => [
      section,
      new Map(Object.entries(models).map(([model, price]) => [model.toLowerCase(), price])),
    ]),
  );
}

/** @param own the value of `WHOOSH_MODEL_PRICES` */
export function readPrices(own: string): PriceFiles {
  return { own: readPriceFile(own), bundled: readPriceFile(PRICES_FILE) };
}
