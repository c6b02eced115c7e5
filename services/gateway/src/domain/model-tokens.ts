/** Counts the tokens of a model call from the provider's response, while it passes through. */
import { type usage } from '@whoosh/contracts';
import { createParser, type EventSourceParser } from 'eventsource-parser';
import { type UnreportedCall, unreportedTokens } from './unreported-tokens.ts';
import { type ModelApi } from './model-api.ts';

type Json = Readonly<Record<string, unknown>>;

export const NO_TOKENS: usage.TokenCounts = { input: 0, cache_read: 0, cache_write: 0, output: 0 };

/** A longer event or document is not read. Then the estimate counts. */
const COUNTED_CHARACTERS_MAX = 32 * 1024 * 1024;

/** The names of the counts in each API. `total` contains the cached tokens where `includesCache` is true. */
const FIELDS = {
  messages: {
    usage: ['message.usage', 'usage'],
    total: ['input_tokens'],
    includesCache: false,
    cacheRead: 'cache_read_input_tokens',
    cacheWrite: 'cache_creation_input_tokens',
    output: ['output_tokens'],
  },
  chat: {
    usage: ['usage'],
    total: ['prompt_tokens'],
    includesCache: true,
    cacheRead: 'prompt_tokens_details.cached_tokens',
    cacheWrite: 'prompt_tokens_details.cache_write_tokens',
    output: ['completion_tokens'],
  },
  responses: {
    usage: ['response.usage', 'usage'],
    total: ['input_tokens'],
    includesCache: true,
    cacheRead: 'input_tokens_details.cached_tokens',
    cacheWrite: 'input_tokens_details.cache_write_tokens',
    output: ['output_tokens'],
  },
  gemini: {
    usage: ['usageMetadata'],
    total: ['promptTokenCount', 'toolUsePromptTokenCount'],
    includesCache: true,
    cacheRead: 'cachedContentTokenCount',
    cacheWrite: '',
    output: ['candidatesTokenCount', 'thoughtsTokenCount'],
  },
} as const satisfies Record<ModelApi, unknown>;

function at(value: unknown, path: string): unknown {
  return path.split('.').reduce<unknown>((inner, name) => (inner as Json | null | undefined)?.[name], value);
}

function countAt(value: unknown, path: string): number | undefined {
  const count = at(value, path);
  return Number.isSafeInteger(count) && (count as number) >= 0 ? (count as number) : undefined;
}

function sumAt(value: unknown, paths: readonly string[]): number | undefined {
  const counts = paths.map((path) => countAt(value, path)).filter((one) => one !== undefined);
  return counts.length === 0 ? undefined : counts.reduce((sum, one) => sum + one, 0);
}

/** The counts in one event or document. The last event of a stream has the final ones. */
function tokensIn(api: ModelApi, event: unknown): Partial<usage.TokenCounts> | undefined {
  const { includesCache, ...fields } = FIELDS[api];
  const found = fields.usage.map((path) => at(event, path)).find((one) => typeof one === 'object' && one);
  if (!found) return undefined;
  const total = sumAt(found, fields.total);
  const cacheRead = countAt(found, fields.cacheRead);
  const cacheWrite = countAt(found, fields.cacheWrite);
  const output = sumAt(found, fields.output);
  const cached = includesCache ? (cacheRead ?? 0) + (cacheWrite ?? 0) : 0;
  return {
    ...(total !== undefined && { input: Math.max(0, total - cached) }),
    ...(cacheRead !== undefined && { cache_read: cacheRead }),
    ...(cacheWrite !== undefined && { cache_write: cacheWrite }),
    ...(output !== undefined && { output }),
  };
}

/** The generated text in the events of all APIs. Events that repeat it at the end have no `delta`. */
const GENERATED_TEXT =
  /"(?:text|content|thinking|reasoning|reasoning_content|refusal|partial_json|arguments|delta)":\s*"((?:[^"\\]|\\.)*)"/g;

/** Reads a response in pieces: Server-Sent Events, or one JSON document. */
export class TokenCounter {
  readonly #api: ModelApi;
  readonly #isEventStream: boolean;
  readonly #decoder = new TextDecoder();
  readonly #events: EventSourceParser = createParser({
    maxBufferSize: COUNTED_CHARACTERS_MAX,
    onEvent: ({ data }) => this.#readEvent(data),
    // The parser stops at an event that is too long, but the counts can follow in a later one.
    onError: ({ type }) => {
      if (type === 'max-buffer-size-exceeded') this.#events.reset();
    },
  });
  #document = '';
  #isTooLong = false;
  #counts: Partial<usage.TokenCounts> | undefined;
  /** The Messages API reports its first counts before it generates text. */
  #areCountsFinal = false;
  #textBytes = 0;

  constructor(api: ModelApi, contentType: string | undefined) {
    this.#api = api;
    this.#isEventStream = contentType?.startsWith('text/event-stream') ?? false;
  }

  add(chunk: Uint8Array): void {
    const text = this.#decoder.decode(chunk, { stream: true });
    if (this.#isEventStream) {
      this.#events.feed(text);
      return;
    }
    this.#isTooLong ||= this.#document.length + text.length > COUNTED_CHARACTERS_MAX;
    this.#document = this.#isTooLong ? '' : this.#document + text;
  }

  /**
   * The tokens of the call: the final counts of the provider, or an estimate without them. Some clients disconnect right after the last
   * event, so it does not matter whether the response has arrived completely.
   */
  finish(call: Omit<UnreportedCall, 'textBytes' | 'counts'>): usage.TokenCounts {
    if (this.#isEventStream) {
      // The last event counts even if the blank line after it has not arrived.
      this.#events.feed('\n\n');
    } else {
      this.#textBytes = Buffer.byteLength(this.#document);
      this.#read(this.#document);
    }
    if (this.#areCountsFinal) return { ...NO_TOKENS, ...this.#counts };
    return unreportedTokens({ ...call, textBytes: this.#textBytes, counts: this.#counts });
  }

  #readEvent(data: string): void {
    if (this.#api === 'gemini' || data.includes('"delta"')) {
      for (const [, text = ''] of data.matchAll(GENERATED_TEXT)) this.#textBytes += Buffer.byteLength(text);
    }
    if (data.includes('"usage')) this.#read(data);
  }

  #read(text: string): void {
    let parsed: unknown;
    try {
      parsed = JSON.parse(text);
    } catch {
      return;
    }
    // Without `alt=sse`, Gemini sends the events of a stream as one array.
    for (const event of Array.isArray(parsed) ? (parsed as unknown[]) : [parsed]) {
      const counts = tokensIn(this.#api, event);
      if (counts === undefined) continue;
      this.#counts = { ...this.#counts, ...counts };
      this.#areCountsFinal = counts.output !== undefined && at(event, 'message.usage') === undefined;
    }
  }
}
