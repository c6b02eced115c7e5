import { type Msg, type NatsConnection, type Subscription } from '@nats-io/transport-node';
import {
  type CallContract,
  CallError,
  ERRORS,
  HEADERS,
  type Principal,
  type ReplyOf,
  type RequestOf,
} from '@whoosh/contracts';
import { inSpan, type Log, withRemoteTrace } from '@whoosh/lifecycle/telemetry';
import { identityOf } from './call-identity.ts';
import { callSpan, TIMEOUT_HEADER } from './caller.ts';
import { type BusOptions } from './connect.ts';
import { decodeRequest, encodeReply, toWireError } from './envelope.ts';
import { type BusMetrics } from './metrics.ts';
import { headersOf, recordOf, withoutLineBreaks } from './nats-headers.ts';

export interface CallContext {
  /** The identity of the caller, as the gateway verified it. */
  readonly principal?: Principal;
  readonly idempotencyKey?: string;
  readonly requestId?: string;
  readonly causationId?: string;
  /** Aborts when the caller stops waiting. */
  readonly signal: AbortSignal;
}

export type CallHandler<Request, Reply> = (request: Request, context: CallContext) => Promise<Reply>;

/** The handler of this call, as in `HandlerOf<typeof tasks.getTask>`. */
export type HandlerOf<Contract> = CallHandler<RequestOf<Contract>, ReplyOf<Contract>>;

/** The counters of one call, for `$SRV.STATS`. */
export interface EndpointStats {
  readonly name: string;
  readonly subject: string;
  requests: number;
  errors: number;
  lastError: string;
  processingMs: number;
}

/** Rejects further calls. Their callers would stop waiting before the reply. */
const IN_FLIGHT_MAX = 512;
const TIMEOUT_MS_DEFAULT = 5_000;
const TIMEOUT_MS_MAX = 600_000;
const ERROR_HEADER_MAX = 200;

interface CallServerOptions {
  readonly connection: NatsConnection;
  readonly service: string;
  readonly log: Log;
  readonly metrics: BusMetrics;
  readonly callSecrets: BusOptions['callSecrets'];
}

/** Serves calls. The replicas of a service form one queue group, so each call reaches one of them. */
export class CallServer {
  readonly endpoints: EndpointStats[] = [];
  readonly #options: CallServerOptions;
  readonly #subscriptions: Subscription[] = [];
  readonly #inFlight = new Set<Promise<void>>();

  constructor(options: CallServerOptions) {
    this.#options = options;
  }

  serve<Request, Reply>(
    subject: string,
    contract: CallContract<Request, Reply>,
    handler: CallHandler<Request, Reply>,
  ): void {
    const { connection, service, log } = this.#options;
    const stats: EndpointStats = {
      name: contract.name.replaceAll('.', '-'),
      subject,
      requests: 0,
      errors: 0,
      lastError: '',
      processingMs: 0,
    };
    this.endpoints.push(stats);
    const callback = (failure: Error | null, message: Msg) => {
      if (failure) {
        log.error({ err: failure, call: contract.name }, 'subscription failed');
        return;
      }
      const answer = withRemoteTrace(message.headers?.get('traceparent'), () =>
        this.#serveCall(contract, handler, message, stats),
      ).finally(() => this.#inFlight.delete(answer));
      this.#inFlight.add(answer);
    };
    this.#subscriptions.push(connection.subscribe(subject, { queue: service, callback }));
  }

  async #serveCall<Request, Reply>(
    contract: CallContract<Request, Reply>,
    handler: CallHandler<Request, Reply>,
    message: Msg,
    stats: EndpointStats,
  ): Promise<void> {
    const startedAt = performance.now();
    let outcome = 'ok';
    try {
      if (this.#inFlight.size >= IN_FLIGHT_MAX)
        throw new CallError(
          'resource_exhausted',
          'The service handles too many calls at once. Try again later.',
        );
      const headers = recordOf(message.headers);
      const text = await inSpan(`serve ${contract.name}`, callSpan(contract, 'server'), async () => {
        const body = message.string();
        const principal = identityOf(
          headers,
          { subject: message.subject, body },
          this.#options.callSecrets ?? [],
        );
        if (contract.needsIdentity && principal === undefined) {
          throw new CallError(
            'unauthenticated',
            `The call ${contract.name} needs the identity of its caller.`,
          );
        }
        const request = decodeRequest(contract, body);
        return encodeReply(contract, await handler(request, contextOf(headers, principal)));
      });
      respond(message, text);
    } catch (cause) {
      const error = toWireError(cause);
      outcome = error.code;
      if (error.code === 'internal')
        this.#options.log.error({ err: cause, call: contract.name }, 'call failed');
      stats.errors += 1;
      stats.lastError = `${error.code}: ${error.message}`.slice(0, ERROR_HEADER_MAX);
      // NATS tools read the error from the headers (NATS ADR-32).
      const headers = headersOf({
        [HEADERS.errorCode]: String(ERRORS[error.code].nats),
        [HEADERS.error]: withoutLineBreaks(error.message).slice(0, ERROR_HEADER_MAX),
      });
      message.respond(JSON.stringify({ error }), { headers });
    } finally {
      const elapsedMs = performance.now() - startedAt;
      stats.requests += 1;
      stats.processingMs += elapsedMs;
      this.#options.metrics.answerSeconds.observe({ call: contract.name, outcome }, elapsedMs / 1_000);
    }
  }

  /** Accepts no new calls and waits for the replies of the current ones. */
  async stop(): Promise<void> {
    await Promise.all(this.#subscriptions.map((subscription) => drained(subscription)));
    await Promise.all(this.#inFlight);
  }
}

/** Resolves at once when the connection is closed. */
async function drained(subscription: Subscription): Promise<void> {
  if (subscription.isClosed()) return;
  await subscription.drain().catch(() => undefined);
}

function respond(message: Msg, text: string): void {
  try {
    message.respond(text);
  } catch (cause) {
    throw new CallError('too_large', 'The reply is larger than max_payload of the NATS server.', { cause });
  }
}

function contextOf(headers: Readonly<Record<string, string>>, principal: Principal | undefined): CallContext {
  const timeoutMs = Number(headers[TIMEOUT_HEADER] ?? TIMEOUT_MS_DEFAULT);
  const waits =
    Number.isInteger(timeoutMs) && timeoutMs > 0 ? Math.min(timeoutMs, TIMEOUT_MS_MAX) : TIMEOUT_MS_DEFAULT;
  const idempotencyKey = headers[HEADERS.idempotencyKey];
  const requestId = headers[HEADERS.requestId];
  const causationId = headers[HEADERS.causationId];
  const endsAtMs = performance.now() + waits;
  let signal: AbortSignal | undefined;
  return {
    // Few handlers read the signal, and each one keeps a timer until its end.
    get signal() {
      return (signal ??= AbortSignal.timeout(Math.max(0, Math.ceil(endsAtMs - performance.now()))));
    },
    ...(principal !== undefined && { principal }),
    ...(idempotencyKey !== undefined && { idempotencyKey }),
    ...(requestId !== undefined && { requestId }),
    ...(causationId !== undefined && { causationId }),
  };
}
