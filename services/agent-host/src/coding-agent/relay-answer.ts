import { once } from 'node:events';
import {
  type IncomingMessage,
  request as requestHttp,
  type RequestOptions,
  type ServerResponse,
} from 'node:http';
import { request as requestHttps } from 'node:https';
import { pipeline } from 'node:stream/promises';
import { type usage } from '@whoosh/contracts';
import { AnswerReader, type Failure } from '@whoosh/agent-profiles/providers';

/** Models think for minutes before their first word, and agents limit their wait for the headers. */
const BEGINNING_MS_MAX = 10_000;
const BEGINNING_BYTES_MAX = 1024 * 1024;

/**
 * The answer of the model relay to one attempt of a call. Its beginning is kept back until the model generates, because providers also
 * refuse a call inside a stream with status 200. Until then, the host can repeat the call without the agent noticing.
 */
export class RelayAnswer implements Disposable {
  readonly #from: IncomingMessage;
  readonly #reader: AnswerReader;
  readonly #chunks: AsyncIterator<Buffer, undefined>;
  readonly #beginning: Buffer[] = [];
  /** Resolves with undefined at the end, also when the connection breaks. */
  #next: Promise<Buffer | undefined>;
  #isBroken = false;
  #end: { readonly failure: Failure | undefined } | undefined;

  private constructor(from: IncomingMessage, api: usage.ModelApi | undefined) {
    this.#from = from;
    this.#reader = new AnswerReader(api, this.status, from.headers);
    this.#chunks = from[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
    this.#next = this.#read();
  }

  /** Sends the request, and reads the beginning of the answer. Rejects when the relay cannot be reached. */
  static async ask(
    url: URL,
    options: RequestOptions,
    { api, body }: { readonly api: usage.ModelApi | undefined; readonly body: Buffer },
  ): Promise<RelayAnswer> {
    const outgoing = (url.protocol === 'https:' ? requestHttps : requestHttp)(url, {
      ...options,
      agent: false,
    });
    // The relay may answer before it has read the whole body. Then the rest cannot be sent.
    outgoing.on('error', () => undefined);
    outgoing.end(body);
    const [from] = (await once(outgoing, 'response')) as [IncomingMessage];
    const answer = new RelayAnswer(from, api);
    await answer.#readBeginning();
    return answer;
  }

  get status(): number {
    return this.#from.statusCode ?? 502;
  }

  get headers(): IncomingMessage['headers'] {
    return this.#from.headers;
  }

  /** Why the call was not served, if the beginning shows it. */
  get refusal(): Failure | undefined {
    return this.#reader.hasOutput ? undefined : this.#end?.failure;
  }

  /** Gives the whole answer to the agent. Returns the failure, which can also come at its end. */
  async passTo(response: ServerResponse): Promise<Failure | undefined> {
    // The clients of the providers obey this header.
    const noRetry = this.refusal?.kind === 'final' ? { 'x-should-retry': 'false' } : {};
    response.writeHead(this.status, { ...this.headers, ...noRetry }).flushHeaders();
    await pipeline(this.#rest(), response, { end: false });
    if (this.#isBroken) response.socket?.destroySoon();
    else response.end();
    return this.#end?.failure;
  }

  [Symbol.dispose](): void {
    this.#from.destroy();
  }

  async *#rest(): AsyncGenerator<Buffer> {
    yield* this.#beginning;
    for (let chunk = await this.#next; chunk !== undefined; chunk = await this.#read()) yield chunk;
  }

  async #readBeginning(): Promise<void> {
    const { promise: late, resolve } = Promise.withResolvers<undefined>();
    using _timer = setTimeout(resolve, BEGINNING_MS_MAX, undefined);
    for (let bytes = 0; bytes < BEGINNING_BYTES_MAX; this.#next = this.#read()) {
      const chunk = await Promise.race([this.#next, late]);
      if (chunk === undefined || this.#reader.hasOutput) return;
      this.#beginning.push(chunk);
      bytes += chunk.length;
    }
  }

  async #read(): Promise<Buffer | undefined> {
    const chunk = await this.#chunks.next().then(
      ({ value }) => value,
      () => void (this.#isBroken = true),
    );
    if (chunk === undefined) this.#end = { failure: this.#reader.finish(Date.now()) };
    else this.#reader.add(chunk);
    return chunk;
  }
}
