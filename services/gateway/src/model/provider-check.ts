/** Finds out before the work whether model calls can succeed. */
import { type Bus } from '@whoosh/bus';
import { agents, CallError, type gateway, type Principal, usage } from '@whoosh/contracts';
import { AnswerReader, type Failure, MODEL_LISTS } from '@whoosh/agent-profiles/providers';
import { readErrorBody } from '@whoosh/lifecycle/http-client';
import { callProvider, ConnectionFailed } from './call-provider.ts';
import { smallestCall } from './domain/smallest-call.ts';
import { type Endpoint, findEndpoint, publicUrl, secretsOf } from './endpoints.ts';

const LIST_MS_MAX = 4_000;
/** The command `whoosh` waits 15 s for an answer. */
const CALL_MS_MAX = 12_000;
const HEADERS = { 'anthropic-version': '2023-06-01', 'content-type': 'application/json' };

interface Outcome {
  readonly status?: number;
  readonly failure?: Failure | undefined;
}

/** Asks each endpoint for its list of models, which is free of charge and shows whether the key is accepted. */
export async function checkProviders(endpoints: readonly Endpoint[]): Promise<gateway.ProviderState[]> {
  return Promise.all(
    endpoints.map(async (endpoint) => {
      const { name, provider, url } = endpoint;
      const { status, failure } = await listModels(endpoint);
      const state =
        failure === undefined ? 'ok' : isKeyRejected(endpoint, status) ? 'key_rejected' : 'no_answer';
      return {
        provider,
        endpoint: name,
        state,
        url: new URL(url).origin,
        ...(failure && { reason: failure.reason }),
      };
    }),
  );
}

/** Google answers 400 to an invalid key. */
function isKeyRejected({ provider }: Endpoint, status: number | undefined): boolean {
  return status === 401 || (provider === 'google' && status === 400);
}

/** Checks the model of each profile that uses the relay. */
export async function checkProfiles(
  { bus, endpoints }: { readonly bus: Bus; readonly endpoints: readonly Endpoint[] },
  { isFree, principal }: { readonly isFree: boolean; readonly principal: Principal },
): Promise<gateway.ProfileCheck[]> {
  const { items } = await bus.call(agents.listProfileModels, {}, { principal });
  return Promise.all(
    items.map(async (profile): Promise<gateway.ProfileCheck> => {
      const { provider, api, model } = profile;
      try {
        const endpoint = findEndpoint(endpoints, provider, profile.endpoint);
        const url = publicUrl(endpoint);
        const priced =
          model === null ? undefined : { provider, model, endpoint: { name: endpoint.name, url } };
        const [price, result] = await Promise.all([
          priced && bus.call(usage.findPrice, priced, { principal }),
          model === null || isFree ? checkKey(endpoint) : checkModel(endpoint, api, model),
        ]);
        return {
          ...profile,
          url,
          price: price?.source ?? null,
          ...(price?.fix !== undefined && { price_fix: price.fix }),
          ...result,
        };
      } catch (cause) {
        if (!(cause instanceof CallError) || cause.code !== 'disabled') throw cause;
        return { ...profile, url: null, price: null, state: 'final', reason: cause.message };
      }
    }),
  );
}

type Result = Pick<gateway.ProfileCheck, 'state' | 'reason'>;

/** Some servers have no list of models, or show it to administrators only. */
async function checkKey(endpoint: Endpoint): Promise<Result> {
  const outcome = await listModels(endpoint);
  const isTelling = outcome.status === undefined || isKeyRejected(endpoint, outcome.status);
  return isTelling ? resultOf(endpoint, outcome) : { state: 'not_called', reason: null };
}

async function checkModel(endpoint: Endpoint, api: usage.ModelApi, model: string): Promise<Result> {
  const { path, body } = smallestCall(api, model);
  const outcome = await ask(endpoint, { api, path, body, msMax: CALL_MS_MAX });
  if (outcome.failure?.reason.includes('max_completion_tokens') !== true) return resultOf(endpoint, outcome);
  // Some servers know only the older name of this limit.
  const { max_completion_tokens: limit, ...rest } = body;
  return resultOf(
    endpoint,
    await ask(endpoint, { api, path, body: { ...rest, max_tokens: limit }, msMax: CALL_MS_MAX }),
  );
}

function resultOf(endpoint: Endpoint, { status, failure }: Outcome): Result {
  if (failure === undefined) return { state: 'ok', reason: null };
  const lacksVersion =
    status === 404 && endpoint.provider === 'openai' && new URL(endpoint.url).pathname === '/';
  const hint = lacksVersion ? ' (the address of most such servers ends with /v1)' : '';
  return { state: failure.kind === 'ours' ? 'final' : failure.kind, reason: failure.reason + hint };
}

async function listModels(endpoint: Endpoint): Promise<Outcome> {
  return ask(endpoint, { path: MODEL_LISTS[endpoint.provider], msMax: LIST_MS_MAX });
}

async function ask(
  endpoint: Endpoint,
  {
    api,
    path,
    body,
    msMax,
  }: { readonly api?: usage.ModelApi; readonly path: string; readonly body?: object; readonly msMax: number },
): Promise<Outcome> {
  const signal = AbortSignal.timeout(msMax);
  try {
    const answer = await callProvider(endpoint, {
      path,
      headers: HEADERS,
      body: body && Buffer.from(JSON.stringify(body)),
      signal,
    });
    const { statusCode: status = 0 } = answer;
    const reader = new AnswerReader(api, status, answer.headers);
    const chunks = reader.hasError
      ? [await readErrorBody(answer, secretsOf(endpoint))]
      : (answer as AsyncIterable<Buffer>);
    for await (const chunk of chunks) reader.add(chunk);
    return { status, failure: reader.finish(Date.now()) };
  } catch (cause) {
    if (cause instanceof ConnectionFailed) return { failure: cause.failure };
    const what = signal.aborted ? `has not answered within ${msMax / 1_000} s` : 'broke off its answer';
    return {
      failure: {
        kind: 'transient',
        reason: `The model provider at ${new URL(endpoint.url).origin} ${what}.`,
      },
    };
  }
}
