import { type IncomingMessage } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { type Request, type RequestHandler, type Response, Router } from 'express';
import { keyHeader, providerUrl, RELAY_ERROR_HEADER } from '@whoosh/agent-profiles';
import { type Bus } from '@whoosh/bus';
import { CallError, type Principal, type tasks, usage } from '@whoosh/contracts';
import { newId } from '@whoosh/lifecycle';
import { sha256Hex, uuidFromHash } from '@whoosh/stdx';
import { HttpError } from '../domain/failure.ts';
import {
  findModelRoute,
  forwardedHeaders,
  forwardedQuery,
  type ModelApi,
  type ModelRoute,
  modelTokenOf,
  returnedHeaders,
} from '../domain/model-api.ts';
import { modelError } from '../domain/model-error.ts';
import { estimateTokens, modelOf, prepareBody } from '../domain/model-request.ts';
import { unreportedTokens } from '../domain/unreported-tokens.ts';
import { NO_TOKENS, TokenCounter } from '../domain/model-tokens.ts';
import { hasAddress, isObject } from '../domain/provider-tools.ts';
import { type Authenticator } from '../http/authenticate.ts';
import { errorHandler, type Log } from '../http/error-handler.ts';
import { idempotencyKey } from '../http/idempotency-key.ts';
import { stateOf } from '../http/request-state.ts';
import { noStore } from '../http/security-headers.ts';
import { setRouteName } from '../http/serve-routes.ts';
import { forward, relaySignal } from '../relay/forward.ts';
import { readAgentWork } from '../relay/read-agent-work.ts';
import { relayErrors } from '../relay/relay-errors.ts';
import { RunningRequests } from '../relay/running-requests.ts';
import { CallBudget } from './call-budget.ts';
import { type ProviderAccess, type ProviderAccesses } from './provider-access.ts';
import { RequestBuffer } from './request-buffer.ts';

/** A request that the provider has received completely. From then on, it may charge for the call. */
interface SentRequest {
  readonly requestBytes: number;
  readonly sentAtMs: number;
}

interface ModelCall {
  readonly id: string;
  readonly provider: usage.ModelProvider;
  readonly access: ProviderAccess;
  readonly route: ModelRoute;
  readonly principal: Principal;
  readonly task: tasks.TaskView;
  readonly request: Request;
  readonly signal: AbortSignal;
}

export interface ModelRelayOptions {
  readonly bus: Bus;
  readonly providers: ProviderAccesses;
  readonly authenticator: Authenticator;
  readonly limit: RequestHandler;
  readonly log: Log;
  /** Ends the calls that still run. */
  readonly ending: AbortSignal;
  readonly onCall: (provider: usage.ModelProvider, status: number) => void;
}

/**
 * Serves the APIs of model providers to the coding agents, with the keys of the operator. Each call is reserved in the budgets before it,
 * and settled with the tokens that the provider reports.
 */
export class ModelRelay {
  readonly router = Router();
  readonly #options: ModelRelayOptions;
  readonly #budget: CallBudget;
  readonly #buffer = new RequestBuffer();
  readonly #running = new RunningRequests('model calls');

  constructor(options: ModelRelayOptions) {
    this.#options = options;
    this.#budget = new CallBudget(options.bus, options.log);
    for (const provider of usage.MODEL_PROVIDERS) {
      const path = `/model/${provider}`;
      const send = (response: Response, failure: Parameters<typeof modelError>[1]) =>
        void response.setHeader(RELAY_ERROR_HEADER, failure.code).json(modelError(provider, failure));
      this.router.use(
        path,
        setRouteName(`${path}/…`),
        noStore,
        this.#serve(provider),
        relayErrors(options.limit),
        errorHandler(options.log, send),
      );
    }
  }

  /** Resolves when all calls that have ended are settled. */
  async settled(): Promise<void> {
    await this.#budget.settled();
  }

  #serve(provider: usage.ModelProvider): RequestHandler {
    return async (request, response) => {
      const principal = await this.#identify(request);
      const route = findModelRoute(provider, request.method, request.path);
      if (route === undefined) {
        throw new CallError('not_found', `WHOOSH does not relay ${request.method} ${request.path}.`);
      }
      const access = this.#options.providers[provider];
      if (access === undefined) {
        const setting = `WHOOSH_${provider.toUpperCase()}_API_KEY`;
        throw new CallError('disabled', `The gateway has no key for ${provider}. Set ${setting}.`);
      }
      await this.#running.run(principal.id, response, async () => {
        const task = await readAgentWork(this.#options.bus, principal, stateOf(request).requestId);
        const signal = relaySignal(request, response, this.#options.ending);
        const key = idempotencyKey(request);
        const id = key === undefined ? newId() : uuidFromHash(sha256Hex(`${principal.id} ${key}`));
        const call: ModelCall = { id, provider, access, route, principal, task, request, signal };
        await this.#relay(call, response);
      });
    };
  }

  async #identify(request: Request): Promise<Principal> {
    const state = stateOf(request);
    state.identity = await this.#options.authenticator.identifyModel(
      modelTokenOf(request.headers, request.query),
    );
    if (state.identity.known) return state.identity.caller.principal;
    throw new HttpError(
      'unauthenticated',
      'Use the model token that WHOOSH gives to each agent as the API key.',
    );
  }

  async #relay(call: ModelCall, response: Response): Promise<void> {
    const { api } = call.route;
    if (api === undefined) {
      const from = await this.#buffer.with(call.request, async (bytes) =>
        send(call, bytes.length === 0 ? bytes : jsonOf(parseBody(bytes))),
      );
      await this.#return(from, response);
      return;
    }
    // Only the time until the provider answers needs the request in memory.
    const { from, sent } = await this.#buffer.with(call.request, async (body) =>
      this.#sendCounted(call, api, body),
    );
    const counter = new TokenCounter(api, from.headers['content-type']);
    await this.#return(from, response, counter);
    const { statusCode: status = 0 } = from;
    this.#options.onCall(call.provider, status);
    const tokens = status >= 400 ? NO_TOKENS : counter.finish(measure(sent));
    this.#budget.settle(call.id, tokens, call.principal);
  }

  /** Reserves the cost and sends the request. */
  async #sendCounted(
    call: ModelCall,
    api: ModelApi,
    bytes: Buffer,
  ): Promise<{ from: IncomingMessage; sent: SentRequest }> {
    const { id, provider, principal, route, task } = call;
    const body = parseBody(bytes);
    const model = route.model ?? modelOf(body);
    if (model === undefined) throw new CallError('invalid_argument', 'The request names no model.');
    const tokens = estimateTokens(bytes.length);
    const { id: task_id, repository } = task;
    // The reservation outlives a gateway that crashes. So the next one knows that the provider may have this call.
    if (!(await this.#budget.reserve({ id, task_id, repository, provider, model, tokens }, principal)))
      throw new HttpError('bad_gateway', 'The provider may have received this call, but its answer is lost.');
    const requestBytes = bytes.length;
    let sent: SentRequest | undefined;
    const onSent = () => (sent = { requestBytes, sentAtMs: performance.now() });
    try {
      const from = await send(call, jsonOf(prepareBody(api, body)), onSent);
      return { from, sent: sent ?? onSent() };
    } catch (cause) {
      const spent =
        sent === undefined
          ? NO_TOKENS
          : unreportedTokens({ ...measure(sent), textBytes: 0, counts: undefined });
      this.#budget.settle(id, spent, principal);
      if (sent === undefined) throw cause;
      // The agent host repeats a call while the relay is unavailable. Here, each attempt costs the whole request, so the agent decides.
      throw new HttpError(
        'bad_gateway',
        `The provider received the call, but ${call.signal.aborted ? 'the gateway ended it' : 'did not answer'}.`,
      );
    }
  }

  /** Returns the response to the agent, piece by piece. Also resolves when it was cut off. */
  async #return(from: IncomingMessage, response: Response, counter?: TokenCounter): Promise<void> {
    response.status(from.statusCode ?? 502);
    for (const [name, value] of returnedHeaders(from.headers)) response.setHeader(name, value);
    response.setHeader('X-Accel-Buffering', 'no');
    response.flushHeaders();
    if (counter) from.on('data', (chunk: Buffer) => counter.add(chunk));
    try {
      await pipeline(from, response);
    } catch {
      // The agent or the provider has disconnected. `pipeline` has closed the other connection.
    }
  }
}

function measure({ requestBytes, sentAtMs }: SentRequest): { requestBytes: number; durationMs: number } {
  return { requestBytes, durationMs: performance.now() - sentAtMs };
}

async function send(call: ModelCall, body: Buffer, onSent?: () => void): Promise<IncomingMessage> {
  const { provider, access, route, request, signal } = call;
  const url = providerUrl(provider, access.baseUrl, route.path + forwardedQuery(request.query));
  const hasBody = request.method === 'POST';
  const headers = {
    ...forwardedHeaders(request.headers),
    ...keyHeader(provider, access.key),
    // A compressed response could not be counted.
    'accept-encoding': 'identity',
    ...(hasBody && { 'content-length': String(body.length) }),
  };
  return forward({
    url,
    method: request.method,
    headers,
    signal,
    body: hasBody ? [body] : undefined,
    ...(onSent && { onSent }),
  });
}

function parseBody(bytes: Buffer): Record<string, unknown> {
  const body = parseJson(bytes);
  if (!isObject(body)) {
    throw new CallError(
      'invalid_argument',
      'The body must be a JSON object. Compressed bodies are not supported.',
    );
  }
  if (hasAddress(body)) {
    throw new CallError(
      'invalid_argument',
      'The provider may not read images or files from an address. Send their content instead.',
    );
  }
  return { ...body };
}

function parseJson(bytes: Buffer): unknown {
  try {
    return JSON.parse(bytes.toString('utf8'));
  } catch {
    return undefined;
  }
}

/** The provider gets exactly what was checked, also when the request names a field twice. */
function jsonOf(body: Record<string, unknown>): Buffer {
  return Buffer.from(JSON.stringify(body));
}
