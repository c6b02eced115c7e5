import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { sendRequest } from '@whoosh/deployed-agent';
import { listRefsRequest, readListedRefs } from './domain/list-refs.ts';
import { isReading, readRelayPath, type RelayPath, withLocalLinks } from './domain/relay-path.ts';

export interface RemoteAccess {
  /** The address of the gateway. */
  readonly endpoint: string;
  /** `owner/name`. Read before each transfer, because people rename repositories. It also renews an expired token. */
  readonly repository: () => Promise<string>;
  /** The name, if the caller has just read it. */
  readonly knownName?: string;
  readonly token: () => string;
}

const REQUEST_HEADERS = [
  'accept',
  'content-type',
  'content-encoding',
  'content-length',
  'git-protocol',
  'range',
];
const RESPONSE_HEADERS = ['content-type', 'content-range', 'retry-after', 'location'];
const LIST_TIMEOUT_MS = 30_000;
const READ_ONLY = 'This checkout cannot push. WHOOSH pushes its commits after it has checked them.';

export function relayUrl(endpoint: string, repository: string): string {
  return `${endpoint.replace(/\/+$/, '')}/git/${repository}.git`;
}

export function relayLogin(token: string): string {
  return `Basic ${Buffer.from(`agent:${token}`).toString('base64')}`;
}

/**
 * Passes git's requests to the git relay of the gateway, and adds the token. So no git process has the token, and `git fetch`, submodules, Git
 * LFS and partial clones work in a checkout. Its addresses are valid only on this machine, and only during the round.
 */
export class LocalRelay implements AsyncDisposable {
  /** Why the relay has refused another repository, by its name in lower case. */
  readonly refusals = new Map<string, string>();
  readonly #access: RemoteAccess;
  readonly #serverUrl: string;
  readonly #keys = { read: randomUUID(), write: randomUUID() };
  /** All names that the repository has had in this round, in lower case. */
  readonly #ownNames = new Set<string>();
  #name = '';
  readonly #server = createServer({ requestTimeout: 0 }, (request, response) => {
    this.#pass(request, response).catch((cause: unknown) => {
      if (response.headersSent) response.destroy();
      else answer(response, 503, `The gateway did not answer: ${String(cause)}`);
    });
  });

  private constructor(access: RemoteAccess, serverUrl: string) {
    this.#access = access;
    this.#serverUrl = serverUrl;
  }

  /** @param serverUrl where git reads a repository without a login when the relay does not serve it */
  static async start(access: RemoteAccess, serverUrl: string): Promise<LocalRelay> {
    const relay = new LocalRelay(access, serverUrl);
    relay.#setName(access.knownName ?? (await access.repository()));
    await once(relay.#server.listen(0, '127.0.0.1'), 'listening');
    return relay;
  }

  /** The present name of the repository. */
  get name(): string {
    return this.#name;
  }

  /** `owner/name.git` follows it. Only the host's pushes use the address that writes. */
  url(access: 'read' | 'write'): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/${this.#keys[access]}/`;
  }

  /** Rejects when the agent may no longer work on the repository. */
  async readName(): Promise<void> {
    this.#setName(await this.#access.repository());
  }

  /** The ids of the refs that begin with these names. Undefined after any failure: a fetch repeats it, and explains it. */
  async listRefs(
    refs: readonly string[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, string> | undefined> {
    try {
      const response = await sendRequest(`${relayUrl(this.#access.endpoint, this.#name)}/git-upload-pack`, {
        method: 'POST',
        headers: {
          authorization: relayLogin(this.#access.token()),
          'content-type': 'application/x-git-upload-pack-request',
          'git-protocol': 'version=2',
        },
        body: listRefsRequest(refs),
        signal: AbortSignal.any([signal, AbortSignal.timeout(LIST_TIMEOUT_MS)]),
      });
      const text = await readText(response);
      return response.statusCode === 200 ? readListedRefs(text) : undefined;
    } catch {
      return undefined;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.#server.close(), 'close');
    this.#server.closeAllConnections();
    await closed;
  }

  #setName(name: string): void {
    this.#name = name;
    this.#ownNames.add(name.toLowerCase());
  }

  async #pass(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = readRelayPath(request.url ?? '');
    const access = (['read', 'write'] as const).find((one) => this.#keys[one] === path?.key);
    if (path === undefined || access === undefined) return answer(response, 404, 'Not found.');
    const isBatch = path.rest === 'info/lfs/objects/batch';
    if (access === 'read' && !isReading(request.method, path.rest)) return answer(response, 403, READ_ONLY);
    const isOwn = this.#ownNames.has(path.repository.toLowerCase());
    const name = isOwn ? this.#name : path.repository;
    const from = await this.#send(request, response, name, path);
    const { statusCode: status = 0 } = from;
    if (status === 401 || (status === 403 && isOwn)) {
      // The token has expired, or the repository has a new name.
      const token = this.#access.token();
      await this.readName().catch(() => undefined);
      const isRepaired = (isOwn && name !== this.#name) || token !== this.#access.token();
      return answer(response, isRepaired ? 503 : 403, await readText(from));
    }
    if (status === 403 && path.rest.startsWith('info/refs')) {
      this.refusals.set(name.toLowerCase(), (await readText(from)).trim());
      return void response.writeHead(302, { location: `${this.#serverUrl}${name}.git/${path.rest}` }).end();
    }
    response.writeHead(
      from.headers.location === undefined ? status : 307,
      Object.fromEntries(Object.entries(from.headers).filter(([one]) => RESPONSE_HEADERS.includes(one))),
    );
    if (isBatch && status >= 200 && status < 300)
      response.end(withLocalLinks(await readText(from), this.url(access)));
    else await pipeline(from, response);
  }

  #send(
    request: IncomingMessage,
    response: ServerResponse,
    name: string,
    { rest }: RelayPath,
  ): Promise<IncomingMessage> {
    const closed = new AbortController();
    response.on('close', () => closed.abort());
    const passed = REQUEST_HEADERS.flatMap((one) => {
      const value = request.headers[one];
      return typeof value === 'string' ? [[one, value] as const] : [];
    });
    const { method = 'GET' } = request;
    return sendRequest(`${relayUrl(this.#access.endpoint, name)}/${rest}`, {
      method,
      headers: {
        ...Object.fromEntries(passed),
        prefer: 'no-redirect',
        authorization: relayLogin(this.#access.token()),
      },
      signal: closed.signal,
      ...(method !== 'GET' && { body: request }),
    });
  }
}

/** Git shows a plain text to its user. */
function answer(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { 'content-type': 'text/plain' }).end(`${text.trim()}\n`);
}
