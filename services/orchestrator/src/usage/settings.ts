import * as z from 'zod';
import { type BudgetLimits, fromUsd } from './domain/budgets.ts';
import { type PriceFiles } from './domain/prices.ts';
import { readPrices } from './price-files.ts';

/** US dollars, or `off` for no limit. */
export const budget = (byDefault: string) =>
  z
    .string()
    .overwrite((text) => text.trim().toLowerCase())
    .regex(/^(?:off|\d{1,9}(?:\.\d{1,6})?)$/, 'must be an amount in US dollars such as 5 or 0.50, or off')
    .default(byDefault)
    .transform((text) => (text === 'off' ? undefined : fromUsd(Number(text))));

/** The variables of the budgets, as the schema of the service reads them. Undefined: no limit. */
type UsageEnv = Readonly<
  Record<
    `WHOOSH_BUDGET_${'TASK' | 'PROJECT' | 'REPOSITORY' | 'UPKEEP' | 'DAY' | 'TOTAL'}`,
    number | undefined
  >
> & { readonly WHOOSH_MODEL_PRICES: string };

export interface UsageSettings {
  readonly limits: BudgetLimits;
  readonly prices: PriceFiles;
}

export function usageSettings(env: UsageEnv): UsageSettings {
  return {
    limits: {
      total: env.WHOOSH_BUDGET_TOTAL,
      day: env.WHOOSH_BUDGET_DAY,
      upkeep: env.WHOOSH_BUDGET_UPKEEP,
      repository: env.WHOOSH_BUDGET_REPOSITORY,
      project: env.WHOOSH_BUDGET_PROJECT,
      task: env.WHOOSH_BUDGET_TASK,
    },
    prices: readPrices(env.WHOOSH_MODEL_PRICES),
  };
}
