import type { gateway } from '@whoosh/contracts';
import { type DevFile } from './dev-file.ts';
import { messageOf } from './print-error.ts';
import { Rest } from './rest.ts';

/** Why agents could not call their models, and which prices are unknown. The gateway checks it, free of charge. */
export async function modelProblems(file: Pick<DevFile, 'gateway' | 'tokens'>): Promise<string[]> {
  try {
    const rest = new Rest(file.gateway, file.tokens.admin);
    const { items } = await rest.post<{ items: gateway.ProfileCheck[] }>('/api/v1/model-providers/checks', {
      free: true,
    });
    return items.flatMap(({ profile, model, price, price_fix: fix, reason }) => [
      ...(reason === null ? [] : [`the agent ${profile} cannot call its model. ${reason}`]),
      ...(price === 'unknown'
        ? [`the price of ${model} is unknown, so its cost is an estimate. ${fix ?? ''}`]
        : []),
    ]);
  } catch (cause) {
    return [messageOf(cause)];
  }
}
