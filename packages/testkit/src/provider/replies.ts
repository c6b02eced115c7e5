/** Turns an answer into the response of an API. */
import { randomUUID } from 'node:crypto';
import { type usage } from '@whoosh/contracts';
import { type Json } from './json.ts';
import { DIALECTS, PROVIDERS } from './providers.ts';
import {
  type Answer,
  type ApiError,
  type ErrorName,
  type FailureName,
  type Output,
  type ProviderCall,
  type ProviderReply,
} from './types.ts';

const DEFAULT_TOKENS: usage.TokenCounts = { input: 1000, cache_read: 0, cache_write: 0, output: 50 };
const DEFAULT_WAIT_SECONDS: Partial<Record<FailureName, number>> = {
  daily_limit: 7 * 3600,
  subscription_limit: 3 * 3600,
};
const SHORT_WAIT_SECONDS = 2;

/** The input of the shell tool of each coding agent. */
const SHELL_TOOLS: Readonly<Record<string, (command: string) => Json | string>> = {
  Bash: (command) => ({ command, description: 'Run a command' }),
  bash: (command) => ({ command, description: 'Run a command' }),
  run_shell_command: (command) => ({ command, is_background: false, description: 'Run a command' }),
  exec_command: (cmd) => ({ cmd }),
  // For its newer models, Codex offers only a tool that runs JavaScript.
  exec: (cmd) => `text(await tools.exec_command(${JSON.stringify({ cmd })}))`,
  terminal: (command) => ({ command, security_risk: 'LOW' }),
};

const IN_STREAM = {
  overloaded_in_stream: 'overloaded',
  server_error_in_stream: 'server_error',
  rate_limit_in_stream: 'rate_limit',
} as const;

const BAD_GATEWAY: ProviderReply = {
  status: 502,
  headers: { 'content-type': 'text/html', server: 'cloudflare' },
  body: '<html>\r\n<head><title>502 Bad Gateway</title></head>\r\n<body>\r\n<center><h1>502 Bad Gateway</h1></center>\r\n<hr><center>cloudflare</center>\r\n</body>\r\n</html>\r\n',
};

export function answerReply(call: ProviderCall, answer: Answer): ProviderReply {
  const { api, model, body, path } = call;
  if ('reply' in answer) return answer.reply;
  const isStream = api === 'gemini' ? path.includes(':streamGenerateContent') : body['stream'] === true;
  if ('failure' in answer) return providerFailure(api, answer.failure, { ...answer, model, isStream });
  const output: Output = {
    ...newOutput(model, generatedContent(call, answer)),
    tokens: { ...DEFAULT_TOKENS, ...answer.usage },
    usageFields: answer.usageFields ?? {},
    stop: answer.stop,
  };
  const dialect = DIALECTS[api];
  // Without `alt=sse`, Google sends the events as one JSON array.
  const send =
    api === 'gemini' && !/[?&]alt=sse/.test(path)
      ? jsonReply
      : (events: (Json | string)[]) => streamReply(api, events);
  const reply = isStream ? send(dialect.events(output, body)) : jsonReply(dialect.whole(output));
  return { ...reply, headers: { ...reply.headers, ...answer.headers } };
}

export interface FailureOptions {
  readonly model?: string;
  /** When a limit ends. The default is two seconds, or some hours for the limits of a day and of a subscription. */
  readonly retryAfterSeconds?: number;
  /** Whether the call asks for a stream, which is the default. Without one, an error in a stream has its own status. */
  readonly isStream?: boolean;
  readonly now?: Date;
}

/** The response with which the provider of an API reports a failure. */
export function providerFailure(
  api: usage.ModelApi,
  name: FailureName,
  options: FailureOptions = {},
): ProviderReply {
  const { model = 'test-model', isStream = true } = options;
  const dialect = DIALECTS[api];
  const output = newOutput(model, { text: 'This answer never ends.' });
  switch (name) {
    case 'bad_gateway':
      return BAD_GATEWAY;
    case 'no_response':
      return { status: 0, headers: {}, body: '', cut: 'before_headers' };
    case 'broken_stream':
    case 'unfinished_stream': {
      const events = dialect.events(output, {});
      const whole = jsonReply(dialect.whole(output));
      const half = isStream
        ? streamReply(
            api,
            events.slice(0, events.findIndex((event) => JSON.stringify(event).includes('This')) + 1),
          )
        : { ...whole, body: whole.body.slice(0, whole.body.length / 2) };
      return name === 'broken_stream' ? { ...half, cut: 'after_body' } : half;
    }
    case 'overloaded_in_stream':
    case 'server_error_in_stream':
    case 'rate_limit_in_stream': {
      const error = providerError(dialect.provider, IN_STREAM[name], options);
      return isStream ? streamReply(api, dialect.failingEvents(output, error)) : errorReply(error);
    }
    default:
      return errorReply(providerError(dialect.provider, name, options));
  }
}

export function providerError(
  provider: usage.ModelProvider,
  name: ErrorName,
  options: FailureOptions = {},
): ApiError {
  const { model = 'test-model', now = new Date() } = options;
  const retryAfterSeconds = options.retryAfterSeconds ?? DEFAULT_WAIT_SECONDS[name] ?? SHORT_WAIT_SECONDS;
  const resetAt = new Date(now.getTime() + retryAfterSeconds * 1000);
  return PROVIDERS[provider].errors({ model, retryAfterSeconds, resetAt })[name];
}

export function errorReply({ status, headers, body }: ApiError): ProviderReply {
  const reply = jsonReply(body);
  return { ...reply, status, headers: { ...reply.headers, ...headers } };
}

export function jsonReply(body: object): ProviderReply {
  return { status: 200, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
}

function streamReply(api: usage.ModelApi, events: readonly (Json | string)[]): ProviderReply {
  const end = api === 'gemini' ? '\r\n\r\n' : '\n\n';
  const lines = events.map((event) => {
    if (typeof event === 'string') return `data: ${event}${end}`;
    const name = typeof event['type'] === 'string' ? `event: ${event['type']}\n` : '';
    return `${name}data: ${JSON.stringify(event)}${end}`;
  });
  return {
    status: 200,
    headers: { 'content-type': 'text/event-stream; charset=utf-8' },
    body: lines.join(''),
  };
}

function newOutput(model: string, content: Output['content']): Output {
  const id = randomUUID().replaceAll('-', '');
  return { id, model, content, tokens: DEFAULT_TOKENS, usageFields: {}, stop: undefined };
}

function generatedContent(
  { api, body }: ProviderCall,
  answer: Exclude<Answer, { failure: unknown } | { reply: unknown }>,
): Output['content'] {
  if ('text' in answer) return { text: answer.text };
  const offered = DIALECTS[api].tools(body);
  const toolCall = (tool: string, input: Json | string): Output['content'] => ({
    tool,
    input,
    namespace: offered.find(({ name }) => name === tool)?.namespace,
  });
  if ('tool' in answer) return toolCall(answer.tool, answer.input);
  const shell = Object.entries(SHELL_TOOLS).find(([tool]) => offered.some(({ name }) => name === tool));
  return shell === undefined ? { text: 'ok' } : toolCall(shell[0], shell[1](answer.shell));
}
