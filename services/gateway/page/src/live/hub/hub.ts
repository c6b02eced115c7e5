import { Feed, type Reader } from './feed.ts';
import {
  type Answer,
  REQUEST_MS_MAX,
  SHARED_AGE_MS_MAX,
  type Target,
  type ToHub,
  type ToTab,
} from './messages.ts';
import { nextTurn, selectStreams } from './turns.ts';

/** Each turn is a request, which counts for the rate limit. */
const TURN_MS = 3_000;

interface Tab {
  isVisible: boolean;
  readonly send: (message: ToTab) => void;
  readonly follows: Map<number, { readonly feed: Feed; readonly reader: Reader }>;
}

interface Shared {
  readonly target: Target;
  readonly askedMs: number;
  readonly answer: Promise<Answer>;
}

/** Holds the event streams of all tabs, and lets the tabs share responses, so that many tabs stay within the limits of one. */
export class Hub {
  readonly #keepsHidden: boolean;
  #feeds: readonly Feed[] = [];
  #shared: readonly Shared[] = [];

  /** @param isShared false for the hub of a single tab, which cannot know how many connections the other tabs hold */
  constructor({ isShared }: { readonly isShared: boolean }) {
    this.#keepsHidden = isShared;
    setInterval(() => {
      this.#shared = this.#shared.filter(({ askedMs }) => Date.now() - askedMs < SHARED_AGE_MS_MAX);
      this.#arrange(nextTurn(this.#feeds));
    }, TURN_MS);
  }

  /** Adds a tab. Returns the function that takes its messages. */
  connect(send: Tab['send']): (message: ToHub) => void {
    const tab: Tab = { isVisible: false, send, follows: new Map() };
    return (message) => {
      if (message.type === 'follow') this.#follow(tab, message);
      else if (message.type === 'unfollow') this.#unfollow(tab, message.id);
      else if (message.type === 'visibility') this.#setVisible(tab, message.isVisible);
      else void this.#get(message).then((answer) => send({ type: 'answer', id: message.id, answer }));
    };
  }

  #follow(tab: Tab, { id, kind, target }: Extract<ToHub, { type: 'follow' }>): void {
    const feed =
      this.#feeds.find((one) => one.takesReaders && isSame(one.target, target)) ??
      new Feed(kind, target, () => this.#forgetResponses(target));
    const reader: Reader = { tab, tell: (news) => tab.send({ type: 'news', id, news }) };
    tab.follows.set(id, { feed, reader });
    feed.add(reader);
    this.#arrange([feed, ...this.#feeds]);
  }

  #unfollow(tab: Tab, id: number): void {
    const { feed, reader } = tab.follows.get(id) ?? {};
    if (!feed || !reader) return;
    tab.follows.delete(id);
    feed.readers.delete(reader);
    if (feed.readers.size === 0) {
      feed.run(false);
      if (feed.kind === 'changes') this.#forgetResponses(feed.target);
    }
    this.#arrange(this.#feeds.filter(({ readers }) => readers.size > 0));
  }

  #setVisible(tab: Tab, isVisible: boolean): void {
    tab.send({ type: 'alive' });
    if (tab.isVisible === isVisible) return;
    tab.isVisible = isVisible;
    const follows = isVisible ? [...tab.follows.values()] : [];
    for (const { feed, reader } of follows) feed.sendBeat(reader);
    this.#arrange([...follows.map(({ feed }) => feed), ...this.#feeds]);
  }

  #arrange(queue: readonly Feed[]): void {
    this.#feeds = [...new Set(queue)];
    const selected = selectStreams(this.#feeds, this.#keepsHidden);
    for (const feed of this.#feeds) if (!selected.includes(feed)) feed.run(false);
    for (const feed of selected) feed.run(true);
  }

  async #get({ target, ageMsMax }: Extract<ToHub, { type: 'get' }>): Promise<Answer> {
    const known = this.#shared.find((one) => isSame(one.target, target));
    if (known && Date.now() - known.askedMs < Math.min(ageMsMax, SHARED_AGE_MS_MAX)) return known.answer;
    const shared = { target, askedMs: Date.now(), answer: ask(target) };
    this.#shared = [...this.#shared.filter((one) => one !== known), shared];
    const answer = await shared.answer;
    if (!('status' in answer) || answer.status !== 200)
      this.#shared = this.#shared.filter((one) => one !== shared);
    return answer;
  }

  /** Without the events since a response, a new tab could not bring it up to date. */
  #forgetResponses({ headers }: Target): void {
    this.#shared = this.#shared.filter(({ target }) => !isSame(target, { url: target.url, headers }));
  }
}

function isSame(a: Target, b: Target): boolean {
  return a.url === b.url && JSON.stringify(a.headers) === JSON.stringify(b.headers);
}

async function ask({ url, headers }: Target): Promise<Answer> {
  try {
    const response = await fetch(url, { headers, signal: AbortSignal.timeout(REQUEST_MS_MAX) });
    const retryAfter = response.headers.get('Retry-After');
    return { status: response.status, retryAfter, text: await response.text() };
  } catch (error) {
    return { failure: error instanceof Error && error.name === 'TimeoutError' ? 'timeout' : 'unreachable' };
  }
}
