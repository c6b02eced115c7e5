import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import {
  createServer,
  type IncomingMessage,
  request as requestHttp,
  type RequestOptions,
  type ServerResponse,
} from 'node:http';
import { request as requestHttps } from 'node:https';
import { type AddressInfo } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setTimeout as wait } from 'node:timers/promises';
import { RELAY_ERROR_HEADER } from '@whoosh/agent-profiles';
import { AwakeTime } from '@whoosh/lifecycle';
import { type Backoff, backoffMs } from '@whoosh/stdx';
import { type Log } from '@whoosh/telemetry';
import { paymentProblem } from '../domain/payment-problem.ts';
import { isCallWorthRepeating } from '../domain/relay-outage.ts';
import { usageLimitEnd } from '../domain/usage-limit.ts';
import { AgentUnusable, UsageLimitReached } from './coding-agent.ts';

/** Counting tokens is free, and works during a usage limit. */
const COUNTS_TOKENS = /tokens$/i;
/** Agents repeat a refused call by themselves, which is enough for a short limit. Some repeat it for an hour. */
const REFUSALS_MAX = 5;
const RETRY: Backoff = { baseMs: 500, maxMs: 10_000 };

export interface ModelRelay {
  /** For the provider of the agent. */
  readonly url: string;
  /** The present one: the host renews it while the agent runs. */
  readonly token: () => string | undefined;
  readonly log: Log;
}

/** A usage limit ends by itself. An exhausted budget does not. */
export type Refusal = UsageLimitReached | AgentUnusable;

/**
 * Passes the model calls of one coding agent to the model relay, and repeats them while the relay is unavailable. It notices when they are
 * refused because of a usage limit of the provider or an exhausted budget. Agents report this in many ways, and some end their turn without
 * a word.
 */
export class ModelCalls implements AsyncDisposable {
  /** The agent's key. It is valid only here. */
  readonly key = randomUUID();
  readonly #relay: ModelRelay;
  readonly #server = createServer((request, response) => {
    // The agent has disconnected, or the connection to the relay broke during the answer. The agent repeats the call.
    this.#pass(request, response).catch(() => response.destroy());
  });
  #open = 0;
  /** Called when the agent repeats refused calls without end. */
  onLastingRefusal: ((refusal: Refusal) => void) | undefined;
  #refusal: Refusal | undefined;
  /** In a row. */
  #refusals = 0;

  private constructor(relay: ModelRelay) {
    this.#relay = relay;
  }

  static async start(relay: ModelRelay): Promise<ModelCalls> {
    const calls = new ModelCalls(relay);
    calls.#server.listen(0, '127.0.0.1');
    await once(calls.#server, 'listening');
    return calls;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Whether the agent waits for an answer. */
  get hasOpen(): boolean {
    return this.#open > 0;
  }

  /** Why the newest call was refused. Undefined when the call succeeded or failed for another reason. */
  get refusal(): Refusal | undefined {
    return this.#refusal;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  async #pass(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = '', headers } = request;
    // Each provider has its own place for the key.
    if (![url, ...Object.values(headers)].some((value) => value?.includes(this.key))) {
      const message = 'The API key is wrong. Use `{model_token}` in the profile of the agent.';
      response.writeHead(401, { 'content-type': 'application/json' });
      response.end(JSON.stringify({ error: { message } }));
      return;
    }
    const closed = new AbortController();
    this.#open += 1;
    response.once('close', () => {
      this.#open -= 1;
      closed.abort();
    });
    const answer = await this.#send(request, closed.signal);
    const { statusCode: status = 502 } = answer;
    response.writeHead(status, answer.headers);
    const isCounted = method === 'POST' && !COUNTS_TOKENS.test(url.replace(/\?.*/, ''));
    if (isCounted) this.#refusal = undefined;
    if (!isCounted || (status !== 429 && status !== 402)) {
      if (isCounted) this.#refusals = 0;
      // Models think for minutes before the first byte.
      response.flushHeaders();
      await pipeline(answer, response);
      return;
    }
    const body = await text(answer);
    this.#refusal = readRefusal(status, answer.headers['retry-after'], body);
    this.#refusals += 1;
    response.end(body);
    if (this.#refusal === undefined || this.#refusals < REFUSALS_MAX) return;
    this.#refusals = 0;
    this.onLastingRefusal?.(this.#refusal);
  }

  /** Repeats the call while the relay is unavailable. After an attempt without its answer, the key keeps it from sending the call twice. */
  async #send(request: IncomingMessage, signal: AbortSignal): Promise<IncomingMessage> {
    const { url: relayUrl, token, log } = this.#relay;
    const { host: _, ...headers } = request.headers;
    const body = await buffer(request);
    using awake = new AwakeTime();
    let keptKey: string | undefined;
    for (let attempt = 1; ; attempt += 1) {
      const key = keptKey ?? randomUUID();
      const options = {
        method: request.method,
        // The relay reads this place first, for all providers.
        headers: { ...headers, 'x-api-key': token() ?? '', 'idempotency-key': key },
        signal,
      };
      const answer = await ask(new URL(relayUrl + request.url), options, body).catch((cause: unknown) => {
        if (signal.aborted || !isCallWorthRepeating(undefined, awake.ms)) throw cause;
        return undefined;
      });
      if (answer !== undefined && !isCallWorthRepeating(answer, awake.ms)) return answer;
      if (answer?.headers[RELAY_ERROR_HEADER] === undefined) keptKey = key;
      answer?.destroy();
      log.info({ status: answer?.statusCode, attempt }, 'model relay unavailable, trying again');
      await wait(backoffMs(RETRY, attempt, Math.random()), undefined, { signal });
    }
  }
}

async function ask(url: URL, options: RequestOptions, body: Buffer): Promise<IncomingMessage> {
  const send = url.protocol === 'https:' ? requestHttps : requestHttp;
  const outgoing = send(url, { ...options, agent: false });
  // The relay may answer before it has read the whole body. Then the rest cannot be sent.
  outgoing.on('error', () => undefined);
  outgoing.end(body);
  const [answer] = (await once(outgoing, 'response')) as [IncomingMessage];
  return answer;
}

function readRefusal(status: number, retryAfter: string | undefined, body: string): Refusal | undefined {
  if (status === 402) return new AgentUnusable(paymentProblem(body));
  const endsAtMs = usageLimitEnd(
    `429 ${retryAfter === undefined ? '' : `retry-after: ${retryAfter}`}\n${body}`,
    Date.now(),
  );
  return endsAtMs === undefined ? undefined : new UsageLimitReached(endsAtMs);
}
