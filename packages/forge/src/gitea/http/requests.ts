/**
 * HTTP requests to Gitea. Repeats after 429, 5xx and network errors, but a POST only after a 429: without a response, Gitea may have
 * created the object.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { assertNoTransaction, Semaphore } from '@whoosh/lifecycle';
import { type Instant } from '@whoosh/stdx';
import { describeSpan, inSpan, type Counter, type Histogram, type Log } from '@whoosh/telemetry';
import { ForgeError } from '../../errors.ts';
import { type Connection } from '../../forge.ts';
import { giteaAddress } from '../domain/address.ts';
import { giteaError } from './errors.ts';
import { type BodyReader, exchange, type HttpResponse } from './exchange.ts';
import { networkProblem } from './network-problem.ts';
import { redirectedPath } from './redirect.ts';
import { ServerState } from './server-state.ts';

export interface GiteaOptions {
  /** Read before each request, because an administrator can change it. A change must yield another object. */
  readonly connection: { readonly current: Connection | undefined };
  readonly retriesMax: number;
  readonly retryDelayMs: number;
  readonly debugUrls: boolean;
  readonly log: Log;
  /** Ends pauses and read requests when the service stops. */
  readonly stopping?: AbortSignal;
  readonly requests?: Counter<'status'>;
  readonly seconds?: Histogram;
}

export interface GiteaResponse {
  readonly method: string;
  readonly path: string;
  readonly status: number;
  readonly data: unknown;
  readonly headers: Readonly<Record<string, string | undefined>>;
}

export interface RequestLimits {
  /** Ends the request when the caller no longer waits. */
  readonly signal?: AbortSignal | undefined;
  /** 0 for a caller that waits only seconds: it gets the reason instead of a timeout. */
  readonly retriesMax?: number | undefined;
  /** Rejects a larger response. */
  readonly bytesMax?: number | undefined;
  readonly timeoutMs?: number | undefined;
  /** Takes a response that is too large for the memory. Each attempt calls it again. */
  readonly read?: BodyReader | undefined;
}

interface SingleRequest {
  readonly method: string;
  readonly path: string;
  readonly body: unknown;
  readonly signals: readonly AbortSignal[];
  readonly timeoutMs: number;
  readonly bytesMax: number;
  readonly read: BodyReader | undefined;
}

/** Opening a pull request takes Gitea up to seconds. Four of them at once must leave room for other requests. */
const CONCURRENT_REQUESTS_MAX = 8;
const REQUEST_TIMEOUT_MS = 15_000;
/** Longest pause between two attempts, also when Retry-After asks for more. */
const PAUSE_MS_MAX = 30_000;
/** A page has 50 issues, and each can have several megabytes. */
const RESPONSE_BYTES_MAX = 256 * 1_048_576;
const REDIRECTS_MAX = 3;
const REASON_CHARACTERS_MAX = 300;
/** Every Gitea server has these paths, and every user may read them. */
const COMMON_PATHS: ReadonlySet<string> = new Set(['/version', '/user']);
const NOT_CONNECTED =
  'WHOOSH has no connection. An administrator can connect Gitea on the page, under System → Settings, or with `whoosh gitea connect`';

/** A response with a status of 400 or more. */
class Rejection extends Error {
  override readonly name = 'Rejection';
  readonly #response: HttpResponse;

  constructor(response: HttpResponse) {
    super(`status ${response.status}`);
    this.#response = response;
  }

  get response(): HttpResponse {
    return this.#response;
  }
}

export class GiteaRequests {
  readonly #options: GiteaOptions;
  readonly #semaphore = new Semaphore(CONCURRENT_REQUESTS_MAX);
  readonly #state = new ServerState();
  #newest: { readonly serverTime: Instant; readonly receivedAt: number } | undefined;

  constructor(options: GiteaOptions) {
    this.#options = options;
  }

  get connection(): Connection | undefined {
    return this.#options.connection.current;
  }

  /** `ok`, or why Gitea cannot be used. */
  get state(): string {
    return this.connection === undefined ? 'no server is connected' : this.#state.text;
  }

  /** What Gitea's clock shows now, or up to a second less. Undefined before the first response. */
  get serverTime(): Instant | undefined {
    return this.#newest && this.#newest.serverTime + performance.now() - this.#newest.receivedAt;
  }

  /** Returns 2xx responses with cleaned text. Throws {@link ForgeError} for all others. */
  async send(
    method: string,
    path: string,
    body?: unknown,
    limits: RequestLimits = {},
  ): Promise<GiteaResponse> {
    assertNoTransaction(`${method} ${path}`);
    const attributes = {
      'http.request.method': method,
      'url.path': path.split('?')[0] ?? path,
      'peer.service': 'gitea',
    };
    return inSpan(method, { kind: 'client', attributes }, async () => {
      const response = await this.#withRetries(method, path, body, limits);
      describeSpan({ 'http.response.status_code': response.status });
      return response;
    });
  }

  async #withRetries(
    method: string,
    path: string,
    body: unknown,
    limits: RequestLimits,
  ): Promise<GiteaResponse> {
    const {
      retriesMax = this.#options.retriesMax,
      timeoutMs = REQUEST_TIMEOUT_MS,
      signal,
      bytesMax = RESPONSE_BYTES_MAX,
    } = limits;
    const signals = [signal, this.#options.stopping].filter((each) => each !== undefined);
    const isStopped = (): boolean => signals.some(({ aborted }) => aborted);
    const firstSentAt = performance.now();
    for (let attempt = 0; ; attempt++) {
      try {
        // Only while a request is under way: one that waits for its next attempt must not delay the others.
        const response = await this.#semaphore.run(() =>
          this.#sendOnce({ method, path, body, signals, timeoutMs, bytesMax, read: limits.read }),
        );
        const receivedAt = performance.now();
        this.#state.succeeded(receivedAt);
        const serverTime = responseTime(response);
        if (serverTime !== undefined) this.#newest = { serverTime, receivedAt };
        return response;
      } catch (cause) {
        const { error, isRetryable } = this.#explain(cause, method, path);
        const status = error.details?.['status'];
        this.#options.requests?.inc({ status: typeof status === 'number' ? String(status) : 'network' });
        if (!isStopped()) this.#state.failed(error, { now: performance.now(), firstSentAt, attempt });
        // A POST that got 429 was certainly not carried out.
        const mayRepeat = isRetryable && (method !== 'POST' || error.kind === 'rate_limited');
        if (!mayRepeat || attempt >= retriesMax || isStopped()) throw error;
        const pauseMs = error.failure.retryAfterMs ?? this.#options.retryDelayMs * 2 ** attempt;
        const stop = AbortSignal.any(signals);
        await delay(Math.min(pauseMs, PAUSE_MS_MAX), undefined, { signal: stop }).catch(() => undefined);
        if (stop.aborted) throw error;
      }
    }
  }

  async #sendOnce(request: SingleRequest, redirects = 0): Promise<GiteaResponse> {
    const { method, path } = request;
    const { debugUrls, log } = this.#options;
    if (this.connection === undefined)
      throw giteaError({ method, path, status: undefined, reason: NOT_CONNECTED });
    const { token } = this.connection;
    const baseUrl = giteaAddress(this.connection.baseUrl);
    if (debugUrls) log.info({ method, url: `${baseUrl}/api/v1${path}` }, 'gitea request');
    const startedAt = performance.now();
    const { status, headers, data } = await exchange({
      ...request,
      url: `${baseUrl}/api/v1${path}`,
      headers: {
        accept: 'application/json',
        authorization: `token ${token.reveal()}`,
        'user-agent': 'whoosh',
      },
      // A write that has begun is finished, so that its result is known.
      signals: method === 'GET' ? request.signals : [],
    });
    if (status >= 400) throw new Rejection({ status, headers, data });
    this.#options.seconds?.observe((performance.now() - startedAt) / 1_000);
    this.#options.requests?.inc({ status: String(status) });
    if (status < 300) return { method, path, status, data, headers };
    const target = redirectedPath(baseUrl, path, headers['location'] ?? '');
    if ('path' in target && redirects < REDIRECTS_MAX)
      return this.#sendOnce({ ...request, path: target.path }, redirects + 1);
    const reason = 'path' in target ? 'too many redirects' : target.reason;
    throw giteaError({ method, path, status, reason });
  }

  #explain(cause: unknown, method: string, path: string): { error: ForgeError; isRetryable: boolean } {
    if (cause instanceof ForgeError) return { error: cause, isRetryable: false };
    if (!(cause instanceof Rejection)) {
      const { reason, isRetryable } = networkProblem(cause, this.connection?.baseUrl ?? '');
      return { error: giteaError({ method, path, status: undefined, reason, cause }), isRetryable };
    }
    const { status, headers, data } = cause.response;
    if (status === 404 && COMMON_PATHS.has(path)) {
      const reason = 'another server responded with 404. Check that Gitea runs, and its address';
      return {
        error: giteaError({ method, path, status: undefined, reason, cause }),
        isRetryable: false,
      };
    }
    const message = (data as { message?: unknown } | null)?.message;
    const reason =
      typeof message === 'string' && message !== ''
        ? message.slice(0, REASON_CHARACTERS_MAX)
        : 'no reason given';
    const retryAfter = Number(headers['retry-after'] ?? Number.NaN);
    const retryAfterMs = Number.isFinite(retryAfter) ? retryAfter * 1_000 : undefined;
    const error = giteaError({ method, path, status, reason, retryAfterMs, cause });
    return { error, isRetryable: status === 429 || status >= 500 };
  }
}

/** The server's clock when it responded, in whole seconds. */
export function responseTime({ headers }: Pick<GiteaResponse, 'headers'>): Instant | undefined {
  const date = Date.parse(headers['date'] ?? '');
  return Number.isNaN(date) ? undefined : date;
}
