import { request, type IncomingMessage, type RequestOptions } from 'node:http';
import { VERSION_MIN } from './domain/route.ts';

export interface EngineRequest {
  readonly method: string;
  readonly path: string;
  readonly body?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

const ANSWER_TIMEOUT_MS = 30_000;
const ANSWER_BYTES_MAX = 64 * 1024 * 1024;

/** The Docker Engine behind the proxy. */
export class Engine {
  readonly #target: RequestOptions;
  #defaultVersion: number | undefined;

  /** @param address such as `unix:///var/run/docker.sock` or `tcp://127.0.0.1:2375` */
  constructor(address: string) {
    const { hostname: host, port } = address.startsWith('unix://')
      ? { hostname: undefined, port: undefined }
      : new URL(address);
    this.#target = host === undefined ? { socketPath: address.slice('unix://'.length) } : { host, port };
  }

  /** Sends a request, and returns when the headers of the answer have arrived. */
  async open({ method, path, body, headers }: EngineRequest, signal?: AbortSignal): Promise<IncomingMessage> {
    const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
    const outgoing = request({
      ...this.#target,
      method,
      path,
      signal,
      headers: {
        ...headers,
        host: 'docker',
        ...(body !== undefined && {
          'content-type': 'application/json',
          'content-length': String(Buffer.byteLength(body)),
        }),
      },
    });
    outgoing.once('response', resolve).once('error', reject);
    outgoing.end(body);
    return await promise;
  }

  /** Reads a whole answer. Rejects when it takes longer than 30 s or is longer than 64 MiB. */
  async read(wanted: EngineRequest): Promise<{ status: number; body: string }> {
    const answer = await this.open(wanted, AbortSignal.timeout(ANSWER_TIMEOUT_MS));
    // An upgraded engine rejects a version that it has dropped with 400.
    if (answer.statusCode === 400) this.#defaultVersion = undefined;
    return { status: answer.statusCode ?? 502, body: await readText(answer, ANSWER_BYTES_MAX) };
  }

  /** The object at this address as JSON. Undefined when it does not exist; any other failure is an {@link EngineError}. */
  async inspect(path: string): Promise<unknown> {
    const { status, body } = await this.read({ method: 'GET', path });
    if (status === 404) return undefined;
    if (status !== 200) throw new EngineError(status, body);
    return JSON.parse(body) as unknown;
  }

  /** The oldest API version that the engine supports and that can describe an agent: 41 for 1.41. */
  async defaultVersion(): Promise<number> {
    if (this.#defaultVersion !== undefined) return this.#defaultVersion;
    const about = (await this.inspect('/version')) as { MinAPIVersion?: string } | undefined;
    this.#defaultVersion = Math.max(VERSION_MIN, Number(about?.MinAPIVersion?.split('.')[1]) || 0);
    return this.#defaultVersion;
  }
}

/** The engine could not answer a question of the proxy. The client gets this answer, as it would without the proxy. */
export class EngineError extends Error {
  readonly status: number;
  readonly body: string;

  constructor(status: number, body: string) {
    super(`the Docker Engine answered ${status}: ${body.trim()}`);
    this.status = status;
    this.body = body;
  }
}

export class TooLongError extends Error {}

export async function readText(message: IncomingMessage, bytesMax: number): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of message as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > bytesMax) throw new TooLongError(`longer than ${bytesMax} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}
