import { type WebhookRequest } from '../domain/webhook-request.ts';
import { type WebhookResult } from '../domain/webhook-result.ts';

/** For the whole answer. n8n answers at once, unless a workflow is set to answer at its end. */
const TIMEOUT_MS = 10_000;
/** The sentences of n8n that matter are shorter. */
const ANSWER_BYTES_MAX = 4_096;

/** Sends one event. Every failure is a result. Follows no redirect, because it could lead to an address that no operator has set. */
export async function postEvent(
  { url, headers, method }: WebhookRequest,
  body: Uint8Array,
  { isN8n, signal }: { readonly isN8n: boolean; readonly signal: AbortSignal },
): Promise<WebhookResult> {
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  try {
    const response = await fetch(url, {
      method: method ?? 'POST',
      headers,
      body: Buffer.from(body),
      redirect: 'manual',
      signal: AbortSignal.any([signal, timeout]),
    });
    const answer = isN8n ? readN8n(response.status, await beginningOf(response)) : {};
    await response.body?.cancel().catch(() => undefined);
    return { kind: 'response', status: response.status, hasNoWorkflow: false, ...answer };
  } catch (cause) {
    if (timeout.aborted) return { kind: 'timeout' };
    return { kind: 'unreachable', error: codeOf(cause) };
  }
}

/** What n8n means. A proxy in front of it answers 404 too, but not in the form of n8n. */
function readN8n(status: number, text: string): { status?: number; hasNoWorkflow?: boolean } {
  // While n8n migrates its database, it answers every request with 200 and this sentence.
  if (status === 200 && text.startsWith('n8n is starting up')) return { status: 503 };
  if (status !== 404) return {};
  try {
    return { hasNoWorkflow: (JSON.parse(text) as { code?: unknown }).code === 404 };
  } catch {
    return {};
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
  const { code } = ((cause as Error).cause ?? cause) as { code?: unknown };
  return typeof code === 'string' ? code : 'the connection failed';
}
