/**
 * Limits what one agent adds to the stream of all transcripts. Without this limit, one agent could push the transcripts of all others out of
 * the stream.
 */
const MIB = 1024 * 1024;

/** An agent can store this much at once. */
export const AGENT_TRANSCRIPT_BYTES_MAX = 32 * MIB;
/** The limit renews evenly in this time. So an agent that works for weeks keeps a transcript. */
export const AGENT_TRANSCRIPT_RENEWAL_MS = 24 * 60 * 60_000;

/** What the last part of a transcript says about its agent. */
export interface TranscriptUse {
  /** The bytes that counted towards the limit at `atMs`. */
  readonly bytes: number;
  readonly atMs: number;
  /** The last part is the notice that the limit is reached. */
  readonly endsWithNotice: boolean;
}

export type TranscriptDecision =
  | { readonly action: 'store' | 'store_notice'; readonly bytes: number }
  | { readonly action: 'reject' };

/**
 * Decides about a new part.
 * @param last undefined for an agent without a transcript
 */
export function limitTranscript(
  last: TranscriptUse | undefined,
  partBytes: number,
  nowMs: number,
): TranscriptDecision {
  const used = last === undefined ? 0 : bytesInUse(last, nowMs);
  const bytes = used + partBytes;
  if (bytes <= AGENT_TRANSCRIPT_BYTES_MAX) return { action: 'store', bytes };
  return last?.endsWithNotice ? { action: 'reject' } : { action: 'store_notice', bytes: used };
}

function bytesInUse({ bytes, atMs }: TranscriptUse, nowMs: number): number {
  const renewed = (Math.max(0, nowMs - atMs) / AGENT_TRANSCRIPT_RENEWAL_MS) * AGENT_TRANSCRIPT_BYTES_MAX;
  return Math.max(0, Math.ceil(bytes - renewed));
}
