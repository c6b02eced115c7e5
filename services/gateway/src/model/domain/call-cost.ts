/** What is booked for a model call: what the provider has reported, nothing, or an estimate. */
import { type RequestOf, type usage } from '@whoosh/contracts';
import { type AnswerReader, at, type Json } from '@whoosh/agent-profiles/providers';
import { isRecord } from '@whoosh/stdx';

export type CallCost = Omit<RequestOf<typeof usage.settleUsage>, 'id'>;

const NO_TOKENS: usage.TokenCounts = { input: 0, cache_read: 0, cache_write: 0, output: 0 };
export const NOT_SERVED: CallCost = { tokens: NO_TOKENS };

const BYTES_PER_TOKEN = 4;
/** Providers scale an image down, so its bytes say little about its tokens. */
const FILE_TOKENS_MAX = 1_600;
const FILE_FIELDS = new Set(['data', 'url', 'image_url', 'file_data']);
/** The output of an ordinary call. */
const OUTPUT_TOKENS = 1_000;
/** Most models generate at least at this speed, also while they think and send no text. */
const TOKENS_PER_SECOND = 30;
const THOUGHT_TOKENS_MAX = 4_000;
const OUTPUT_LIMITS = [
  'max_tokens',
  'max_completion_tokens',
  'max_output_tokens',
  'generationConfig.maxOutputTokens',
];

export interface RequestSize {
  readonly input: number;
  readonly outputMax: number;
}

/** The tokens of a request, as far as its bytes tell. */
export function sizeOf(body: Json): RequestSize {
  let bytes = 0;
  const open: [string, unknown][] = [['', body]];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const [name, value] = next;
    if (typeof value === 'string') {
      const most = FILE_FIELDS.has(name) ? FILE_TOKENS_MAX * BYTES_PER_TOKEN : Infinity;
      bytes += name.length + Math.min(value.length, most);
    } else if (Array.isArray(value) || isRecord(value)) {
      for (const entry of Object.entries(value)) open.push(entry);
    }
  }
  const limits = OUTPUT_LIMITS.map((path) => at(body, path)).filter(
    (one): one is number => Number.isInteger(one) && Number(one) > 0,
  );
  return { input: Math.ceil(bytes / BYTES_PER_TOKEN), outputMax: Math.min(...limits) };
}

/**
 * The tokens to reserve before a call. Agents send the whole conversation with each call, so most of it is in the provider's cache. A higher
 * estimate would stop agents long before their budget is used up.
 */
export function reservedTokens({ input, outputMax }: RequestSize): usage.TokenCounts {
  return { ...NO_TOKENS, cache_read: input, output: Math.min(OUTPUT_TOKENS, outputMax) };
}

export interface EndedCall {
  readonly size: RequestSize;
  /** Undefined when none has begun. */
  readonly answer:
    | Pick<AnswerReader, 'hasError' | 'hasOutput' | 'outputBytes' | 'usage' | 'isUsageFinal'>
    | undefined;
  /** Set when the agent or the gateway has ended the call: how long the provider had it. */
  readonly cutAfterMs: number | undefined;
}

/** A provider charges for a call that its client ends. So an agent cannot save budget by ending its calls early. */
export function costOf({ size, answer, cutAfterMs }: EndedCall): CallCost {
  const { input, cache_read = 0, cache_write = 0, output = 0, ...more } = answer?.usage ?? {};
  if (answer?.isUsageFinal === true && (answer.hasOutput || !answer.hasError || output > 0)) {
    return { ...more, tokens: { input: input ?? 0, cache_read, cache_write, output } };
  }
  if (answer?.hasOutput !== true && (cutAfterMs === undefined || answer?.hasError === true))
    return NOT_SERVED;
  const thought = Math.min(THOUGHT_TOKENS_MAX, ((cutAfterMs ?? 0) / 1_000) * TOKENS_PER_SECOND);
  const guessed = Math.min(
    size.outputMax,
    Math.ceil(Math.max((answer?.outputBytes ?? 0) / BYTES_PER_TOKEN, thought)),
  );
  // Without a report, no part of the request counts as cached.
  const tokens = { input: input ?? size.input, cache_read, cache_write, output: Math.max(output, guessed) };
  return { ...more, tokens, is_estimate: true };
}
