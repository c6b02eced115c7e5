/** Anthropic's Messages API. */
import { deltas } from '../conversation.ts';
import { asObjects, asText, contentText, type Json } from '../json.ts';
import { type Dialect, type Output, type Turn } from '../types.ts';
import { invalidRequest } from './errors.ts';
import { findViolation } from './rules.ts';

export const messages: Dialect = {
  provider: 'anthropic',
  turns,
  tools: (body) => asObjects(body['tools']).map((tool) => ({ name: asText(tool['name'] ?? tool['type']) })),
  check(call) {
    const violation = findViolation(call, turns(call.body));
    return violation === undefined ? undefined : invalidRequest(violation);
  },
  whole: message,
  events(output) {
    const { content } = output;
    const isText = 'text' in content;
    const parts = isText
      ? deltas(content.text).map((text) => ({ type: 'text_delta', text }))
      : deltas(JSON.stringify(content.input)).map((json) => ({
          type: 'input_json_delta',
          partial_json: json,
        }));
    const empty = { ...block(output), ...(isText ? { text: '' } : { input: {} }) };
    return [
      start(output),
      { type: 'content_block_start', index: 0, content_block: empty },
      { type: 'ping' },
      ...parts.map((delta) => ({ type: 'content_block_delta', index: 0, delta })),
      { type: 'content_block_stop', index: 0 },
      {
        type: 'message_delta',
        delta: { stop_reason: stopReason(output), stop_sequence: null },
        usage: usage(output),
      },
      { type: 'message_stop' },
    ];
  },
  failingEvents: (output, error) => [start(output), error.body],
};

function turns(body: Json): Turn[] {
  return asObjects(body['messages']).map(({ role, content }) => {
    const ids = (type: string, field: string): string[] =>
      asObjects(content).flatMap((one) => (one['type'] === type ? asText(one[field]) : []));
    return {
      userText: role === 'user' ? contentText(content) : '',
      calls: ids('tool_use', 'id'),
      results: ids('tool_result', 'tool_use_id'),
    };
  });
}

function message(output: Output): Json {
  return {
    id: `msg_${output.id}`,
    type: 'message',
    role: 'assistant',
    model: output.model,
    content: [block(output)],
    stop_reason: stopReason(output),
    stop_sequence: null,
    usage: usage(output),
  };
}

function start(output: Output): Json {
  const soFar = { ...usage(output), output_tokens: 1 };
  return {
    type: 'message_start',
    message: { ...message(output), content: [], stop_reason: null, usage: soFar },
  };
}

function block({ id, content }: Output): Json {
  return 'text' in content
    ? { type: 'text', text: content.text }
    : { type: 'tool_use', id: `toolu_${id}`, name: content.tool, input: content.input };
}

function stopReason({ stop, content }: Output): string {
  return stop ?? ('text' in content ? 'end_turn' : 'tool_use');
}

function usage({ tokens, usageFields }: Output): Json {
  return {
    input_tokens: tokens.input,
    cache_creation_input_tokens: tokens.cache_write,
    cache_read_input_tokens: tokens.cache_read,
    output_tokens: tokens.output,
    ...usageFields,
  };
}
