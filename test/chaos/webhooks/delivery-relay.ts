/** An unreliable network between Gitea and the gateway. */
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { type Random } from '@whoosh/stdx';
import { type Attempt } from './webhook-rules.ts';

/** Gitea's own limit for a delivery. */
const DELIVERY_TIMEOUT_MS = 5_000;
const DELAY_MS_MAX = 2_000;
/** Gitea does not show its queue, so a comment with this text marks the end of it. */
export const LAST_COMMENT = 'The last change of the run.';

/** The probability of each fault. Later deliveries overtake a delayed one. */
export interface DeliveryFaults {
  readonly random: Random;
  readonly drop: number;
  readonly double: number;
  readonly delay: number;
}

export interface DeliveryRelay extends AsyncDisposable {
  /** Makes the monitor point its webhooks at the relay. */
  readonly env: Readonly<Record<string, string>>;
  /** What happened to each delivery since `forwardTo`. */
  readonly attempts: readonly Attempt[];
  forwardTo(gateway: string, faults: DeliveryFaults): void;
  /** Whether Gitea has sent a delivery with `LAST_COMMENT`. */
  readonly hasSeenLast: boolean;
  /** Sends the delayed deliveries, and discards all further ones. */
  stopForwarding(): Promise<void>;
}

/** Discards all deliveries until `forwardTo` is called. */
export async function startDeliveryRelay(): Promise<DeliveryRelay> {
  const attempts: Attempt[] = [];
  const sending: Promise<void>[] = [];
  let hasSeenLast = false;
  let route: { readonly url: string; readonly faults: DeliveryFaults } | undefined;

  const relay = async (received: IncomingHttpHeaders, body: string): Promise<void> => {
    hasSeenLast ||= body.includes(LAST_COMMENT);
    if (route === undefined) return;
    const { url, faults } = route;
    const delivery = { id: String(received['x-gitea-delivery']), event: String(received['x-gitea-event']) };
    if (faults.random.chance(faults.drop))
      return void attempts.push({ ...delivery, outcome: 'dropped', status: null });
    const headers = Object.entries(received as Record<string, string>).filter(([name]) =>
      /^(x-|content-type)/.test(name),
    );
    const send = async (): Promise<void> => {
      const signal = AbortSignal.timeout(DELIVERY_TIMEOUT_MS);
      const response = await fetch(url, { method: 'POST', headers, body, signal }).catch(() => undefined);
      await response?.body?.cancel();
      attempts.push({
        ...delivery,
        outcome: response?.ok ? 'delivered' : 'failed',
        status: response?.status ?? null,
      });
    };
    const copies = faults.random.chance(faults.double) ? 2 : 1;
    for (let copy = 0; copy < copies; copy += 1) {
      const isDelayed = faults.random.chance(faults.delay);
      const sent = isDelayed ? delay(faults.random.int(0, DELAY_MS_MAX)).then(send) : send();
      sending.push(sent);
      if (!isDelayed) await sent;
    }
  };

  const server = createServer((request, response) => {
    text(request)
      .then((body) => relay(request.headers, body))
      .then(
        () => response.end(),
        () => response.destroy(),
      );
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    env: { WHOOSH_GITEA_WEBHOOK_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` },
    attempts,
    forwardTo(gateway, faults) {
      route = { url: `${gateway}/webhooks/gitea`, faults };
    },
    get hasSeenLast() {
      return hasSeenLast;
    },
    async stopForwarding() {
      route = undefined;
      // The second copy of a delivery can be added meanwhile.
      while (sending.length > 0) await sending.pop();
    },
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
}
