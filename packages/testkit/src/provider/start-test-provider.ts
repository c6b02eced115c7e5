import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { type Account, readRequest } from './read-request.ts';
import { answerReply, errorReply } from './replies.ts';
import { type Answer, type ProviderCall, type ProviderReply } from './types.ts';

export interface TestProviderOptions extends Account {
  /** Decides what the model answers to a valid call. If it throws, the call gets status 500 and disposing the provider throws. */
  readonly answer: (call: ProviderCall) => Answer | Promise<Answer>;
}

export interface TestProvider extends AsyncDisposable {
  /** The APIs of Anthropic, OpenAI and Google have their real paths below this address. */
  readonly url: string;
  /** All requests to generate text, also the refused ones. */
  readonly calls: ProviderCall[];
  /** One line for each refused request, also for those to an unknown path. */
  readonly rejections: string[];
}

/** Starts a model provider on loopback that refuses what the real ones refuse. */
export async function startTestProvider(options: TestProviderOptions): Promise<TestProvider> {
  const calls: ProviderCall[] = [];
  const rejections: string[] = [];
  const thrown: unknown[] = [];

  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = 'GET', url: path = '/', headers } = request;
    const body = await text(request).catch(() => undefined);
    if (body === undefined) return;
    const verdict = readRequest({ method, path, headers, text: body }, options);
    if ('reply' in verdict) return send(response, verdict.reply);
    if ('error' in verdict) {
      const rejection = verdict.error.body.error.message;
      rejections.push(`${method} ${path}: ${rejection}`);
      if (verdict.call !== undefined) calls.push({ ...verdict.call, rejection });
      return send(response, errorReply(verdict.error));
    }
    calls.push(verdict.call);
    send(response, answerReply(verdict.call, await options.answer(verdict.call)));
  }

  const server = createServer((request, response) => {
    serve(request, response).catch((cause: unknown) => {
      thrown.push(cause);
      response.writeHead(500).end(String(cause));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    calls,
    rejections,
    async [Symbol.asyncDispose]() {
      const closed = once(server.close(), 'close');
      server.closeAllConnections();
      await closed;
      if (thrown.length > 0)
        throw new Error('The test provider could not answer a call.', { cause: thrown[0] });
    },
  };
}

function send(response: ServerResponse, { status, headers, body, cut }: ProviderReply): void {
  if (cut === 'before_headers') {
    response.destroy();
    return;
  }
  response.writeHead(status, headers);
  if (cut === 'after_body') {
    // Destroying the socket could discard the body.
    response.write(body, () => response.socket?.end());
    return;
  }
  for (const event of body.split(/(?<=\n\r?\n)/)) response.write(event);
  response.end();
}
