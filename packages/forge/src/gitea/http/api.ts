/** Typed requests: checks the form of responses, and reads lists page by page. */
import * as z from 'zod';
import { LogThrottle } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { giteaError, recover } from './errors.ts';
import { isLastPage, PAGE_ITEMS } from './paging.ts';
import { type PublicLinks } from './public-links.ts';
import { type GiteaRequests, type GiteaResponse, type RequestLimits } from './requests.ts';

/** A list has an end; a server that ignores `page` has none. */
const PAGES_MAX = 10_000;
/** Polling reads the same broken entry again and again. */
const SKIPPED_LOGGED_EVERY_MS = 60_000;

/** Gitea sends null for some empty lists. */
export const Entries = z
  .array(z.unknown())
  .nullable()
  .transform((entries) => entries ?? []);

export interface Page {
  readonly entries: readonly unknown[];
  readonly total: number | undefined;
  readonly response: GiteaResponse;
}

export class Api {
  readonly #requests: GiteaRequests;
  readonly #log: Log;
  readonly #limits: RequestLimits;
  readonly #links: PublicLinks | undefined;
  readonly #skipped = new LogThrottle(SKIPPED_LOGGED_EVERY_MS);

  constructor(requests: GiteaRequests, log: Log, limits: RequestLimits = {}, links?: PublicLinks) {
    this.#requests = requests;
    this.#log = log;
    this.#limits = limits;
    this.#links = links;
  }

  with(limits: RequestLimits): Api {
    return new Api(this.#requests, this.#log, { ...this.#limits, ...limits }, this.#links);
  }

  async send(method: string, path: string, body?: unknown): Promise<GiteaResponse> {
    const response = await this.#requests.send(method, path, body, this.#limits);
    await this.#links?.rewrite(response, this.#limits);
    return response;
  }

  async get<T>(path: string, schema: z.ZodType<T>): Promise<T> {
    return parse(schema, await this.send('GET', path));
  }

  find<T>(path: string, schema: z.ZodType<T>): Promise<T | undefined> {
    return this.get(path, schema).catch(recover(undefined, 'not_found'));
  }

  async delete(path: string): Promise<void> {
    await this.send('DELETE', path).catch(recover(undefined, 'not_found'));
  }

  async *pages(path: string, query: Readonly<Record<string, string>> = {}): AsyncGenerator<Page> {
    for (let page = 1, received = 0; page <= PAGES_MAX; page++) {
      const response = await this.send('GET', pagePath(path, page, query));
      const entries = parse(Entries, response);
      received += entries.length;
      const header = Number(response.headers['x-total-count'] ?? Number.NaN);
      const total = Number.isNaN(header) ? undefined : header;
      yield { entries, total, response };
      if (isLastPage({ link: response.headers['link'], total, items: entries.length, received })) return;
    }
  }

  /** The readable entries of all pages. */
  async list<T>(path: string, schema: z.ZodType<T>, query?: Readonly<Record<string, string>>): Promise<T[]> {
    const all: T[] = [];
    for await (const { entries } of this.pages(path, query))
      all.push(...this.readable(path, entries, schema));
    return all;
  }

  /** The readable entries of a list that Gitea sends at once. */
  async listUnpaged<T>(path: string, schema: z.ZodType<T>): Promise<T[]> {
    return this.readable(path, await this.get(path, Entries), schema);
  }

  /** Skips and logs an entry of unknown form. Some servers send null for an entry that they cannot load. */
  readable<T>(path: string, entries: readonly unknown[], schema: z.ZodType<T>): T[] {
    return entries.flatMap((entry) => {
      const parsed = schema.safeParse(entry);
      if (parsed.success) return [parsed.data];
      const suppressed = this.#skipped.pass('entry', performance.now());
      if (suppressed !== undefined)
        this.#log.warn({ path, problem: describeProblem(parsed.error), suppressed }, 'list entry skipped');
      return [];
    });
  }
}

export function pagePath(path: string, page: number, query: Readonly<Record<string, string>> = {}): string {
  return `${path}?${new URLSearchParams({ ...query, limit: `${PAGE_ITEMS}`, page: `${page}` }).toString()}`;
}

export function parse<T>(schema: z.ZodType<T>, { method, path, status, data }: GiteaResponse): T {
  const parsed = schema.safeParse(data);
  if (parsed.success) return parsed.data;
  const reason = `unknown form: ${describeProblem(parsed.error)}`;
  throw giteaError({ method, path, status, reason, cause: parsed.error });
}

export function describeProblem({ issues: [first] }: z.ZodError): string {
  return first === undefined ? 'unknown form' : `${first.path.join('.') || 'value'}: ${first.message}`;
}
