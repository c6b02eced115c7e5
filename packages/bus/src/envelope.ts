import { parseJson } from '@whoosh/stdx';
import * as z from 'zod';
import { CallError, type CallContract, ERROR_CODES } from '@whoosh/contracts';
import { classifyFailure } from '@whoosh/contracts/failures';

const WireError = z.object({
  code: z.enum(ERROR_CODES),
  message: z.string(),
  details: z.record(z.string(), z.unknown()).optional(),
});
export type WireError = z.infer<typeof WireError>;

const Envelope = z.union([z.object({ ok: z.unknown() }), z.object({ error: WireError })]);

const ISSUES_TEXT_MAX = 1_000;
const CONFLICT =
  'The request conflicts with another one, or refers to a row that is not stored yet. Try again in a few seconds.';

/**
 * The error that the caller gets. A CallError was written for the caller and passes through. Other errors may contain a query,
 * a path or a token, so the caller gets a fixed sentence. It says `unavailable` when the same request can succeed later.
 */
export function toWireError(cause: unknown): WireError {
  if (!(cause instanceof CallError)) {
    const failure = classifyFailure(cause);
    if (failure.class === 'source_failed' && failure.needsProbe !== true) {
      return { code: 'unavailable', message: CONFLICT };
    }
    if (failure.class !== 'invalid' || failure.needsProbe === true) {
      return {
        code: 'unavailable',
        message: `${failure.dependency ?? 'a dependency'} is unavailable, try again later`,
      };
    }
    return { code: 'internal', message: 'the service failed to handle the request' };
  }
  const { code, message, details } = cause;
  return details === undefined ? { code, message } : { code, message, details };
}

/** Parses a request by its contract. Throws `invalid_argument` with the invalid fields. */
export function decodeRequest<Request, Reply>(contract: CallContract<Request, Reply>, text: string): Request {
  const value = parseJson(text);
  // In JSON both are escape sequences. So most requests need no further check.
  const invalid = text.includes(String.raw`\u`) ? invalidText(value, '') : undefined;
  if (invalid !== undefined) {
    throw new CallError(
      'invalid_argument',
      `${invalid}: contains a character that cannot be stored (NUL or half a surrogate pair)`,
    );
  }
  const parsed = contract.request.safeParse(value);
  if (parsed.success) return parsed.data;
  const message = z.prettifyError(parsed.error).slice(0, ISSUES_TEXT_MAX);
  throw new CallError('invalid_argument', message, { cause: parsed.error });
}

/** The path of the first text that PostgreSQL cannot store, such as `labels[2]`. */
function invalidText(value: unknown, path: string): string | undefined {
  if (typeof value === 'string')
    return value.includes('\0') || !value.isWellFormed() ? path || 'the request' : undefined;
  if (typeof value !== 'object' || value === null) return undefined;
  for (const [name, member] of Object.entries(value)) {
    const at = Array.isArray(value) ? `${path}[${name}]` : path === '' ? name : `${path}.${name}`;
    const found = invalidText(name, at) ?? invalidText(member, at);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Encodes a reply by its contract. An invalid reply is a bug of the service. */
export function encodeReply<Request, Reply>(contract: CallContract<Request, Reply>, reply: Reply): string {
  const parsed = contract.reply.safeParse(reply);
  if (!parsed.success)
    throw new Error(`The reply does not match the contract ${contract.name}.`, { cause: parsed.error });
  return JSON.stringify({ ok: parsed.data });
}

/** Parses a reply on the caller's side. Throws the CallError of the service. */
export function decodeReply<Request, Reply>(contract: CallContract<Request, Reply>, text: string): Reply {
  const envelope = Envelope.safeParse(parseJson(text));
  if (!envelope.success) {
    throw new CallError('internal', `The message is not a reply to ${contract.name}.`, {
      cause: envelope.error,
    });
  }
  if ('error' in envelope.data) {
    const { code, message, details } = envelope.data.error;
    throw new CallError(code, message, { service: contract.service, ...(details && { details }) });
  }
  const reply = contract.reply.safeParse(envelope.data.ok);
  if (reply.success) return reply.data;
  throw new CallError('internal', `The reply does not match the contract ${contract.name}.`, {
    cause: reply.error,
  });
}
