import { fetchShared } from './hub/link.ts';
import { LIMITED_SECONDS, REQUEST_MS_MAX } from './hub/messages.ts';
import { Observable } from './observable.ts';

/** An error response of the API, with its stable code. */
export class ApiError extends Error {
  readonly status: number;
  readonly code: string;
  /** Facts for the user, for example the allowed tempo. Their names depend on the code. */
  readonly details: Readonly<Record<string, unknown>>;

  constructor(status: number, message: string, details: Readonly<Record<string, unknown>>) {
    super(message);
    this.status = status;
    this.details = details;
    this.code = typeof details['code'] === 'string' ? details['code'] : 'unknown';
  }
}

export interface Page<Item> {
  readonly items: readonly Item[];
  readonly next_cursor: string | null;
}

interface Body<Data> {
  readonly status?: string;
  readonly data?: Data;
  readonly message?: string;
  readonly error?: string;
  readonly details?: Readonly<Record<string, unknown>>;
}

const ITEMS_MAX = 1_000;
/** The gateway shortens pages with large items, so a list can need more pages than usual. */
const PAGES_MAX = 10;

/** Calls the REST API of the server that this page comes from. */
export class Api {
  readonly token: string;
  /** The server refuses requests until this time, because of its rate limit. Unix milliseconds. */
  readonly limitedUntilMs = new Observable(0);
  readonly #onUnauthorized: () => void;

  constructor(token: string, onUnauthorized: () => void) {
    this.token = token;
    this.#onUnauthorized = onUnauthorized;
  }

  get isLimited(): boolean {
    return Date.now() < this.limitedUntilMs.value;
  }

  /** Call it with each response. */
  noteRateLimit(status: number, retryAfter: string | null): void {
    if (status !== 429) return;
    const seconds = Number(retryAfter) || LIMITED_SECONDS;
    this.limitedUntilMs.set(Date.now() + seconds * 1_000);
  }

  get headers(): Record<string, string> {
    return { Authorization: `Bearer ${this.token}` };
  }

  /** The address of a path of the API. A proxy may serve this page below a path such as `/whoosh/`. */
  url(path: string): string {
    return new URL(path.slice(1), document.baseURI).href;
  }

  /** @param ageMsMax with it, all tabs share the response, if it is not older than this */
  async get<Data>(path: string, ageMsMax?: number): Promise<Data> {
    if (ageMsMax === undefined) return this.#request<Data>(path, { method: 'GET' });
    return this.#read<Data>(await fetchShared({ url: this.url(path), headers: this.headers }, ageMsMax));
  }

  /** @param key the `Idempotency-Key`: a repeated request with the same one has no second effect */
  async post<Data>(path: string, body?: object, key?: string): Promise<Data> {
    return this.#request<Data>(path, { method: 'POST', ...(body && { body: JSON.stringify(body) }) }, key);
  }

  async put<Data>(path: string, body: object): Promise<Data> {
    return this.#request<Data>(path, { method: 'PUT', body: JSON.stringify(body) });
  }

  async delete<Data>(path: string): Promise<Data> {
    return this.#request<Data>(path, { method: 'DELETE' });
  }

  /** Loads the newest items of a list, 1,000 by default. `isCut` says that there are more. */
  async list<Item>(
    path: string,
    { ageMsMax, itemsMax = ITEMS_MAX }: { ageMsMax?: number; itemsMax?: number | undefined } = {},
  ): Promise<{ items: Item[]; isCut: boolean }> {
    const items: Item[] = [];
    const first = `${path}${path.includes('?') ? '&' : '?'}limit=200`;
    let cursor: string | null = null;
    for (let page = 0; page < PAGES_MAX && items.length < itemsMax; page += 1) {
      const more: string = cursor === null ? '' : `&cursor=${encodeURIComponent(cursor)}`;
      const answer: Page<Item> = await this.get<Page<Item>>(`${first}${more}`, ageMsMax);
      items.push(...answer.items);
      cursor = answer.next_cursor;
      if (cursor === null) break;
    }
    return { items, isCut: cursor !== null };
  }

  async #request<Data>(path: string, init: RequestInit, key?: string): Promise<Data> {
    const response = await fetch(this.url(path), {
      ...init,
      headers: {
        ...this.headers,
        ...(init.body !== undefined && { 'Content-Type': 'application/json' }),
        ...(key !== undefined && { 'Idempotency-Key': key }),
      },
      signal: AbortSignal.timeout(REQUEST_MS_MAX),
    });
    return this.#read<Data>(response);
  }

  async #read<Data>(response: Response): Promise<Data> {
    this.noteRateLimit(response.status, response.headers.get('Retry-After'));
    const body = (await response.json().catch(() => ({}))) as Body<Data>;
    // The service still works on the request, so there is no result to show.
    if (body.status === 'accepted') throw new ApiError(response.status, body.message ?? 'In progress.', {});
    if (response.ok) return (body.data ?? body) as Data;
    if (response.status === 401) this.#onUnauthorized();
    const message = body.error ?? `The server answered with status ${response.status}.`;
    throw new ApiError(response.status, message, body.details ?? {});
  }
}

/** `randomUUID` is missing on pages without HTTPS. */
export function newIdempotencyKey(): string {
  return crypto.getRandomValues(new Uint32Array(4)).join('-');
}

/** The text of an error for the user. */
export function messageOf(error: unknown): string {
  if (error instanceof ApiError) return error.message;
  if (error instanceof DOMException && error.name === 'TimeoutError') {
    return `The server did not answer within ${REQUEST_MS_MAX / 1_000} seconds.`;
  }
  if (error instanceof TypeError) return 'The server cannot be reached.';
  return error instanceof Error ? error.message : String(error);
}
