import { expect, test } from 'vitest';
import { type Answer, readAnswer } from './receiver-answer.ts';
import { type Receiver } from './webhook-request.ts';
import { nextStep } from './webhook-result.ts';

const REQUEST = {
  url: 'https://chat.example/hooks/the-hook-id',
  headers: { Authorization: 'Bearer the-token' },
};
const stepAfter = (chat: Receiver['chat'], answer: Answer) =>
  nextStep(readAnswer({ isN8n: false, ...(chat && { chat }) }, REQUEST, answer), { attempts: 1, ageMs: 0 });

test.each([
  ['discord', 404, '{"message":"Unknown Webhook","code":10015}', 'give_up', '404: Unknown Webhook.'],
  ['slack', 410, 'channel_is_archived', 'give_up', '410: channel_is_archived.'],
  ['slack', 500, 'rollup_error', 'retry', '500: rollup_error.'],
  ['slack', 403, '<html>Blocked</html>', 'retry', '403.'],
  [
    'matrix',
    401,
    '{"errcode":"M_UNKNOWN_TOKEN","error":"the-token?"}',
    'give_up',
    '***? The token has expired',
  ],
  ['mattermost', 400, '{"message":"No webhook\\nthe-hook-id."}', 'give_up', '400: No webhook ***.'],
  ['mattermost', 404, '404 page not found', 'retry', '404: 404 page not found.'],
  ['ntfy', 403, '{"code":40301,"error":"forbidden"}', 'give_up', '403: forbidden.'],
  [undefined, 404, '{"message":"No route","error":{}}', 'retry', '404: No route.'],
] as const)('%s answers %i %s: %s', (chat, status, text, kind, problem) => {
  expect(stepAfter(chat, { status, text })).toMatchObject({
    kind,
    problem: expect.stringContaining(problem) as string,
  });
});

test.each([
  ['slack', '', 30_000, 30_000],
  ['slack', '', 1e12, 3_600_000],
  ['discord', '{"retry_after":1.5}', undefined, 1_500],
  ['matrix', '{"retry_after_ms":2000}', undefined, 2_000],
] as const)(
  '%s limits the rate with %j and the header %s: all events wait',
  (chat, text, retryAfterMs, waitMs) => {
    expect(stepAfter(chat, { status: 429, text, retryAfterMs })).toMatchObject({
      isReceiverDown: true,
      waitMs,
    });
  },
);
