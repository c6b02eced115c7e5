import { describe, expect, test } from 'vitest';
import { type usage } from '@whoosh/contracts';
import { AnswerReader } from '@whoosh/agent-profiles/providers';
import { type FailureName, providerFailure } from '@whoosh/testkit/provider';
import { costOf, NOT_SERVED, sizeOf } from './call-cost.ts';

type ModelApi = usage.ModelApi;

function book(answer: AnswerReader, cutAfterMs?: number, outputMax = Infinity) {
  answer.finish(0);
  return costOf({ size: { input: 1_000, outputMax }, answer, cutAfterMs });
}

function read(api: ModelApi, text: string, headers = {}, status = 200) {
  const answer = new AnswerReader(api, status, headers);
  answer.add(new TextEncoder().encode(text));
  return answer;
}

const sse = (...events: unknown[]) =>
  events.map((event) => `event: x\ndata: ${JSON.stringify(event)}\n\n`).join('') + 'data: [DONE]\n\n';

const STREAMS: readonly [ModelApi, string][] = [
  [
    'messages',
    sse(
      {
        type: 'message_start',
        message: {
          usage: {
            input_tokens: 30,
            cache_read_input_tokens: 500,
            cache_creation_input_tokens: 40,
            output_tokens: 1,
          },
        },
      },
      { type: 'content_block_delta', delta: { text: 'the word "usage" in a text – ü' } },
      { type: 'message_delta', usage: { output_tokens: 70 } },
    ),
  ],
  [
    'chat',
    sse(
      { choices: [{ delta: { content: 'ü' } }], usage: null },
      {
        choices: [],
        usage: {
          prompt_tokens: 570,
          completion_tokens: 70,
          prompt_tokens_details: { cached_tokens: 500, cache_write_tokens: 40 },
        },
      },
    ),
  ],
  [
    'responses',
    sse(
      { type: 'response.created', response: { usage: null } },
      {
        type: 'response.completed',
        response: {
          usage: {
            input_tokens: 570,
            output_tokens: 70,
            input_tokens_details: { cached_tokens: 500, cache_write_tokens: 40 },
          },
        },
      },
    ),
  ],
];

describe('the tokens of a stream', () => {
  test.each(STREAMS)('of %s are counted, in whatever pieces it arrives', (api, text) => {
    const bytes = new TextEncoder().encode(text);
    for (const size of [1, 7, 64, bytes.length]) {
      const counter = new AnswerReader(api, 200, {});
      for (let at = 0; at < bytes.length; at += size) counter.add(bytes.subarray(at, at + size));
      expect(book(counter).tokens).toEqual({
        input: 30,
        cache_read: 500,
        cache_write: 40,
        output: 70,
      });
    }
  });

  test('of Gemini are those of its last event, with its thoughts', () => {
    const events = [
      { usageMetadata: { promptTokenCount: 530, cachedContentTokenCount: 500, candidatesTokenCount: 1 } },
      {
        candidates: [{ finishReason: 'STOP' }],
        usageMetadata: {
          promptTokenCount: 530,
          cachedContentTokenCount: 500,
          candidatesTokenCount: 50,
          thoughtsTokenCount: 20,
        },
      },
    ];
    for (const text of [sse(...events), JSON.stringify(events)]) {
      const counter = new AnswerReader('gemini', 200, {});
      counter.add(new TextEncoder().encode(text));
      expect(book(counter).tokens).toEqual({
        input: 30,
        cache_read: 500,
        cache_write: 0,
        output: 70,
      });
    }
  });
});

describe('a call that was cut off', () => {
  const LONG = 'ü"'.repeat(3_000);

  test('after its last event costs what the provider has reported', () => {
    for (const [api, text] of STREAMS) {
      const reported = text.slice(0, text.indexOf('data: [DONE]'));
      expect(book(read(api, reported), 600_000).tokens).toEqual({
        input: 30,
        cache_read: 500,
        cache_write: 40,
        output: 70,
      });
    }
  });

  test('before its output was counted costs the reported input, and the text that has arrived', () => {
    const [start] = STREAMS[0]?.[1].split('\n\n') ?? [];
    const text = `${start}\n\n${sse({ type: 'content_block_delta', delta: { type: 'text_delta', text: LONG } })}`;
    // In JSON, the quotation mark has two bytes.
    expect(book(read('messages', text), 0).tokens).toEqual({
      input: 30,
      cache_read: 500,
      cache_write: 40,
      output: 3_000,
    });
  });

  test.each<[ModelApi, unknown]>([
    ['chat', { choices: [{ delta: { content: LONG } }] }],
    ['chat', { choices: [{ delta: { tool_calls: [{ function: { arguments: LONG } }] } }] }],
    ['responses', { type: 'response.output_text.delta', delta: LONG }],
    ['gemini', { candidates: [{ content: { parts: [{ text: LONG }] } }] }],
  ])('without a report costs its whole request and the text that has arrived: %s', (api, event) => {
    const tokens = { input: 1_000, cache_read: 0, cache_write: 0, output: 3_000 };
    expect(book(read(api, sse(event)), 0)).toEqual({ tokens, is_estimate: true });
  });

  test('in the middle of a document costs what has arrived', () => {
    const document = `{"choices":[{"message":{"content":"${'x'.repeat(6_000)}`;
    expect(book(read('chat', document), 0).tokens.output).toBe(1_500);
  });

  test('without a text costs the time that the model may have used to think', () => {
    expect(book(read('chat', ''), 60_000).tokens.output).toBe(1_800);
    expect(book(read('chat', ''), 3_600_000).tokens.output).toBe(4_000);
    expect(book(read('chat', ''), 60_000, 16).tokens.output).toBe(16);
  });
});

test.each([undefined, { prompt_tokens: -1 }, 'many'])(
  'an answer without a valid count costs an estimate: %j',
  (counts) => {
    const text = JSON.stringify({ choices: [{ message: { content: 'x'.repeat(400) } }], usage: counts });
    expect(book(read('chat', text))).toEqual({
      tokens: { input: 1_000, cache_read: 0, cache_write: 0, output: 100 },
      is_estimate: true,
    });
  },
);

describe.each(['messages', 'chat', 'responses', 'gemini'] as const)(
  'a call of %s that the provider has not served',
  (api) => {
    test.each<FailureName>(['overloaded', 'rate_limit_in_stream', 'overloaded_in_stream'])(
      'costs nothing: %s',
      (name) => {
        const { status, headers, body } = providerFailure(api, name, { isStream: true });
        // Some agents disconnect as soon as they have read the error.
        for (const cutAfterMs of [undefined, 50])
          expect(book(read(api, body, headers, status), cutAfterMs)).toEqual(NOT_SERVED);
      },
    );

    test.each(['', 'not JSON'])('costs nothing: %j', (text) =>
      expect(book(read(api, text))).toEqual(NOT_SERVED),
    );
  },
);

test.each<[ModelApi, object, object, object]>([
  [
    'chat',
    { model: 'gpt-5.4', usage: { completion_tokens: 1, cost: 0.25 } },
    {},
    { served_model: 'gpt-5.4', reported_usd: 0.25 },
  ],
  [
    'chat',
    {
      usage: {
        completion_tokens: 1,
        cost: 0.25,
        is_byok: true,
        cost_details: { upstream_inference_cost: 5 },
      },
    },
    {},
    { reported_usd: 5.25 },
  ],
  [
    'chat',
    { usage: { completion_tokens: 1 } },
    { 'x-litellm-response-cost': '2.5e-05' },
    { reported_usd: 0.000_025 },
  ],
  ['chat', { usage: { completion_tokens: 1 } }, { 'x-litellm-response-cost': '0' }, {}],
  [
    'messages',
    {
      usage: {
        output_tokens: 1,
        cache_creation: { ephemeral_1h_input_tokens: 7 },
        server_tool_use: { web_search_requests: 2 },
      },
    },
    {},
    { cache_write_1h: 7, web_searches: 2 },
  ],
  [
    'responses',
    { usage: { output_tokens: 1 }, output: [{ type: 'web_search_call' }, { type: 'message' }] },
    {},
    { web_searches: 1 },
  ],
])('what else decides the price is booked: %s %j %j', (api, body, headers, expected) => {
  expect(book(read(api, JSON.stringify(body), headers))).toEqual({
    ...expected,
    tokens: { ...NOT_SERVED.tokens, output: 1 },
  });
});

test('an image counts as an image, not by its bytes', () => {
  const size = sizeOf({
    max_tokens: 9,
    messages: [{ content: [{ source: { data: 'A'.repeat(2 ** 21) } }, { text: 'word'.repeat(500) }] }],
  });
  expect(size).toEqual({ input: 2_102, outputMax: 9 });
});

test.each([
  {
    name: 'lines that end with CR',
    chunks: ['data: {"usage":{"prompt_tokens":3,"completion_tokens":4}}\r\r'],
  },
  {
    name: 'data on two lines',
    chunks: ['data: {"usage":{"prompt_tokens":3,\r\n', 'data: "completion_tokens":4}}\r\n\r\n'],
  },
  {
    name: 'an event that is too long',
    chunks: [
      `data: ${'['.repeat(2 ** 25)}`,
      '[\n\ndata: {"usage":{"prompt_tokens":3,"completion_tokens":4}}\n\n',
    ],
  },
])('a stream with $name costs what the provider has reported', ({ chunks }) => {
  const counter = new AnswerReader('chat', 200, {});
  for (const chunk of chunks) counter.add(new TextEncoder().encode(chunk));
  expect(book(counter).tokens).toEqual({ input: 3, cache_read: 0, cache_write: 0, output: 4 });
});
