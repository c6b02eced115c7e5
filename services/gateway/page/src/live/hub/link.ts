/** The side of a tab. Its hub runs in a shared worker, or in the tab itself where the browser has none. */
import { Hub } from './hub.ts';
import type { Answer, StreamKind, StreamNews, Target, ToHub, ToTab } from './messages.ts';

const PING_EVERY_MS = 10_000;
/** After this many pings without an answer, the worker counts as crashed. */
const UNANSWERED_MAX = 2;

class Link {
  /** What a new hub must be asked again, with the receiver of its replies. */
  readonly #open = new Map<number, { readonly message: ToHub; readonly receive: (reply: ToTab) => void }>();
  #send: (message: ToHub) => void = () => undefined;
  #detach: (() => void) | undefined;
  #nextId = 1;
  #unanswered = 0;

  constructor() {
    this.#attach(typeof SharedWorker === 'function');
    document.addEventListener('visibilitychange', () => this.#ping());
    // A worker does not learn by itself that a tab is gone.
    addEventListener('pagehide', () => this.#leave());
    addEventListener('pageshow', ({ persisted }) => persisted && this.#attach(this.#detach !== undefined));
    setInterval(() => {
      if (document.visibilityState !== 'visible') return;
      this.#unanswered += 1;
      if (this.#unanswered > UNANSWERED_MAX) this.#attach(true);
      else this.#ping();
    }, PING_EVERY_MS);
  }

  /** Sends a message, and passes on its replies until the returned function is called. */
  open(make: (id: number) => ToHub, receive: (reply: ToTab) => void): () => void {
    const id = this.#nextId++;
    const message = make(id);
    this.#open.set(id, { message, receive });
    this.#send(message);
    return () => {
      this.#open.delete(id);
      if (message.type === 'follow') this.#send({ type: 'unfollow', id });
    };
  }

  #attach(wantsWorker: boolean): void {
    this.#leave();
    this.#detach?.();
    this.#detach = undefined;
    this.#unanswered = 0;
    if (!wantsWorker || !this.#startWorker())
      this.#send = new Hub({ isShared: false }).connect((reply) =>
        queueMicrotask(() => this.#receive(reply)),
      );
    this.#ping();
    for (const [id, { message, receive }] of this.#open) {
      // The new hub does not know where the stream was.
      if (message.type === 'follow')
        receive({ type: 'news', id, news: { type: 'event', event: { event: 'reset', data: {} } } });
      this.#send(message);
    }
  }

  #startWorker(): boolean {
    try {
      const worker = new SharedWorker(new URL('./worker.ts', import.meta.url));
      worker.addEventListener('error', () => this.#attach(false), { once: true });
      worker.port.addEventListener('message', ({ data }) => this.#receive(data as ToTab));
      worker.port.start();
      this.#send = (message) => worker.port.postMessage(message);
      this.#detach = () => worker.port.close();
      return true;
    } catch {
      // Some privacy settings forbid shared workers.
      return false;
    }
  }

  #leave(): void {
    for (const id of this.#open.keys()) this.#send({ type: 'unfollow', id });
  }

  #ping(): void {
    this.#send({ type: 'visibility', isVisible: document.visibilityState === 'visible' });
  }

  #receive(reply: ToTab): void {
    this.#unanswered = 0;
    if (reply.type !== 'alive') this.#open.get(reply.id)?.receive(reply);
  }
}

let link: Link | undefined;

/** Reads an event stream until the returned function is called. */
export function follow(kind: StreamKind, target: Target, tell: (news: StreamNews) => void): () => void {
  link ??= new Link();
  return link.open(
    (id) => ({ type: 'follow', id, kind, target }),
    (reply) => reply.type === 'news' && tell(reply.news),
  );
}

/** Like `fetch`, but it takes the response to another tab's request if that is not older than `ageMsMax`. */
export async function fetchShared(target: Target, ageMsMax: number): Promise<Response> {
  link ??= new Link();
  const { promise, resolve } = Promise.withResolvers<Answer>();
  const close = link.open(
    (id) => ({ type: 'get', id, target, ageMsMax }),
    (reply) => reply.type === 'answer' && resolve(reply.answer),
  );
  const answer = await promise.finally(close);
  if ('failure' in answer)
    throw answer.failure === 'timeout' ? new DOMException('', 'TimeoutError') : new TypeError(answer.failure);
  const { text, status, retryAfter } = answer;
  return new Response(text || null, {
    status,
    headers: retryAfter === null ? {} : { 'Retry-After': retryAfter },
  });
}
