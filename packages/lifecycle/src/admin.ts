import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { ConfigError } from './config/index.ts';
import { type Log, type Registry } from './telemetry/index.ts';
import { hasBearerToken } from './bearer-token.ts';
import { sendJson } from './json-http.ts';
import { type Readiness } from './readiness.ts';
import { type RouteHandler, Routes } from './routes.ts';

export interface AdminOptions {
  readonly service: string;
  readonly version: string;
  readonly host: string;
  /** 0 means any free port. */
  readonly port: number;
  /** The variable that changes the port, for error messages. */
  readonly portVariable: string;
  /** `/metrics` needs one of them. Empty: everybody who reaches the port can read it. */
  readonly metricsTokens: readonly string[];
  readonly registry: Registry;
  readonly readiness: Readiness;
  readonly log: Log;
}

function unusable(host: string, port: number, cause: unknown): string {
  const { code } = cause as { code?: string };
  const at = `port ${port} of ${host}`;
  return code === 'EADDRINUSE'
    ? `${at} is taken by another process: choose a free port, or 0 for any free port`
    : `cannot listen on ${at} (${code ?? 'unknown'})`;
}

const REQUEST_TIMEOUT_MS = 30_000;

/** Serves `/health`, `/ready`, `/metrics` and the service's own routes, on a separate private port. */
export class AdminServer implements AsyncDisposable {
  readonly url: string;
  /** The address that it listens on. */
  readonly host: string;
  readonly #server: ReturnType<typeof createServer>;
  readonly #routes: Routes;

  private constructor(server: ReturnType<typeof createServer>, routes: Routes, host: string) {
    this.#server = server;
    this.#routes = routes;
    this.host = host;
    const { port } = server.address() as AddressInfo;
    const name = host === '0.0.0.0' || host === '::' ? '127.0.0.1' : host;
    this.url = `http://${name.includes(':') ? `[${name}]` : name}:${port}`;
  }

  static async listen(options: AdminOptions): Promise<AdminServer> {
    const { host, port, log } = options;
    const routes = builtInRoutes(options);
    const server = createServer({ requestTimeout: REQUEST_TIMEOUT_MS }, (request, response) => {
      void answer(routes, request, response, log);
    });
    server.listen(port, host);
    try {
      await once(server, 'listening');
    } catch (cause) {
      throw new ConfigError([`${options.portVariable}: ${unusable(host, port, cause)}`]);
    }
    return new AdminServer(server, routes, host);
  }

  /** Adds a route. The handler gets `{tokens}` of the path as `params`. */
  route(method: string, path: string, handler: RouteHandler): void {
    this.#routes.add(method, path, handler);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.#server, 'close');
    this.#server.close();
    this.#server.closeIdleConnections();
    this.#server.closeAllConnections();
    await closed;
  }
}

function builtInRoutes({ service, version, metricsTokens, registry, readiness }: AdminOptions): Routes {
  const routes = new Routes();
  // The answer alone proves that the process is alive. Further checks would restart it when a dependency fails.
  const health: RouteHandler = (_request, response) =>
    sendJson(response, 200, { status: 'ok', service, version });
  const ready: RouteHandler = async (_request, response) => {
    const failing = await readiness.failing();
    const isReady = Object.keys(failing).length === 0;
    sendJson(response, isReady ? 200 : 503, { status: isReady ? 'ready' : 'not_ready', service, failing });
  };
  routes.add('GET', '/health', health);
  routes.add('GET', '/ready', ready);
  routes.add('GET', '/health/ready', ready);
  routes.add('GET', '/metrics', async (request, response) => {
    if (!hasBearerToken(request, metricsTokens)) {
      response.setHeader('www-authenticate', 'Bearer');
      sendJson(response, 401, { error: 'the token in WHOOSH_METRICS_TOKEN is needed' });
      return;
    }
    const text = await registry.metrics();
    response.writeHead(200, { 'content-type': registry.contentType });
    response.end(text);
  });
  return routes;
}

async function answer(
  routes: Routes,
  request: IncomingMessage,
  response: ServerResponse,
  log: Log,
): Promise<void> {
  try {
    const found = routes.find(request.method ?? 'GET', request.url ?? '/');
    if (found.kind === 'found') await found.handler(request, response, found.match);
    else if (found.kind === 'unknown') sendJson(response, 404, { error: 'not found' });
    else {
      response.setHeader('allow', found.allowed.join(', '));
      sendJson(response, 405, { error: 'method not allowed' });
    }
  } catch (cause) {
    log.error({ err: cause, url: request.url }, 'admin request failed');
    if (!response.headersSent) sendJson(response, 500, { error: 'the service failed to handle the request' });
    else response.destroy();
  }
}
