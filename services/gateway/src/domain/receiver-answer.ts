/** What a receiver means by the body of its answer. */
import * as z from 'zod';
import { cleanText, parseJson, withoutControls } from '@whoosh/stdx';
import { type Receiver, type WebhookRequest } from './webhook-request.ts';
import { type WebhookResponse } from './webhook-result.ts';

const REASON_CHARACTERS_MAX = 200;
/** A shorter part of an address is a word such as `hooks`. */
const SECRET_CHARACTERS_MIN = 8;
/** A chat answers so when its webhook, room or token is gone, or when it will never accept this message. */
const FINAL: ReadonlySet<number> = new Set([400, 401, 403, 404, 410, 413]);
const NEW_TOKEN = 'The token has expired or was revoked. Put a new one into WHOOSH_RECEIVERS.';

const Words = z.string().optional().catch(undefined);
const Amount = z.number().nonnegative().optional().catch(undefined);
/** Discord, Mattermost and n8n send `message`, ntfy sends `error`, and Matrix `errcode` beside it. Slack sends plain text. */
const ErrorBody = z.object({
  code: Amount,
  errcode: Words,
  error: Words,
  message: Words,
  retry_after: Amount,
  retry_after_ms: Amount,
});

export interface Answer {
  readonly status: number;
  readonly text: string;
  /** From the header. */
  readonly retryAfterMs?: number | undefined;
}

export function readAnswer(
  { isN8n, chat }: Pick<Receiver, 'isN8n' | 'chat'>,
  request: WebhookRequest,
  { status, text, retryAfterMs }: Answer,
): WebhookResponse {
  const body = ErrorBody.safeParse(parseJson(text)).data;
  const said = [body?.errcode, body?.message ?? body?.error].filter(Boolean).join(': ');
  // A page of HTML comes from a proxy, and its beginning tells nothing.
  const isPage = text.trimStart().startsWith('<');
  const reason = toReason(body === undefined && !isPage ? text : said, request);
  // The proxy in front of a company's own chat also answers 404 while the chat restarts, but not in the chat's form.
  const isFromChat = chat === 'slack' || chat === 'discord' ? !isPage : chat !== undefined && said !== '';
  return {
    kind: 'response',
    // While n8n migrates its database, it answers every request with 200 and this sentence.
    status: isN8n && status === 200 && text.startsWith('n8n is starting up') ? 503 : status,
    hasNoWorkflow: isN8n && status === 404 && body?.code === 404,
    isFinal: isFromChat && FINAL.has(status),
    reason: body?.errcode === 'M_UNKNOWN_TOKEN' ? `${reason} ${NEW_TOKEN}` : reason,
    retryAfterMs: retryAfterMs ?? body?.retry_after_ms ?? (body?.retry_after ?? 0) * 1_000,
  };
}

/** Some receivers repeat the address or the token that they reject. */
function toReason(text: string, { url, headers }: WebhookRequest): string {
  const { pathname, search, searchParams } = new URL(url);
  const line = [
    ...`${pathname}${search} ${headers['Authorization'] ?? ''}`.split(/[/?&= ]/),
    ...searchParams.values(),
  ]
    .filter((part) => part.length >= SECRET_CHARACTERS_MIN)
    .reduce((rest, secret) => rest.replaceAll(secret, '***'), withoutControls(text))
    .replaceAll(/\s+/g, ' ')
    .trim();
  return line && cleanText(line.slice(0, REASON_CHARACTERS_MAX)).replace(/(?<![.!?])$/, '.');
}
