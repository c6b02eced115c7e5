import { setTimeout as wait } from 'node:timers/promises';
import { type NewDeadLetter } from '@whoosh/bus';
import { type AdvisoryLock } from '@whoosh/db';
import { type Backoff, backoffCeilingMs, parseRetryAfterMs } from '@whoosh/stdx';
import { fetchThroughProxy } from '@whoosh/lifecycle/http-client';
import { type SlurpServer } from '../config.ts';
import { ATTEMPTS_MAX, FailingDocuments } from '../domain/failing-documents.ts';
import { type Parts } from '../parts.ts';
import * as documents from '../store/forwarded-documents.ts';

interface ForwardDependencies extends Parts {
  readonly server: SlurpServer;
  /** One replica at a time sends documents. */
  readonly lock: AdvisoryLock;
  /** How often it looks for new documents. */
  readonly checkMs?: number | undefined;
  /** Between two attempts for a document, or for the server while it is unavailable. */
  readonly retry?: Backoff | undefined;
}

const CHECK_MS = 5_000;
const TIMEOUT_MS = 10_000;
const RETRY = { baseMs: 1_000, maxMs: 5 * 60_000 };
const RETRY_AFTER_MAX_MS = 3_600_000;
/** These answers say nothing about the document, such as a wrong token or too many requests. */
const NOT_ABOUT_THE_DOCUMENT = new Set([401, 403, 404, 407, 429, 503]);
const STATUS_TIMEOUT = 408;
/** The server had the request, and ended or was silent. The document can be the reason. */
const LOST_ANSWERS = new Set(['ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET']);
/** Names these documents in dead letters. */
const DEAD_LETTERS_OF = 'council-documents';

type Result = {
  readonly kind: 'stored' | 'rejected' | 'failed' | 'unavailable';
  readonly reason: string;
  readonly retryAfterMs?: number | undefined;
};

/**
 * Sends each document to another SLURP server. The versions of a document arrive in their order, so that its newest version is ours. While
 * the server is unavailable, all documents wait. One that the server rejects, or fails to handle several times, becomes a dead letter.
 */
export function forwardDocuments(deps: ForwardDependencies) {
  const { bus, db, server, metrics, lock, log, checkMs = CHECK_MS, retry = RETRY } = deps;
  return async (signal: AbortSignal): Promise<void> => {
    const failing = new FailingDocuments(retry);
    let failures = 0;
    while (!signal.aborted) {
      const document = (await lock.tryAcquire())
        ? await documents.next(db, failing.waiting(performance.now()))
        : undefined;
      if (document === undefined) {
        await wait(checkMs, undefined, { signal });
        continue;
      }
      const { kind, reason, retryAfterMs = 0 } = await submit(server, document, signal);
      if (signal.aborted) return;
      metrics.documentsForwarded.inc({ result: kind });
      const { ucxl_address } = document;
      const next = kind === 'failed' ? failing.failed(ucxl_address, performance.now()) : undefined;
      if (next === 'retry') {
        log.warn({ ucxl_address, reason }, 'document not handled by SLURP, trying it again later');
        continue;
      }
      if (kind === 'unavailable' || next === 'too many') {
        failures += 1;
        const waitMs = Math.max(
          backoffCeilingMs(retry, failures),
          Math.min(retryAfterMs, RETRY_AFTER_MAX_MS),
        );
        log.warn(
          { ucxl_address, reason, failures, wait_ms: waitMs },
          'document not sent to SLURP, trying again',
        );
        await wait(waitMs, undefined, { signal });
        continue;
      }
      failures = 0;
      if (kind !== 'failed') failing.taken(ucxl_address);
      if (kind !== 'stored') {
        log.warn({ ucxl_address, reason }, 'document not accepted by SLURP, stored as dead letter');
        await bus.storeDeadLetter(deadLetterOf(document, { kind, reason }));
      }
      await documents.save(db, document.id, kind === 'stored' ? null : reason);
    }
  };
}

/** Its body is the request, so that an operator can send it by hand. */
function deadLetterOf({ id, ...body }: documents.Document, { kind, reason }: Result): NewDeadLetter {
  return {
    consumer: DEAD_LETTERS_OF,
    subject: body.ucxl_address,
    headers: {},
    body: new TextEncoder().encode(JSON.stringify(body)),
    reason,
    attempts: kind === 'failed' ? ATTEMPTS_MAX : 1,
    key: id,
  };
}

async function submit(
  { url, token }: SlurpServer,
  document: documents.Document,
  signal: AbortSignal,
): Promise<Result> {
  const { ucxl_address, media_type, content } = document;
  try {
    const response = await fetchThroughProxy(`${url.replace(/\/+$/, '')}/api/v1/slurp/submit`, {
      method: 'POST',
      headers: {
        'Content-Type': 'application/json',
        // A repeated request has no second effect.
        'Idempotency-Key': document.id,
        ...(token !== undefined && { Authorization: `Bearer ${token}` }),
      },
      body: JSON.stringify({ ucxl_address, media_type, content }),
      redirect: 'manual',
      signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]),
    });
    await response.body?.cancel();
    const { status } = response;
    const reason = `SLURP answered ${status}.`;
    if (status >= 200 && status < 300) return { kind: 'stored', reason };
    const retryAfterMs = parseRetryAfterMs(response.headers.get('retry-after'), Date.now());
    if (status < 400 || NOT_ABOUT_THE_DOCUMENT.has(status))
      return { kind: 'unavailable', reason, retryAfterMs };
    return { kind: status < 500 && status !== STATUS_TIMEOUT ? 'rejected' : 'failed', reason };
  } catch (cause) {
    const { code } = ((cause as Error).cause ?? cause) as { code?: unknown };
    if ((cause as Error).name === 'TimeoutError')
      return { kind: 'failed', reason: `SLURP did not answer within ${TIMEOUT_MS / 1_000} s.` };
    if (typeof code === 'string' && LOST_ANSWERS.has(code))
      return { kind: 'failed', reason: `SLURP closed the connection without an answer: ${code}.` };
    return { kind: 'unavailable', reason: `SLURP cannot be reached: ${String(code ?? cause)}.` };
  }
}
