import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { once } from 'node:events';
import { type AddressInfo } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { HOST_CAPABILITIES, NODE_CACHE, nodeCacheVolume } from '@whoosh/lifecycle/container-host';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type AgentSpec, checkAgent, checkSecret, isAgentNetwork, isManaged } from './domain/agent-spec.ts';
import { withoutEnvironment } from './domain/clean-answer.ts';
import { type Route, routeOf, type Rule } from './domain/route.ts';
import { Engine, EngineError, readText, TooLongError } from './engine.ts';

export interface DockerProxyOptions {
  /** The address of the Docker Engine. */
  readonly engine: string;
  /** The only network that agents may join, with or without the name of its stack. */
  readonly network: string;
  /** Whether agents may get the Docker socket. */
  readonly allowsSocket: boolean;
  readonly onRequest: (verdict: 'forwarded' | 'rejected' | 'failed') => void;
  readonly log: Log;
}

const BODY_BYTES_MAX = 1024 * 1024;
const REGISTRY_LOGIN = 'x-registry-auth';

/** Why the proxy does not forward a request. */
class Rejection extends Error {
  readonly status: number;

  constructor(message: string, status = 403) {
    super(message);
    this.status = status;
  }
}

/**
 * Forwards the requests that the orchestrator needs to run agents, and rejects all others. A changed orchestrator can therefore start agents, but
 * cannot read secrets, enter other networks or containers, or get root on a node.
 */
export class DockerProxy implements AsyncDisposable {
  readonly #options: DockerProxyOptions;
  readonly #engine: Engine;
  readonly #server: Server;

  constructor(options: DockerProxyOptions) {
    this.#options = options;
    this.#engine = new Engine(options.engine);
    // Without a handler for upgrades, Node serves such requests like all others.
    this.#server = createServer((request, response) => void this.#answer(request, response));
  }

  /** Returns the port. */
  async listen(port: number, host: string): Promise<number> {
    this.#server.listen(port, host);
    await once(this.#server, 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.#server, 'close');
    this.#server.close();
    this.#server.closeAllConnections();
    await closed;
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { log, onRequest } = this.#options;
    const { method = '', url = '' } = request;
    try {
      const route = routeOf(method, url);
      if (route === undefined) throw new Rejection(`${method} ${url.split('?', 1)[0]} is not allowed`);
      await this.#forward(route, request, response);
      onRequest('forwarded');
    } catch (cause) {
      if (response.headersSent || response.destroyed) {
        response.destroy();
        return;
      }
      const isRejected = cause instanceof Rejection;
      const message = cause instanceof Error ? cause.message : String(cause);
      onRequest(isRejected ? 'rejected' : 'failed');
      if (isRejected) log.warn({ method, url, reason: message }, 'request rejected');
      else log.warn({ method, url, err: cause }, 'request failed');
      if (cause instanceof EngineError) reply(response, cause.status, cleaned(cause.body));
      else reply(response, isRejected ? cause.status : 502, JSON.stringify({ message }));
    }
  }

  async #forward(route: Route, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { rule, query } = route;
    const method = request.method ?? '';
    const body = await this.#checkedBody(rule, request);
    // A client asks `/version` to choose one, so this request must not depend on a choice.
    const api =
      route.path === '/version' ? '' : `/v1.${route.version ?? (await this.#engine.defaultVersion())}`;
    const path = await this.#checkedPath(api, route);
    if (path === undefined) {
      reply(response, 404, JSON.stringify({ message: `${route.path} not found` }));
      return;
    }
    const isStream =
      rule.type === 'read' ? rule.isStream : rule.type === 'managed' && rule.action === 'stream';
    if (isStream) {
      await this.#stream(path + query, response);
      return;
    }
    if (body?.agent !== undefined) await this.#checkReferences(api, body.agent);
    const login = request.headers[REGISTRY_LOGIN];
    const headers = typeof login === 'string' ? { [REGISTRY_LOGIN]: login } : undefined;
    const answer = await this.#engine.read({ method, path: path + query, body: body?.text, headers });
    reply(response, answer.status, cleaned(answer.body));
  }

  /**
   * Replaces the name of an object by its id: another object could get the name after the check. Undefined when the object does not
   * exist.
   */
  async #checkedPath(api: string, { path, rule }: Route): Promise<string | undefined> {
    if (rule.type !== 'managed') return api + path;
    const { kind, id } = rule;
    const found = await this.#engine.inspect(`${api}/${kind}s/${id}`);
    if (found === undefined) return undefined;
    if (!isManaged(found)) throw new Rejection(`${kind} ${id} is not an agent`);
    return api + path.replace(`/${kind}s/${id}`, `/${kind}s/${found.ID}`);
  }

  /** Returns the checked values as new text. Docker could read the original differently, for example when a key is there twice. */
  async #checkedBody(
    rule: Rule,
    request: IncomingMessage,
  ): Promise<{ text: string; agent?: AgentSpec } | undefined> {
    if (rule.type === 'read') return undefined;
    if (rule.type === 'managed' && rule.action !== 'update') return undefined;
    const body = await readBody(request);
    if (rule.kind === 'secret') {
      const secret = checkSecret(body);
      if ('problem' in secret) throw new Rejection(secret.problem);
      return { text: JSON.stringify(secret.value) };
    }
    const { allowsSocket, network } = this.#options;
    const cache = { volume: nodeCacheVolume(network), folder: NODE_CACHE };
    const agent = checkAgent(body, { allowsSocket, capabilities: Object.keys(HOST_CAPABILITIES), cache });
    if ('problem' in agent) throw new Rejection(agent.problem);
    return { text: JSON.stringify(agent.value), agent: agent.value };
  }

  /** An agent in another network could reach the database. One with a secret of another service could read its password. */
  async #checkReferences(api: string, { TaskTemplate: task }: AgentSpec): Promise<void> {
    const { network } = this.#options;
    for (const { Target: target } of task.Networks) {
      const found = await this.#engine.inspect(`${api}/networks/${encodeURIComponent(target)}`);
      // Docker also answers 404 for a network when the swarm is unavailable. A list of nodes then fails with the real reason.
      if (found === undefined) await this.#engine.inspect(`${api}/nodes`);
      if (!isAgentNetwork(found, network))
        throw new Rejection(`network ${target} is not the network of agents`);
    }
    for (const { SecretID: id } of task.ContainerSpec.Secrets ?? []) {
      const found = await this.#engine.inspect(`${api}/secrets/${encodeURIComponent(id)}`);
      if (!isManaged(found) || found.ID !== id)
        throw new Rejection(`secret ${id} is not the secret of an agent`);
    }
  }

  async #stream(path: string, response: ServerResponse): Promise<void> {
    const stop = new AbortController();
    response.once('close', () => stop.abort());
    const answer = await this.#engine.open({ method: 'GET', path }, stop.signal);
    response.writeHead(answer.statusCode ?? 502, {
      'content-type': answer.headers['content-type'] ?? 'application/json',
    });
    response.flushHeaders();
    await pipeline(answer, response);
  }
}

async function readBody(request: IncomingMessage): Promise<unknown> {
  try {
    return JSON.parse(await readText(request, BODY_BYTES_MAX)) as unknown;
  } catch (cause) {
    if (cause instanceof TooLongError) throw new Rejection(`the body is ${cause.message}`, 413);
    if (cause instanceof SyntaxError) throw new Rejection('the body is not JSON', 400);
    throw cause;
  }
}

function cleaned(body: string): string {
  try {
    return JSON.stringify(withoutEnvironment(JSON.parse(body)));
  } catch {
    // `_ping` answers with a text.
    return body;
  }
}

function reply(response: ServerResponse, status: number, body: string): void {
  const hasBody = status !== 204 && status !== 304;
  response.writeHead(status, hasBody ? { 'content-type': 'application/json' } : {});
  response.end(hasBody ? body : undefined);
}
