/** OpenAI's Chat Completions API. */
import { deltas } from '../conversation.ts';
import { asObject, asObjects, asText, contentText, type Json } from '../json.ts';
import { type Dialect, type Output, type Turn } from '../types.ts';
import { checkChat } from './rules.ts';

export const chat: Dialect = {
  provider: 'openai',
  turns,
  tools: (body) =>
    asObjects(body['tools']).map((tool) => ({
      name: asText(asObject(tool['function'] ?? tool['custom'])['name'] ?? tool['type']),
    })),
  check: (call) => checkChat(call, turns(call.body)),
  whole(output) {
    const { content } = output;
    const said =
      'text' in content
        ? { content: content.text }
        : { content: null, tool_calls: [toolCall(output, content.tool, JSON.stringify(content.input))] };
    const message = { role: 'assistant', refusal: null, ...said };
    return {
      ...head(output, 'chat.completion'),
      choices: [{ index: 0, message, logprobs: null, finish_reason: finishReason(output) }],
      usage: usage(output),
    };
  },
  events(output, request) {
    const { content } = output;
    const hasUsage = asObject(request['stream_options'])['include_usage'] === true;
    const base = { ...head(output, 'chat.completion.chunk'), ...(hasUsage && { usage: null }) };
    const chunk = (delta: Json, reason: string | null = null): Json => ({
      ...base,
      choices: [{ index: 0, delta, logprobs: null, finish_reason: reason }],
    });
    const parts =
      'text' in content
        ? [{ role: 'assistant', content: '' }, ...deltas(content.text).map((text) => ({ content: text }))]
        : [
            {
              role: 'assistant',
              content: null,
              tool_calls: [{ index: 0, ...toolCall(output, content.tool, '') }],
            },
            ...deltas(JSON.stringify(content.input)).map((json) => ({
              tool_calls: [{ index: 0, function: { arguments: json } }],
            })),
          ];
    return [
      ...parts.map((delta) => chunk(delta)),
      chunk({}, finishReason(output)),
      ...(hasUsage ? [{ ...base, choices: [], usage: usage(output) }] : []),
      '[DONE]',
    ];
  },
  failingEvents: (_output, error) => [error.body],
};

function turns(body: Json): Turn[] {
  return asObjects(body['messages']).map((message) => ({
    userText: message['role'] === 'user' ? contentText(message['content']) : '',
    calls: asObjects(message['tool_calls']).map((call) => asText(call['id'])),
    results: message['role'] === 'tool' ? [asText(message['tool_call_id'])] : [],
  }));
}

function head({ id, model }: Output, object: string): Json {
  return { id: `chatcmpl-${id}`, object, created: 1_790_000_000, model };
}

function toolCall({ id }: Output, name: string, json: string): Json {
  return { id: `call_${id}`, type: 'function', function: { name, arguments: json } };
}

function finishReason({ stop, content }: Output): string {
  if (stop !== undefined) return { max_tokens: 'length', refusal: 'content_filter' }[stop];
  return 'text' in content ? 'stop' : 'tool_calls';
}

function usage({ tokens, usageFields }: Output): Json {
  const input = tokens.input + tokens.cache_read + tokens.cache_write;
  return {
    prompt_tokens: input,
    completion_tokens: tokens.output,
    total_tokens: input + tokens.output,
    prompt_tokens_details: { cached_tokens: tokens.cache_read, cache_write_tokens: tokens.cache_write },
    completion_tokens_details: { reasoning_tokens: 0 },
    ...usageFields,
  };
}
