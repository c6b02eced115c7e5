/** The span of each request, and its trace in the log. */
import { randomUUID } from 'node:crypto';
import { CallError, tasks, tokens } from '@whoosh/contracts';
import { openLog, startTracing, type Tracing } from '@whoosh/lifecycle/telemetry';
import { OtlpReceiver, type Span, until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { signatureOf } from '@whoosh/forge/gitea';
import { type RunningGateway, runGateway, SERVICE_TOKEN, WEBHOOK_SECRET } from './running-gateway.ts';

const DELIVERY = '{"action":"opened"}';
const WEBHOOK = {
  method: 'POST',
  body: DELIVERY,
  headers: {
    'Content-Type': 'application/json',
    'X-Gitea-Delivery': randomUUID(),
    'X-Gitea-Event': 'issues',
    'X-Gitea-Signature': signatureOf(WEBHOOK_SECRET, Buffer.from(DELIVERY)),
  },
};

const lines: Record<string, unknown>[] = [];
let collector: OtlpReceiver;
let tracing: Tracing;
let run: RunningGateway;

beforeAll(async () => {
  collector = await OtlpReceiver.start();
  const service = { serviceName: 'whoosh-gateway', version: '1', environment: 'test' };
  tracing = await startTracing({ ...service, enabled: true, endpoint: collector.url, sampleRate: 1 });
  const destination = { write: (line: string) => void lines.push(JSON.parse(line) as (typeof lines)[0]) };
  run = await runGateway({ log: openLog({ service: 'gateway', level: 'info', pretty: false, destination }) });
  run.other.serve(tasks.getTask, async () => {
    throw new CallError('not_found', 'There is no such task.');
  });
  run.other.serve(tokens.listRevoked, async () => ({ items: [] }));
  await run.other.flush();
  // The gateway cannot store webhooks then.
  await run.other.jsm.streams.delete('WHOOSH_INBOX');
});
afterAll(async () => {
  await run?.[Symbol.asyncDispose]();
  await tracing?.shutdown();
  await collector?.[Symbol.asyncDispose]();
});

/** Sends a request, and waits for its span. */
async function traced(
  path: string,
  {
    headers,
    ...init
  }: { method?: string; body?: string; token?: string; headers?: Record<string, string> } = {},
) {
  const id = randomUUID();
  const { status } = await run.fetch(path, { ...init, headers: { ...headers, 'X-Request-ID': id } });
  const span: Span = await until(
    () => collector.spans.find(({ attributes }) => attributes['request.id'] === id),
    { describe: `the span of ${path}` },
  );
  return { id, status, span };
}

test.each<[string, Parameters<typeof traced>, number, string, boolean]>([
  [
    'a task that does not exist',
    [`/api/v1/tasks/${randomUUID()}`, { token: SERVICE_TOKEN }],
    404,
    'GET /api/v1/tasks/{taskID}',
    false,
  ],
  ['a missing token', ['/api/v1/tasks'], 401, 'GET /api/v1/tasks', false],
  ['an unknown path', ['/nowhere', { token: SERVICE_TOKEN }], 404, 'GET', false],
  ['a service that is down', ['/api/v1/teams', { token: SERVICE_TOKEN }], 503, 'GET /api/v1/teams', true],
  ['a webhook that is not stored', ['/webhooks/gitea', WEBHOOK], 503, 'POST /webhooks/gitea', true],
])('the span of a request for %s has its status', async (_name, request, expected, name, isError) => {
  const { status, span } = await traced(...request);
  expect([status, span.attributes['http.response.status_code']]).toEqual([expected, expected]);
  expect(span).toMatchObject({ name, kind: 'server', parentId: undefined });
  // The calls behind the request too: an error in a trace is something to repair.
  const trace = collector.spans.filter(({ traceId }) => traceId === span.traceId);
  expect([span.isError, trace.some((each) => each.isError)]).toEqual([isError, isError]);
});

test('each log line of a failed request has the id of its trace', async () => {
  const { id, span } = await traced('/api/v1/teams', { token: SERVICE_TOKEN });
  const ofRequest = await until(
    () => {
      const found = lines.filter((line) => line['request_id'] === id);
      return found.length === 2 && found;
    },
    { describe: 'the lines of the error and of the request' },
  );
  expect(ofRequest.map((line) => line['trace_id'])).toEqual([span.traceId, span.traceId]);
});
