import { type Secret } from '@whoosh/lifecycle/config';
import { assertNoTransaction } from '@whoosh/lifecycle';
import { callModel, readErrorBody } from '@whoosh/lifecycle/http-client';
import { maskSecrets, parseJson } from '@whoosh/stdx';
import * as z from 'zod';
import { type ChatReply, type ChatRequest, type ModelApi, PROTOCOLS } from './protocols.ts';

export interface ModelAddress {
  readonly url: string;
  readonly api: ModelApi;
  readonly key: Secret | undefined;
}

const MIB = 1024 * 1024;
const REPLY_BYTES_MAX = MIB;
const REASON_CHARACTERS_MAX = 200;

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
    const answer = await callModel({ url: new URL(address), headers, body: Buffer.from(body), signal });
    const { statusCode: status = 0 } = answer;
    if (status >= 200 && status < 300) return await readText(answer);
    const said = reasonIn((await readErrorBody(answer, key ? [key.reveal()] : [])).toString());
    throw new ModelUnavailable(`its server answered with status ${status}${said ? `: ${said}` : ''}`);
  } catch (cause) {
    if (cause instanceof ModelUnavailable) throw cause;
    const reason = signal.aborted ? 'its server did not answer in time' : 'its server cannot be reached';
    throw new ModelUnavailable(reason, { cause });
  }
}

/** OpenAI sends an object, and Ollama a text. */
const ErrorBody = z.object({
  error: z.union([z.string(), z.object({ message: z.string() }).transform(({ message }) => message)]),
});

function reasonIn(body: string): string | undefined {
  const reason = ErrorBody.safeParse(parseJson(body)).data?.error;
  return reason && maskSecrets(reason).replaceAll(/\s+/g, ' ').slice(0, REASON_CHARACTERS_MAX).toWellFormed();
}

async function readText(body: AsyncIterable<Uint8Array>): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.byteLength;
    // Leaving the loop closes the connection.
    if (bytes > REPLY_BYTES_MAX) {
      throw new ModelUnavailable(`the answer of its server is larger than ${REPLY_BYTES_MAX / MIB} MiB`);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}
