import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { type Duplex, finished } from 'node:stream';
import { type AddressPolicy, allowedTarget } from '../allowed-addresses/index.ts';
import { type Log } from '../telemetry/index.ts';
import { agentName, isInstallService } from './agent-name.ts';
import { ConnectionSlots } from './connection-slots.ts';
import { ASSET_PATH, decideAsset, parseAsset } from './domain/assets.ts';
import { IDLE_MS_MAX } from './domain/connection-limits.ts';
import { decideEgress, type EgressDecision, type EgressRules } from './domain/egress-rules.ts';
import { type RefusedHost, RefusedHosts } from './domain/refused-hosts.ts';
import { formatTarget, parseAuthority, parseHttpUrl, type Target } from './domain/target.ts';
import { forwardAsset } from './forward-asset.ts';
import { type Dial, forwardHttp } from './forward-http.ts';
import { type EgressMetrics } from './metrics.ts';
import { OpenConnections } from './open-connections.ts';
import { Refusal, refusalOf } from './refusal.ts';
import { type CompanyProxy, connectThrough } from './company-proxy.ts';

export interface EgressProxyOptions {
  readonly rules: EgressRules;
  /** Which internal addresses agents may reach through the proxy. */
  readonly addresses: AddressPolicy;
  readonly companyProxy?: CompanyProxy;
  /** Returns the name of the Docker service with this address. */
  readonly nameClient?: typeof agentName;
  readonly metrics: EgressMetrics;
  readonly log: Log;
}

/** Stands for the address of a client on a Unix socket. */
const WITHOUT_ADDRESS = 'unknown';

/**
 * A forward proxy for HTTP and, by CONNECT, for everything else. It connects to allowed hosts only. `GET /refused?within=SECONDS`
 * tells a client which connections it was refused, and for how long this process has listened. `GET /asset?url=ADDRESS` loads a file
 * of an asset host.
 */
export class EgressProxy implements AsyncDisposable {
  readonly #options: EgressProxyOptions;
  readonly #server: Server;
  readonly #connections: OpenConnections;
  readonly #slots = new ConnectionSlots();
  readonly #refused = new RefusedHosts();
  readonly #startedMs = performance.now();
  readonly #ofInstalls = new WeakSet<Socket>();

  constructor(options: EgressProxyOptions) {
    this.#options = options;
    this.#connections = new OpenConnections(options);
    // Large uploads and slow registries take longer than the usual limits of Node. Ours are in `connection-limits.ts`.
    this.#server = createServer({ requestTimeout: 0 }, (request, response) => {
      void this.#answer(request, response);
    });
    this.#server.on('connect', (request: IncomingMessage, client: Duplex, head: Buffer) => {
      void this.#tunnel(request, client, head);
    });
  }

  /** Returns the port. */
  async listen(port: number, host: string): Promise<number> {
    this.#server.listen(port, host);
    await once(this.#server, 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  /** Serves a connection that a Unix socket of the caller has accepted. The caller closes it at the end. */
  accept(socket: Socket, { isInstall = false }: { readonly isInstall?: boolean | undefined } = {}): void {
    if (isInstall) this.#ofInstalls.add(socket);
    this.#server.emit('connection', socket);
  }

  /** What the connections of {@link accept} were refused since then, on the clock of `performance.now()`. */
  refusedSince(sinceMs: number): RefusedHost[] {
    return this.#refused.since(WITHOUT_ADDRESS, sinceMs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.#server, 'close');
    this.#server.close();
    this.#slots[Symbol.dispose]();
    this.#connections[Symbol.dispose]();
    this.#server.closeAllConnections();
    await closed;
  }

  async #tunnel(request: IncomingMessage, client: Duplex, head: Buffer): Promise<void> {
    // A client may close the connection at any time.
    client.on('error', () => client.destroy());
    try {
      const upstream = await this.#dial(request.socket, parseAuthority(request.url ?? ''));
      if (client.destroyed) return void upstream.destroy();
      client.write('HTTP/1.1 200 Connection Established\r\n\r\n');
      if (head.length > 0) upstream.write(head);
      joinStreams(client, upstream);
    } catch (cause) {
      const { status, message } = refusalOf(cause, request.url ?? '');
      // Several programs show only the status line, so it has the reason.
      const head = `HTTP/1.1 ${status} ${message}\r\ncontent-type: text/plain; charset=utf-8`;
      const body = `${message}\n`;
      // A client that keeps its side open must not keep the connection.
      client.end(`${head}\r\ncontent-length: ${body.length}\r\nconnection: close\r\n\r\n${body}`, () =>
        client.destroy(),
      );
    }
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const client = addressOf(request.socket);
    const { url = '' } = request;
    try {
      if (url.startsWith('/refused')) return this.#listRefused(client, url, response);
      if (url.startsWith(ASSET_PATH)) return await this.#loadAsset(request, response);
      const target = parseHttpUrl(url);
      const dial: Dial = (to) => this.#dial(request.socket, to);
      if (target === undefined) await this.#dial(request.socket, undefined);
      else await forwardHttp(request, response, target, dial);
    } catch (cause) {
      const { status, message } = refusalOf(cause, url);
      if (response.headersSent) return void response.destroy();
      response.writeHead(status, message, {
        'content-type': 'text/plain; charset=utf-8',
        connection: 'close',
      });
      response.end(`${message}\n`);
    }
  }

  /** A page can name many other hosts, so these refusals are not listed: they would seem to explain a failed command. */
  async #loadAsset({ method, url = '', socket }: IncomingMessage, response: ServerResponse): Promise<void> {
    const asset = method === 'GET' ? parseAsset(url) : undefined;
    if (asset === undefined) throw new Refusal(400, 'malformed', 'An asset needs GET and a web address');
    const decision = decideAsset(this.#options.rules, asset.target);
    if (!decision.isAllowed) throw new Refusal(403, 'refused', decision.reason);
    await forwardAsset(asset, response, (target) => this.#connect(addressOf(socket), target, decision));
  }

  #listRefused(client: string, url: string, response: ServerResponse): void {
    const seconds = Number(new URL(url, 'http://proxy').searchParams.get('within') ?? Infinity);
    const refused = this.#refused.since(client, performance.now() - seconds * 1_000);
    response.writeHead(200, { 'content-type': 'application/json' });
    response.end(
      JSON.stringify({
        refused: refused.map(({ target, reason, count }) => ({ target, reason, count })),
        uptime_seconds: (performance.now() - this.#startedMs) / 1_000,
      }),
    );
  }

  async #dial(from: Socket, target: Target | undefined): Promise<Socket> {
    const { rules, nameClient = agentName } = this.#options;
    const client = addressOf(from);
    if (target === undefined) {
      throw new Refusal(
        400,
        'malformed',
        'This is the proxy for outgoing connections of WHOOSH agents. It serves http:// addresses and CONNECT host:port',
      );
    }
    let decision = decideEgress(rules, target, this.#ofInstalls.has(from));
    // Docker gives an address to another container later, so the name is never cached.
    if (!decision.isAllowed && decision.isForInstalls)
      decision = decideEgress(rules, target, isInstallService(await nameClient(client)));
    return await this.#connect(client, target, decision);
  }

  async #connect(client: string, target: Target, decision: EgressDecision): Promise<Socket> {
    const { addresses, companyProxy, metrics, log, nameClient = agentName } = this.#options;
    const name = formatTarget(target);
    const rule = decision.isAllowed ? decision.rule : 'none';
    try {
      if (!decision.isAllowed) throw new Refusal(403, 'refused', decision.reason);
      using unused = new DisposableStack();
      if (unused.use(await this.#slots.take(client)) === undefined) {
        throw new Refusal(503, 'busy', 'Too many connections of this agent are open. Try again later');
      }
      const proxy = companyProxy?.(target.host);
      const socket = proxy
        ? await connectThrough(proxy, target, addresses)
        : connect({ ...allowedTarget(target.host, addresses), port: target.port });
      const slot = unused.move();
      socket.once('close', () => slot.dispose());
      this.#connections.add(socket, { client, target: name });
      if (socket.connecting) await once(socket, 'connect');
      // Errors after this end the streams that use the socket.
      socket.on('error', () => undefined);
      metrics.connections.inc({ rule, result: 'connected' });
      return socket;
    } catch (cause) {
      const refusal = refusalOf(cause, name);
      metrics.connections.inc({ rule, result: refusal.result });
      const isNew = this.#refused.add(client, { target: name, reason: refusal.message }, performance.now());
      if (isNew)
        log.warn(
          { agent: await nameClient(client), target: name, reason: refusal.message },
          'agent got no outgoing connection',
        );
      throw refusal;
    }
  }
}

/** When the host has closed its connection, a slow client still gets the rest of the answer. `pipeline` would drop it. */
function joinStreams(client: Duplex, upstream: Socket): void {
  client
    .on('close', () => upstream.destroy())
    .pipe(upstream)
    .pipe(client);
  upstream.on('close', () => {
    if (!upstream.readableEnded) return void client.destroy();
    finished(client.resume(), { readable: false, signal: AbortSignal.timeout(IDLE_MS_MAX) }, () =>
      client.destroy(),
    );
  });
}

function addressOf({
  remoteAddress = WITHOUT_ADDRESS,
}: {
  readonly remoteAddress?: string | undefined;
}): string {
  return remoteAddress.replace(/^::ffff:/, '');
}
