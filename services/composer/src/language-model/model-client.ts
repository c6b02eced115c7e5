import { type Secret } from '@whoosh/lifecycle/config';
import { assertNoTransaction } from '@whoosh/lifecycle';
import { type ChatReply, type ChatRequest, type ModelApi, PROTOCOLS } from './protocols.ts';

export interface ModelAddress {
  readonly url: string;
  readonly api: ModelApi;
  readonly key: Secret | undefined;
}

const MIB = 1024 * 1024;
const REPLY_BYTES_MAX = MIB;

/** The server of the model cannot answer now, whatever the question is. */
export class ModelUnavailable extends Error {
  override readonly name = 'ModelUnavailable';
}

/** Sends one question to the model. Throws {@link ModelUnavailable}. */
export async function askModel(
  { url, api, key }: ModelAddress,
  request: ChatRequest,
  signal: AbortSignal,
): Promise<ChatReply> {
  assertNoTransaction('the request to the language model');
  const { path, body, reply } = PROTOCOLS[api];
  const text = await post(`${url.replace(/\/+$/, '')}${path}`, JSON.stringify(body(request)), key, signal);
  const parsed = reply.safeParse(parseJson(text));
  if (parsed.success) return parsed.data;
  throw new ModelUnavailable(
    `its server did not answer in the format of ${api}. Check WHOOSH_COMPOSER_LLM_API and WHOOSH_COMPOSER_LLM_URL`,
  );
}

async function post(
  address: string,
  body: string,
  key: Secret | undefined,
  signal: AbortSignal,
): Promise<string> {
  const headers = {
    'content-type': 'application/json',
    ...(key && { authorization: `Bearer ${key.reveal()}` }),
  };
  try {
    // A redirect could send the key to another server.
    const response = await fetch(address, { method: 'POST', headers, body, signal, redirect: 'error' });
    const text = await readText(response);
    if (response.ok) return text;
    throw new ModelUnavailable(`its server answered with status ${response.status}`);
  } catch (cause) {
    if (cause instanceof ModelUnavailable) throw cause;
    const reason = signal.aborted ? 'its server did not answer in time' : 'its server cannot be reached';
    throw new ModelUnavailable(reason, { cause });
  }
}

async function readText({ body }: Response): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body ?? []) {
    bytes += chunk.byteLength;
    // Leaving the loop closes the connection.
    if (bytes > REPLY_BYTES_MAX) {
      throw new ModelUnavailable(`the answer of its server is larger than ${REPLY_BYTES_MAX / MIB} MiB`);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
