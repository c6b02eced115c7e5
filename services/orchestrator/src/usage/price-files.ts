import { fileURLToPath } from 'node:url';
import { isYamlContent, readPathOrContent } from '@whoosh/config';
import { usage } from '@whoosh/contracts';
import { parse } from 'yaml';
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

/** Reads prices from a file, or from its content. Throws an error that names the file and the invalid entry. */
export function readPriceFile(pathOrContent: string): PriceFile {
  try {
    const sections = Sections.parse(parse(readPathOrContent(pathOrContent)) ?? {});
    return new Map(
      Object.entries(sections).map(([name, models]) => [
        name,
        new Map(Object.entries(models).map(([model, price]) => [model.toLowerCase(), price])),
      ]),
    );
  } catch (cause) {
    const reason = cause instanceof z.ZodError ? z.prettifyError(cause) : String(cause);
    const place = isYamlContent(pathOrContent) ? '' : ` (the file ${pathOrContent})`;
    throw new Error(`Cannot read the prices of models in WHOOSH_MODEL_PRICES${place}: ${reason}`, { cause });
  }
}

/** @param own the value of `WHOOSH_MODEL_PRICES` */
export function readPrices(own: string): PriceFiles {
  return { own: readPriceFile(own), bundled: readPriceFile(PRICES_FILE) };
}
