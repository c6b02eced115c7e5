/** Receives the traces of all processes as a collector does: OTLP over HTTP, in JSON. */
import { createServer } from 'node:http';
import { once } from 'node:events';
import { type AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';

export type SpanKind = 'internal' | 'server' | 'client' | 'producer' | 'consumer';

export interface Span {
  readonly traceId: string;
  readonly spanId: string;
  /** Undefined for the first span of a trace. */
  readonly parentId: string | undefined;
  /** The traces that the span links to. */
  readonly links: readonly string[];
  readonly service: string;
  readonly name: string;
  readonly kind: SpanKind;
  readonly startMs: number;
  readonly isError: boolean;
  readonly attributes: Readonly<Record<string, unknown>>;
}

interface Attribute {
  readonly key: string;
  readonly value: Readonly<Record<string, unknown>>;
}

interface ExportRequest {
  readonly resourceSpans: readonly {
    readonly resource: { readonly attributes: readonly Attribute[] };
    readonly scopeSpans: readonly { readonly spans: readonly OtlpSpan[] }[];
  }[];
}

interface OtlpSpan {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly kind: number;
  readonly startTimeUnixNano: string;
  /** A sender may leave out an empty list. */
  readonly attributes?: readonly Attribute[];
  readonly links?: readonly { readonly traceId: string }[];
  readonly status?: { readonly code?: number };
}

/** By their numbers in the protocol, from 1. */
const KINDS: readonly SpanKind[] = ['internal', 'server', 'client', 'producer', 'consumer'];
const STATUS_ERROR = 2;
const NANOS_PER_MS = 1_000_000n;

export class OtlpReceiver implements AsyncDisposable {
  readonly spans: Span[] = [];
  readonly #server = createServer((request, response) => {
    json(request).then(
      (body) => {
        this.spans.push(...spansOf(body as ExportRequest));
        response.setHeader('content-type', 'application/json').end('{}');
      },
      () => response.writeHead(400).end(),
    );
  });

  /** By default, on a free port that only this machine reaches. */
  static async start({ host = '127.0.0.1', port = 0 } = {}): Promise<OtlpReceiver> {
    const receiver = new OtlpReceiver();
    receiver.#server.listen(port, host);
    await once(receiver.#server, 'listening');
    return receiver;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/v1/traces`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    await once(this.#server, 'close');
  }
}

function spansOf({ resourceSpans }: ExportRequest): Span[] {
  return resourceSpans.flatMap(({ resource, scopeSpans }) => {
    const service = String(record(resource.attributes)['service.name']);
    return scopeSpans.flatMap(({ spans }) => spans).map((span) => spanOf(service, span));
  });
}

function spanOf(service: string, span: OtlpSpan): Span {
  const { traceId, spanId, name } = span;
  return {
    traceId,
    spanId,
    parentId: span.parentSpanId === '' ? undefined : span.parentSpanId,
    links: (span.links ?? []).map((link) => link.traceId),
    service,
    name,
    kind: KINDS[span.kind - 1] ?? 'internal',
    startMs: Number(BigInt(span.startTimeUnixNano) / NANOS_PER_MS),
    isError: span.status?.code === STATUS_ERROR,
    attributes: record(span.attributes ?? []),
  };
}

function record(attributes: readonly Attribute[]): Record<string, unknown> {
  return Object.fromEntries(attributes.map(({ key, value }) => [key, Object.values(value)[0]]));
}
