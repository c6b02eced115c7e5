import { ForbiddenAddressError, type Network } from '@whoosh/lifecycle/allowed-addresses';
import { type Bus } from '@whoosh/bus';
import { agents, LIST_ITEMS_MAX } from '@whoosh/contracts';
import { LogThrottle } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { postToAgent } from '../agents/post-to-agent.ts';
import { opportunityUrl } from '../domain/agent-endpoint.ts';
import { type CouncilMetrics } from '../metrics.ts';
import { type Opportunity } from './opportunity.ts';

/** Only the newest agents with an endpoint get HTTP requests. All agents get the offers over NATS. */
const ENDPOINTS_MAX = 100;
const AGENTS_READ_MAX = 1_000;
const CONCURRENT_REQUESTS_MAX = 8;
const REQUEST_TIMEOUT_MS = 2_000;
const LOG_INTERVAL_MS = 60_000;

interface HttpOpportunityOptions {
  readonly bus: Bus;
  readonly metrics: CouncilMetrics;
  readonly log: Log;
  readonly networks: readonly Network[];
}

/**
 * Sends offers of seats to agents that registered an HTTP endpoint. Nothing waits for the answers. While one set of offers is
 * being sent, the next one is skipped, because it has the same content.
 */
export class HttpOpportunities implements AsyncDisposable {
  readonly #options: HttpOpportunityOptions;
  readonly #stop = new AbortController();
  readonly #throttle = new LogThrottle(LOG_INTERVAL_MS);
  #running: Promise<void> | undefined;

  constructor(options: HttpOpportunityOptions) {
    this.#options = options;
  }

  offer(opportunities: readonly Opportunity[]): void {
    if (opportunities.length === 0 || this.#running !== undefined || this.#stop.signal.aborted) return;
    this.#running = this.#offerAll(opportunities)
      .catch((cause: unknown) => {
        this.#options.log.warn({ err: cause }, 'open seats not offered over HTTP');
      })
      .finally(() => {
        this.#running = undefined;
      });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #offerAll(opportunities: readonly Opportunity[]): Promise<void> {
    const urls = await this.#urls();
    const requests = urls.flatMap((url) => opportunities.map((opportunity) => ({ url, opportunity })));
    const queue = requests.values();
    const workers = Array.from({ length: CONCURRENT_REQUESTS_MAX }, async () => {
      for (const { url, opportunity } of queue) await this.#post(url, opportunity);
    });
    await Promise.all(workers);
  }

  async #urls(): Promise<URL[]> {
    const urls = new Map<string, URL>();
    let cursor: string | undefined;
    for (let read = 0; read < AGENTS_READ_MAX && urls.size < ENDPOINTS_MAX; read += LIST_ITEMS_MAX) {
      const page = await this.#options.bus.call(agents.listAgents, {
        status: 'online',
        limit: LIST_ITEMS_MAX,
        ...(cursor !== undefined && { cursor }),
      });
      for (const { endpoint, source } of page.items) {
        // WHOOSH's own agents get the offers over NATS.
        const isOwn = source === 'deployed';
        const url = endpoint === null || isOwn ? undefined : opportunityUrl(endpoint);
        if (url) urls.set(url.href, url);
      }
      if (page.next_cursor === null) break;
      cursor = page.next_cursor;
    }
    return [...urls.values()].slice(0, ENDPOINTS_MAX);
  }

  async #post(url: URL, opportunity: Opportunity): Promise<void> {
    const { metrics, networks } = this.#options;
    if (this.#stop.signal.aborted) return;
    const signal = AbortSignal.any([this.#stop.signal, AbortSignal.timeout(REQUEST_TIMEOUT_MS)]);
    try {
      const status = await postToAgent(url, { body: opportunity, networks, signal });
      metrics.opportunitiesTotal.inc({ way: status >= 200 && status < 300 ? 'http' : 'http_failed' });
    } catch (cause) {
      const isForbidden = cause instanceof ForbiddenAddressError;
      metrics.opportunitiesTotal.inc({ way: isForbidden ? 'http_forbidden' : 'http_failed' });
      this.#logFailure(cause, url);
    }
  }

  #logFailure(cause: unknown, url: URL): void {
    const kind = cause instanceof ForbiddenAddressError ? 'forbidden' : 'failed';
    const suppressed = this.#throttle.pass(kind, performance.now());
    if (suppressed === undefined) return;
    this.#options.log.warn(
      { err: cause, host: url.host, suppressed },
      'open seat not offered to an agent over HTTP',
    );
  }
}
