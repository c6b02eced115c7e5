import { errors, type NatsConnection } from '@nats-io/transport-node';
import { type CallContract, CallError, ERRORS, HEADERS, type Principal } from '@whoosh/contracts';
import { assertNoTransaction } from '@whoosh/lifecycle';
import { inSpan, type SpanOptions } from '@whoosh/lifecycle/telemetry';
import { identityHeaders } from './call-identity.ts';
import { type BusOptions } from './connect.ts';
import { decodeReply, toWireError } from './envelope.ts';
import { type BusMetrics } from './metrics.ts';
import { headersOf } from './nats-headers.ts';
import { isPermissionViolation } from './permission-violation.ts';

/** How long the caller waits. The service may stop working after this time. */
export const TIMEOUT_HEADER = 'Whoosh-Timeout-Ms';
const TIMEOUT_MS_DEFAULT = 5_000;

export interface CallOptions {
  readonly timeoutMs?: number | undefined;
  readonly principal?: Principal | undefined;
  readonly idempotencyKey?: string | undefined;
  readonly requestId?: string | undefined;
  readonly causationId?: string | undefined;
}

interface CallerOptions {
  readonly connection: NatsConnection;
  readonly metrics: BusMetrics;
  readonly identity: Principal | undefined;
  readonly callSecrets: BusOptions['callSecrets'];
}

/** Makes one call on `subject` and waits for the reply, at most `timeoutMs`. */
export async function makeCall<Request, Reply>(
  { connection, metrics, identity, callSecrets }: CallerOptions,
  subject: string,
  contract: CallContract<Request, Reply>,
  request: Request,
  options: CallOptions,
): Promise<Reply> {
  assertNoTransaction(`the call ${contract.name}`);
  const { timeoutMs = TIMEOUT_MS_DEFAULT, principal = identity } = options;
  const body = JSON.stringify(request);
  try {
    const reply = await inSpan(`call ${contract.name}`, callSpan(contract, 'client'), async () => {
      const headers = headersOf({
        ...identityHeaders(principal, { subject, body }, callSecrets ?? []),
        [HEADERS.idempotencyKey]: options.idempotencyKey,
        [HEADERS.requestId]: options.requestId,
        [HEADERS.causationId]: options.causationId,
        [TIMEOUT_HEADER]: String(timeoutMs),
      });
      const answer = await connection
        .request(subject, body, { timeout: timeoutMs, headers })
        .catch((cause: unknown) => {
          throw callFailure(contract, cause);
        });
      return decodeReply(contract, answer.string());
    });
    metrics.requests.inc({ call: contract.name, outcome: 'ok' });
    return reply;
  } catch (cause) {
    const outcome = cause instanceof CallError ? cause.code : 'internal';
    metrics.requests.inc({ call: contract.name, outcome });
    throw cause;
  }
}

const HTTP_SERVER_ERROR_MIN = 500;

/** The span of a call, on both sides. A service that rejects a request, for example with `not_found`, works: this is no error. */
export function callSpan({ name, service }: CallContract, kind: 'client' | 'server'): SpanOptions {
  return {
    kind,
    attributes: { 'rpc.system': 'nats', 'rpc.service': service, 'rpc.method': name },
    isError: (cause) => ERRORS[toWireError(cause).code].http >= HTTP_SERVER_ERROR_MIN,
  };
}

function callFailure({ name, service }: CallContract, cause: unknown): CallError {
  const reason = cause instanceof errors.RequestError ? cause.cause : cause;
  if (cause instanceof errors.RequestError && cause.isNoResponders()) {
    return new CallError(
      'unavailable',
      `No service answers the call ${name}. Check that ${service} runs and is connected to NATS.`,
      { cause, service },
    );
  }
  if (isPermissionViolation(cause)) {
    return new CallError(
      'permission_denied',
      `The NATS user of this process may not make the call ${name}. Name this service in \`callers\` of its definition, and update the configuration of nats-server.`,
      { cause, service },
    );
  }
  if (cause instanceof errors.TimeoutError || reason instanceof errors.TimeoutError) {
    return new CallError(
      'deadline_exceeded',
      `The service ${service} did not answer the call ${name} in time.`,
      { cause, service },
    );
  }
  if (cause instanceof errors.InvalidArgumentError) {
    return new CallError(
      'too_large',
      `The request of the call ${name} is larger than max_payload of the NATS server.`,
      {
        cause,
        service,
      },
    );
  }
  return new CallError('unavailable', `The call ${name} failed, because the connection to NATS was lost.`, {
    cause,
    service,
  });
}
