/** What a server does with long lists. With this knowledge, a short list needs no second request that proves its end. */
import * as z from 'zod';
import { isForgeError } from '../errors.ts';
import { type Api, Entries } from './http/api.ts';
import { PAGE_ITEMS } from './http/paging.ts';

/** The server can be upgraded or configured anew while WHOOSH runs. */
const KEPT_MS = 3_600_000;

const SettingsDocument = z.object({ max_response_items: z.number() });

/** An answer that is asked for again after {@link KEPT_MS}, and after a failure. */
class Kept<T> {
  #answer: Promise<T | undefined> | undefined;
  #until = 0;

  get(ask: (() => Promise<T>) | undefined): Promise<T | undefined> | undefined {
    if (performance.now() < this.#until) return this.#answer;
    if (ask === undefined) return undefined;
    this.#until = performance.now() + KEPT_MS;
    return (this.#answer = ask().catch((error: unknown) => {
      if (!isForgeError(error, 'not_found', 'forbidden', 'unexpected_response')) this.#until = 0;
      return undefined;
    }));
  }
}

/** A failed question only costs the second request, so no method rejects. */
export class ListLimits {
  readonly #pageItems = new Kept<number>();
  readonly #wholeTimelines = new Kept<boolean>();

  /** How many entries a full page has. Undefined when the server does not tell. */
  async pageItems(api: Api): Promise<number | undefined> {
    return this.#pageItems.get(async () => {
      const settings = await probing(api).get('/settings/api', SettingsDocument);
      return Math.min(PAGE_ITEMS, settings.max_response_items);
    });
  }

  /**
   * Whether a request without `page` gets the whole timeline. Such a server ignores `limit`.
   * @param sample the path of a timeline with at least two entries. Without one, only an earlier answer counts
   */
  async sendsWholeTimelines(api: Api, sample?: string): Promise<boolean> {
    const ask = async () => (await probing(api).get(`${sample}?limit=1`, Entries)).length > 1;
    return (await this.#wholeTimelines.get(sample === undefined ? undefined : ask)) === true;
  }
}

function probing(api: Api): Api {
  return api.with({ isProbe: true, retriesMax: 0 });
}
