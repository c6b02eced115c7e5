import { fetchThroughProxy } from '@whoosh/lifecycle/http-client';
import { parseRetryAfterMs } from '@whoosh/stdx';
import { readAnswer } from '../domain/receiver-answer.ts';
import { type Receiver, type WebhookRequest } from '../domain/webhook-request.ts';
import { type WebhookResult } from '../domain/webhook-result.ts';

/** For the whole answer. n8n answers at once, unless a workflow is set to answer at its end. */
const TIMEOUT_MS = 10_000;
/** The reasons of receivers are shorter. */
const ANSWER_BYTES_MAX = 4_096;

/** Sends one event. Every failure is a result. Follows no redirect, because it could lead to an address that no operator has set. */
export async function postEvent(
  { url, headers, method }: WebhookRequest,
  body: Uint8Array,
  { receiver, signal }: { readonly receiver: Pick<Receiver, 'isN8n' | 'chat'>; readonly signal: AbortSignal },
): Promise<WebhookResult> {
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  try {
    const response = await fetchThroughProxy(url, {
      method: method ?? 'POST',
      headers,
      body: Buffer.from(body),
      redirect: 'manual',
      signal: AbortSignal.any([signal, timeout]),
    });
    const { status, ok } = response;
    // The status of an error counts also when its body breaks off.
    const text = !ok
      ? await beginningOf(response).catch(() => '')
      : receiver.isN8n
        ? await beginningOf(response)
        : '';
    await response.body?.cancel().catch(() => undefined);
    const retryAfterMs = parseRetryAfterMs(response.headers.get('retry-after'), Date.now());
    return readAnswer(receiver, { url, headers }, { status, text, retryAfterMs });
  } catch (cause) {
    if (timeout.aborted) return { kind: 'timeout' };
    return { kind: 'unreachable', error: codeOf(cause) };
  }
}

async function beginningOf(response: Response): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  const reader = response.body?.getReader();
  for (let part = await reader?.read(); part?.value !== undefined; part = await reader?.read()) {
    chunks.push(part.value);
    bytes += part.value.length;
    if (bytes >= ANSWER_BYTES_MAX) break;
  }
  reader?.releaseLock();
  return Buffer.concat(chunks).toString('utf8');
}

/** The code of the error only: messages can contain the address, and the address a secret. */
function codeOf(cause: unknown): string {
  const { code, statusCode } = ((cause as Error).cause ?? cause) as { code?: unknown; statusCode?: number };
  if (code === 'ERR_PROXY_TUNNEL' && statusCode) return `the proxy answered ${statusCode}`;
  return typeof code === 'string' ? code : 'the connection failed';
}
