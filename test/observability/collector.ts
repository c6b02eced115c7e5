import { freePort, OwnedProcess } from '@whoosh/servers';
import { until } from '@whoosh/testkit';
import { COLLECTOR_PROGRAM } from './collector-program.ts';

const HOST = '127.0.0.1';
const START_TIMEOUT_MS = 30_000;
const REQUEST_TIMEOUT_MS = 10_000;
const OUTPUT_CHARS_MAX = 2_000;
/** Spans that the collector has decoded, but not passed on. */
const LOST_SPANS = /^otelcol_\w+_(refused|failed)_spans/;
/** A request that the collector cannot decode appears only in the counts of its HTTP server. */
const FAILED_REQUESTS = /^http_server_request_duration\w*_count\{.*http_response_status_code="(?!200")/;

/** The official OpenTelemetry Collector. It decodes OTLP over HTTP, and sends the accepted spans to another address. */
export class Collector implements AsyncDisposable {
  /** The address for spans. */
  readonly url: string;
  readonly #metricsUrl: string;
  readonly #process: OwnedProcess;

  private constructor(ports: Ports, process: OwnedProcess) {
    this.url = `http://${HOST}:${ports.spans}/v1/traces`;
    this.#metricsUrl = `http://${HOST}:${ports.metrics}/metrics`;
    this.#process = process;
  }

  static async start(forwardTo: string): Promise<Collector> {
    const ports = { spans: await freePort(), metrics: await freePort() };
    let output = '';
    const process = await OwnedProcess.start({
      file: COLLECTOR_PROGRAM,
      args: [`--config=yaml:${JSON.stringify(configuration(ports, forwardTo))}`],
      onOutput: (chunk) => (output = (output + chunk.toString()).slice(-OUTPUT_CHARS_MAX)),
    });
    await until(() => output.includes('Everything is ready'), {
      timeoutMs: START_TIMEOUT_MS,
      describe: () => `the collector is ready: ${output}`,
    });
    return new Collector(ports, process);
  }

  /** The lines of the collector's own metrics that count rejected requests or lost spans. */
  async rejections(): Promise<string[]> {
    const response = await fetch(this.#metricsUrl, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
    return (await response.text())
      .split('\n')
      .filter((line) => (LOST_SPANS.test(line) || FAILED_REQUESTS.test(line)) && !line.endsWith(' 0'));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.stop();
  }
}

interface Ports {
  readonly spans: number;
  readonly metrics: number;
}

function configuration(ports: Ports, forwardTo: string): object {
  const prometheus = { host: HOST, port: ports.metrics };
  return {
    receivers: { otlp: { protocols: { http: { endpoint: `${HOST}:${ports.spans}` } } } },
    exporters: { otlp_http: { traces_endpoint: forwardTo, encoding: 'json', compression: 'none' } },
    service: {
      pipelines: { traces: { receivers: ['otlp'], exporters: ['otlp_http'] } },
      // Only this level has the metrics of the HTTP server.
      telemetry: { metrics: { level: 'detailed', readers: [{ pull: { exporter: { prometheus } } }] } },
    },
  };
}
