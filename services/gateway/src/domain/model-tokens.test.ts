import { describe, expect, test } from 'vitest';
import { type ModelApi } from './model-api.ts';
import { TokenCounter } from './model-tokens.ts';

const CALL = { requestBytes: 3_000, durationMs: 0 };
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
      const counter = new TokenCounter(api, 'text/event-stream; charset=utf-8');
      for (let at = 0; at < bytes.length; at += size) counter.add(bytes.subarray(at, at + size));
      expect(counter.finish(CALL)).toEqual({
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
        usageMetadata: {
          promptTokenCount: 530,
          cachedContentTokenCount: 500,
          candidatesTokenCount: 50,
          thoughtsTokenCount: 20,
        },
      },
    ];
    for (const [type, text] of [
      ['text/event-stream', sse(...events)],
      ['application/json', JSON.stringify(events)],
    ] as const) {
      const counter = new TokenCounter('gemini', type);
      counter.add(new TextEncoder().encode(text));
      expect(counter.finish(CALL)).toEqual({
        input: 30,
        cache_read: 500,
        cache_write: 0,
        output: 70,
      });
    }
  });
});

describe('a call that was cut off', () => {
  const read = (api: ModelApi, text: string, type = 'text/event-stream') => {
    const counter = new TokenCounter(api, type);
    counter.add(new TextEncoder().encode(text));
    return counter;
  };
  const LONG = 'ü"'.repeat(3_000);

  test('after its last event costs what the provider has reported', () => {
    for (const [api, text] of STREAMS) {
      const reported = text.slice(0, text.indexOf('data: [DONE]'));
      expect(read(api, reported).finish({ ...CALL, durationMs: 600_000 })).toEqual({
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
    expect(read('messages', text).finish(CALL)).toEqual({
      input: 30,
      cache_read: 500,
      cache_write: 40,
      output: 4_000,
    });
  });

  test.each<[ModelApi, unknown]>([
    ['chat', { choices: [{ delta: { content: LONG } }] }],
    ['chat', { choices: [{ delta: { tool_calls: [{ function: { arguments: LONG } }] } }] }],
    ['responses', { type: 'response.output_text.delta', delta: LONG }],
    ['gemini', { candidates: [{ content: { parts: [{ text: LONG }] } }] }],
  ])('without a report costs its whole request and the text that has arrived: %s', (api, event) => {
    const tokens = { input: 1_000, cache_read: 0, cache_write: 0, output: 4_000 };
    expect(read(api, sse(event)).finish(CALL)).toEqual(tokens);
  });

  test('in the middle of a document costs what has arrived', () => {
    const document = `{"choices":[{"message":{"content":"${'x'.repeat(6_000)}`;
    expect(read('chat', document, 'application/json').finish(CALL).output).toBeGreaterThan(2_000);
  });

  test('without a text costs the time that the model may have used to think', () => {
    expect(read('chat', '').finish(CALL).output).toBe(1_000);
    expect(read('chat', '').finish({ ...CALL, durationMs: 60_000 }).output).toBe(3_000);
  });
});

test.each(['', 'not JSON', '{}', '{"usage":{"prompt_tokens":-1}}', '{"usage":"many"}'])(
  'a response without a valid count costs an estimate: %s',
  (text) => {
    const counter = new TokenCounter('chat', 'application/json');
    counter.add(new TextEncoder().encode(text));
    expect(counter.finish(CALL)).toEqual({ input: 1_000, cache_read: 0, cache_write: 0, output: 1_000 });
  },
);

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
  const counter = new TokenCounter('chat', 'text/event-stream');
  for (const chunk of chunks) counter.add(new TextEncoder().encode(chunk));
  expect(counter.finish(CALL)).toEqual({ input: 3, cache_read: 0, cache_write: 0, output: 4 });
});
