/** A client of the gateway's REST API. Returns status and body, also for errors. */
const TIMEOUT_MS = 15_000;

export interface Answer<Data> {
  readonly status: number;
  readonly data: Data;
  readonly error: string | undefined;
  readonly code: string | undefined;
  readonly headers: Headers;
}

export class Rest {
  readonly base: string;
  readonly #token: string | undefined;

  constructor(base: string, token: string | undefined) {
    this.base = base;
    this.#token = token;
  }

  /** A client of the same gateway with another token, or without one. */
  as(token: string | undefined): Rest {
    return new Rest(this.base, token);
  }

  /** For an answer that is no JSON. */
  fetch(path: string): Promise<Response> {
    return fetch(`${this.base}${path}`, { headers: { authorization: `Bearer ${this.#token}` } });
  }

  async send<Data = unknown>(
    method: string,
    path: string,
    body?: unknown,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<Answer<Data>> {
    const response = await fetch(`${this.base}${path}`, {
      method,
      headers: {
        ...(this.#token === undefined ? {} : { authorization: `Bearer ${this.#token}` }),
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...headers,
      },
      ...(body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) }),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    const text = await response.text();
    const parsed = text.startsWith('{')
      ? (JSON.parse(text) as { data?: Data; error?: string; details?: { code?: string } })
      : undefined;
    return {
      status: response.status,
      data: parsed?.data as Data,
      error: parsed?.error,
      code: parsed?.details?.code,
      headers: response.headers,
    };
  }

  /** Returns the data of a 2xx response. Throws for other responses, with their content. */
  async get<Data>(path: string): Promise<Data> {
    return this.#data(await this.send<Data>('GET', path), `GET ${path}`);
  }

  async post<Data>(path: string, body: unknown): Promise<Data> {
    return this.#data(await this.send<Data>('POST', path, body), `POST ${path}`);
  }

  #data<Data>(answer: Answer<Data>, what: string): Data {
    if (answer.status >= 200 && answer.status < 300) return answer.data;
    throw new Error(`${what}: ${answer.status} ${answer.code ?? ''} ${answer.error ?? ''}`);
  }
}
