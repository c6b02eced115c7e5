/** The REST API of the gateway, as a script uses it. */
import { parseJson } from '@whoosh/stdx';

/** The gateway itself waits twice for 5 s before it calls a service late. */
const timeoutMs = 15_000;

export class RestFailure extends Error {
  override readonly name = 'RestFailure';
  readonly status: number;
  readonly code: string | undefined;

  constructor(request: string, status: number, code: string | undefined, message: string) {
    super(`${request} answered ${status}${code === undefined ? '' : ` (${code})`}: ${message}`);
    this.status = status;
    this.code = code;
  }
}

export class Rest {
  readonly #base: string;
  readonly #token: string;

  constructor(base: string, token: string) {
    this.#base = base;
    this.#token = token;
  }

  async get<T>(path: string): Promise<T> {
    return await this.#request<T>('GET', path);
  }

  /** @param key the `Idempotency-Key`: a repeated request with the same one has no second effect */
  async post<T>(path: string, body: object, key?: string): Promise<T> {
    return await this.#request<T>('POST', path, body, key);
  }

  /** Returns the response without reading its body, for event streams. */
  async stream(
    path: string,
    headers: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<Response> {
    const reply = await fetch(`${this.#base}${path}`, {
      headers: { authorization: `Bearer ${this.#token}`, accept: 'text/event-stream', ...headers },
      signal,
    });
    if (!reply.ok) throw new RestFailure(`GET ${path}`, reply.status, undefined, await reply.text());
    return reply;
  }

  async #request<T>(method: string, path: string, body?: object, key?: string): Promise<T> {
    const reply = await fetch(`${this.#base}${path}`, {
      method,
      headers: {
        authorization: `Bearer ${this.#token}`,
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...(key === undefined ? {} : { 'idempotency-key': key }),
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(timeoutMs),
    });
    const text = await reply.text();
    const answer = parseJson(text) as Answer | undefined;
    if (!reply.ok) {
      throw new RestFailure(
        `${method} ${path}`,
        reply.status,
        answer?.details?.code,
        answer?.error ?? text.slice(0, 200),
      );
    }
    return answer?.data as T;
  }
}

interface Answer {
  readonly data?: unknown;
  readonly error?: string;
  readonly details?: { readonly code?: string };
}
