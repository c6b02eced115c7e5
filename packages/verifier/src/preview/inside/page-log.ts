import { type Message } from './devtools.ts';

const ITEMS_MAX = 200;
const LINE_CHARACTERS_MAX = 1_000;
/** A page counts as drawn when it has requested nothing for so long. */
const QUIET_MS = 500;

interface Value {
  readonly value?: unknown;
  readonly description?: string;
}

/** The fields of all events below. Each event has only its own. */
interface Fields {
  readonly type: string;
  readonly requestId: string;
  readonly frameId: string;
  readonly url: string;
  readonly request: { readonly url: string };
  readonly response: { readonly status: number };
  readonly args: readonly Value[];
  readonly exceptionDetails: { readonly text: string; readonly exception?: Value };
  readonly entry: { readonly level: string; readonly text: string; readonly url?: string };
}

/** What happens in one tab. */
export class PageLog {
  readonly errors = new Set<string>();
  readonly blocked = new Set<string>();
  /** The HTTP status of the page itself. */
  status = 0;
  readonly #hosts: readonly string[];
  readonly #frameId: string;
  readonly #requests = new Set<string>();
  #isLoaded = false;
  #activeMs = 0;

  constructor(hosts: readonly string[], frameId: string) {
    this.#hosts = hosts;
    this.#frameId = frameId;
  }

  get isQuiet(): boolean {
    return this.#isLoaded && this.#requests.size === 0 && performance.now() - this.#activeMs > QUIET_MS;
  }

  add({ method = '', params }: Message): void {
    const event = params as Fields;
    switch (method) {
      case 'Page.loadEventFired':
        this.#isLoaded = true;
        this.#activeMs = performance.now();
        break;
      case 'Network.requestWillBeSent':
        if (event.type !== 'EventSource') this.#requests.add(event.requestId);
        this.#addAddress(event.request.url);
        break;
      case 'Network.webSocketCreated':
        this.#addAddress(event.url);
        break;
      case 'Network.responseReceived':
        if (event.type === 'Document' && event.frameId === this.#frameId) this.status = event.response.status;
        break;
      case 'Network.loadingFinished':
      case 'Network.loadingFailed':
        this.#requests.delete(event.requestId);
        this.#activeMs = performance.now();
        break;
      case 'Runtime.consoleAPICalled':
        if (['error', 'assert'].includes(event.type)) this.#addError(event.args.map(describe).join(' '));
        break;
      case 'Runtime.exceptionThrown':
        this.#addError(`${event.exceptionDetails.text} ${describe(event.exceptionDetails.exception)}`);
        break;
      case 'Log.entryAdded': {
        const { level, text, url = '' } = event.entry;
        // The application causes neither the blocked requests' errors nor the request for an icon.
        if (level === 'error' && !text.includes('ERR_PROXY_') && !url.endsWith('/favicon.ico'))
          this.#addError(`${text} ${url}`);
      }
    }
  }

  #addAddress(address: string): void {
    const host = URL.parse(address)?.host;
    if (host && !this.#hosts.includes(host) && this.blocked.size < ITEMS_MAX)
      this.blocked.add(host.slice(0, LINE_CHARACTERS_MAX));
  }

  /** The port and the stack differ between two commits with the same error. */
  #addError(text: string): void {
    const line = this.#hosts
      .reduce((rest, host) => rest.replaceAll(`http://${host}`, '').replaceAll(`ws://${host}`, ''), text)
      .replaceAll(/\n +at .*/g, '')
      .replaceAll(/\s+/g, ' ');
    if (this.errors.size < ITEMS_MAX) this.errors.add(line.trim().slice(0, LINE_CHARACTERS_MAX));
  }
}

function describe({ value = '', description }: Value = {}): string {
  return description ?? String(value);
}
