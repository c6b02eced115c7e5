/** OpenAI's Responses API. */
import { deltas } from '../conversation.ts';
import { asObjects, asText, contentText, type Json } from '../json.ts';
import { type Dialect, type OfferedTool, type Output, type Turn } from '../types.ts';
import { checkResponses } from './rules.ts';

export const responses: Dialect = {
  provider: 'openai',
  turns,
  // Items of the conversation can add tools.
  tools: (body) =>
    [body, ...asObjects(body['input'])].flatMap((one) => asObjects(one['tools'])).flatMap(offered),
  check: (call) => checkResponses(call, turns(call.body)),
  whole: response,
  events: (output) =>
    numbered([
      ...opening(output),
      ...itemEvents(output).map((event) => ({ ...event, output_index: 0 })),
      {
        type: output.stop === undefined ? 'response.completed' : 'response.incomplete',
        response: response(output),
      },
    ]),
  failingEvents(output, { body: { error } }) {
    const failure = { code: error['code'] ?? error['type'], message: error.message };
    const failed = { ...unfinished(output), status: 'failed', error: failure };
    return numbered([...opening(output), { type: 'response.failed', response: failed }]);
  },
};

function turns({ input }: Json): Turn[] {
  if (typeof input === 'string') return [{ userText: input, calls: [], results: [] }];
  return asObjects(input).map((one) => {
    const type = asText(one['type']);
    const id = [asText(one['call_id'])];
    return {
      userText: one['role'] === 'user' ? contentText(one['content']) : '',
      calls: /^(?:function|custom_tool)_call$/.test(type) ? id : [],
      results: /^(?:function|custom_tool)_call_output$/.test(type) ? id : [],
    };
  });
}

function offered(tool: Json): OfferedTool[] {
  const name = asText(tool['name'] ?? tool['type']);
  if (tool['type'] !== 'namespace') return [{ name }];
  return asObjects(tool['tools']).map((inner) => ({ name: asText(inner['name']), namespace: name }));
}

function response(output: Output): Json {
  const { id, model, stop, tokens, usageFields } = output;
  const input = tokens.input + tokens.cache_read + tokens.cache_write;
  const reason = stop && { max_tokens: 'max_output_tokens', refusal: 'content_filter' }[stop];
  return {
    id: `resp_${id}`,
    object: 'response',
    created_at: 1_790_000_000,
    model,
    status: reason === undefined ? 'completed' : 'incomplete',
    error: null,
    incomplete_details: reason === undefined ? null : { reason },
    output: [item(output)],
    parallel_tool_calls: true,
    tool_choice: 'auto',
    tools: [],
    usage: {
      input_tokens: input,
      input_tokens_details: { cached_tokens: tokens.cache_read, cache_write_tokens: tokens.cache_write },
      output_tokens: tokens.output,
      output_tokens_details: { reasoning_tokens: 0 },
      total_tokens: input + tokens.output,
      ...usageFields,
    },
  };
}

function unfinished(output: Output): Json {
  return { ...response(output), status: 'in_progress', incomplete_details: null, output: [], usage: null };
}

function opening(output: Output): Json[] {
  return ['response.created', 'response.in_progress'].map((type) => ({ type, response: unfinished(output) }));
}

function item({ id, content }: Output): Json {
  const status = 'completed';
  if ('text' in content) {
    return { id: `msg_${id}`, type: 'message', status, role: 'assistant', content: [textPart(content.text)] };
  }
  const { tool: name, namespace, input } = content;
  const call = { status, call_id: `call_${id}`, name, namespace };
  return typeof input === 'string'
    ? { id: `ctc_${id}`, type: 'custom_tool_call', ...call, input }
    : { id: `fc_${id}`, type: 'function_call', ...call, arguments: JSON.stringify(input) };
}

function itemEvents(output: Output): Json[] {
  const { content } = output;
  const done = item(output);
  const around = (empty: Json, inner: readonly Json[]): Json[] => [
    { type: 'response.output_item.added', item: { ...done, status: 'in_progress', ...empty } },
    ...inner.map((event) => ({ ...event, item_id: done['id'] })),
    { type: 'response.output_item.done', item: done },
  ];
  if ('text' in content) {
    const { text } = content;
    const inner = [
      { type: 'response.content_part.added', part: textPart('') },
      ...deltas(text).map((delta) => ({ type: 'response.output_text.delta', delta, logprobs: [] })),
      { type: 'response.output_text.done', text, logprobs: [] },
      { type: 'response.content_part.done', part: textPart(text) },
    ];
    return around(
      { content: [] },
      inner.map((event) => ({ ...event, content_index: 0 })),
    );
  }
  const field = typeof content.input === 'string' ? 'input' : 'arguments';
  const prefix = `response.${asText(done['type'])}_${field}`;
  return around({ [field]: '' }, [
    ...deltas(asText(done[field])).map((delta) => ({ type: `${prefix}.delta`, delta })),
    { type: `${prefix}.done`, [field]: done[field] },
  ]);
}

function textPart(text: string): Json {
  return { type: 'output_text', text, annotations: [], logprobs: [] };
}

function numbered(events: readonly Json[]): Json[] {
  return events.map((event, index) => ({ ...event, sequence_number: index }));
}
