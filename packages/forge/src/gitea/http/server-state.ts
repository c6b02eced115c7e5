import { type ForgeError } from '../../errors.ts';

/** Monotonic milliseconds. */
type Moment = number;

/**
 * Whether Gitea works, from the results of the last requests. A rejected request shows that Gitea works. A 404 shows nothing, because a proxy
 * sends it too while Gitea is down. A 5xx can concern one object: it counts when the repeated request fails as well and no other request
 * has succeeded meanwhile.
 */
export class ServerState {
  #text = 'no request yet';
  #worksAt: Moment = 0;

  /** `ok`, or why Gitea cannot be used. */
  get text(): string {
    return this.#text;
  }

  succeeded(now: Moment): void {
    this.#text = 'ok';
    this.#worksAt = now;
  }

  /** @param firstSentAt when the request was sent for the first time */
  failed(
    error: ForgeError,
    { now, firstSentAt, attempt }: { now: Moment; firstSentAt: Moment; attempt: number },
  ): void {
    const { kind, code, failure } = error;
    if (kind === 'not_found') return;
    const isServerError = kind === 'server_error';
    const concernsServer = failure.class === 'dependency_unavailable' || code === 'unavailable';
    if (!concernsServer) this.succeeded(now);
    else if ((!isServerError || attempt > 0) && this.#worksAt <= firstSentAt) this.#text = error.message;
  }
}
