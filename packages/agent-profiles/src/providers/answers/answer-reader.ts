import { type usage } from '@whoosh/contracts';
import { type Instant, parseJson } from '@whoosh/stdx';
import { createParser, type EventSourceParser } from 'eventsource-parser';
import { classify, errorIn, type Failure } from './classify.ts';
import { at, type Headers, textAt } from './json.ts';
import { isModelName, type ReportedUsage, usageIn } from './reported-usage.ts';

/** A longer event or document is not read. */
const CHARACTERS_MAX = 32 * 1024 * 1024;

/** The generated text in all APIs. */
const GENERATED_TEXT =
  /"(?:text|content|thinking|reasoning|reasoning_content|refusal|partial_json|arguments|delta)":\s*"((?:[^"\\]|\\.){0,100000})/g;
const OUTPUT_EVENTS = /^(?:content_block_|response\.output_item\.)/;
const LAST_EVENTS = /^(?:message_stop|response\.(?:completed|incomplete|done))$/;
const STOP_REASONS = [
  'delta.stop_reason',
  'choices.0.finish_reason',
  'candidates.0.finishReason',
  'promptFeedback.blockReason',
];

/** Reads the answer to a model call while it passes through: Server-Sent Events, or one document. */
export class AnswerReader {
  readonly #api: usage.ModelApi | undefined;
  readonly #status: number;
  readonly #headers: Headers;
  readonly #decoder = new TextDecoder();
  readonly #events: EventSourceParser = createParser({
    maxBufferSize: CHARACTERS_MAX,
    onEvent: ({ data }) => this.#readEvent(data),
    // The parser stops at an event that is too long, but the counts can follow in a later one.
    onError: ({ type }) => {
      if (type === 'max-buffer-size-exceeded') this.#events.reset();
    },
  });
  /** Undefined until the first bytes tell it. Some servers send events under another content type. */
  #isStream: boolean | undefined;
  #document = '';
  #isTooLong = false;
  #error: unknown;
  #isComplete = false;
  #hasOutput = false;
  #outputBytes = 0;
  #usage: ReportedUsage = {};
  #isUsageFinal = false;

  /** @param api undefined for a request that generates nothing, such as the list of models */
  constructor(api: usage.ModelApi | undefined, status: number, headers: Headers) {
    this.#api = api;
    this.#status = status;
    this.#headers = headers;
  }

  /** Whether the model has begun to generate. From then on, the provider charges for the call. */
  get hasOutput(): boolean {
    return this.#hasOutput;
  }

  get outputBytes(): number {
    return this.#outputBytes;
  }

  get usage(): ReportedUsage {
    // LiteLLM reports 0 for a model whose price it lacks, and names only its own alias in the body.
    const { 'x-litellm-response-cost': cost, 'x-litellm-model-name': model } = this.#headers;
    const isCost = Number(cost) > 0 && Number.isFinite(Number(cost)) && !this.#isStream;
    return {
      ...(isCost && { reported_usd: Number(cost) }),
      ...this.#usage,
      ...(isModelName(model) && { served_model: model }),
    };
  }

  /** Whether the provider has reported all tokens. Some clients disconnect right after this event. */
  get isUsageFinal(): boolean {
    return this.#isUsageFinal;
  }

  /** Whether the provider has sent an error. */
  get hasError(): boolean {
    return this.#status >= 300 || this.#error !== undefined;
  }

  add(chunk: Uint8Array): void {
    let text = this.#decoder.decode(chunk, { stream: true });
    if (this.#isStream === undefined) {
      text = this.#document + text;
      this.#document = '';
      if (/^\s*(?:data|event|id|retry|):/.test(text)) this.#isStream = true;
      else if (text.trim().length >= 'retry:'.length) this.#isStream = false;
    }
    if (this.#isStream) {
      this.#events.feed(text);
      return;
    }
    this.#isTooLong ||= this.#document.length + text.length > CHARACTERS_MAX;
    this.#document = this.#isTooLong ? '' : this.#document + text;
  }

  /** Call it once, when no more bytes arrive. Returns undefined for a complete answer. */
  finish(now: Instant): Failure | undefined {
    // The last event counts even if the blank line after it has not arrived.
    if (this.#isStream) this.#events.feed('\n\n');
    else this.#readDocument();
    if (this.hasError)
      return classify(
        this.#status,
        this.#headers,
        this.#error ?? parseJson(this.#document) ?? this.#document,
        now,
      );
    if (this.#isComplete) return undefined;
    return /^\s*[^\s{[]/.test(this.#document)
      ? {
          kind: 'final',
          reason: 'The server of the model provider does not answer as an API does. Check its address.',
        }
      : { kind: 'transient', reason: 'The answer of the model provider broke off.' };
  }

  #readDocument(): void {
    const document = parseJson(this.#document);
    // Without `alt=sse`, Gemini sends the events of a stream as one array.
    for (const event of Array.isArray(document) ? (document as unknown[]) : [document]) this.#read(event);
    if (this.hasError) return;
    this.#isComplete = this.#isTooLong || (typeof document === 'object' && document !== null);
    this.#countText(this.#document);
  }

  #readEvent(data: string): void {
    if (data.trim() === '[DONE]') this.#isComplete = true;
    const event = parseJson(data);
    this.#read(event);
    // Events that repeat the text at the end have no `delta`.
    if (this.#api === 'gemini' || data.includes('"delta"')) this.#countText(data);
  }

  #countText(json: string): void {
    for (const [, text = ''] of json.matchAll(GENERATED_TEXT)) this.#outputBytes += Buffer.byteLength(text);
    this.#hasOutput ||= this.#outputBytes > 0;
  }

  #read(event: unknown): void {
    if (errorIn(event) !== undefined) this.#error ??= event;
    const type = textAt(event, 'type') ?? '';
    this.#hasOutput ||= OUTPUT_EVENTS.test(type);
    this.#isComplete ||=
      LAST_EVENTS.test(type) || STOP_REASONS.some((path) => textAt(event, path) !== undefined);
    const reported = this.#api && usageIn(this.#api, event);
    if (reported === undefined) return;
    this.#usage = { ...this.#usage, ...reported };
    // The Messages API reports its first counts before it generates text, and Gemini reports them with each piece.
    const isEarly =
      at(event, 'message.usage') !== undefined ||
      (this.#api === 'gemini' && this.#isStream === true && !this.#isComplete);
    this.#isUsageFinal = reported.output !== undefined && !isEarly;
  }
}
