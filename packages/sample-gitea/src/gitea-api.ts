const REQUEST_TIMEOUT_MS = 60_000;

export class GiteaError extends Error {
  /** Gitea rejects the content of the request, so repeating it cannot help. */
  readonly isRejection: boolean;

  constructor(request: string, status: number, body: string) {
    super(`Gitea answered ${request} with ${status}: ${body.trim()}`);
    this.isRejection = [400, 404, 409, 422].includes(status);
  }
}

/** Calls Gitea's REST API as the administrator. Every status except 2xx is an error, unless a method says otherwise. */
export class GiteaApi {
  readonly #url: string;
  readonly #token: string;

  constructor(url: string, token: string) {
    this.#url = `${url.replace(/\/+$/, '')}/api/v1`;
    this.#token = token;
  }

  /** With `as`, the request acts in the name of that user. */
  async send<Reply = unknown>(method: string, path: string, body?: object, as?: string): Promise<Reply> {
    const response = await this.#fetch(method, path, as === undefined ? {} : { sudo: as }, body);
    const text = await response.text();
    if (!response.ok) throw new GiteaError(`${method} ${path}`, response.status, text);
    return (text === '' ? undefined : JSON.parse(text)) as Reply;
  }

  async exists(path: string): Promise<boolean> {
    return await this.#succeeds(path, {}, 404);
  }

  async acceptsPassword(login: string, password: string): Promise<boolean> {
    const authorization = `Basic ${Buffer.from(`${login}:${password}`).toString('base64')}`;
    return await this.#succeeds('/user', { authorization }, 401);
  }

  async #succeeds(path: string, headers: Record<string, string>, refusal: number): Promise<boolean> {
    const response = await this.#fetch('GET', path, headers);
    const text = await response.text();
    if (response.ok || response.status === refusal) return response.ok;
    throw new GiteaError(`GET ${path}`, response.status, text);
  }

  #fetch(method: string, path: string, headers: Record<string, string>, body?: object): Promise<Response> {
    return fetch(this.#url + path, {
      method,
      headers: { authorization: `token ${this.#token}`, 'content-type': 'application/json', ...headers },
      body: body === undefined ? null : JSON.stringify(body),
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    });
  }
}
