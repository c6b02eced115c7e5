/** The way of an agent's spans through the gateway to the collector. */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { type AddressInfo } from 'node:net';
import { inSpan, startTracing } from '@whoosh/lifecycle/telemetry';
import { OtlpReceiver, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { SPAN_REQUESTS_PER_MINUTE_MAX } from '../src/domain/rate-class.ts';
import { SPANS_PATH } from '../src/routes/spans.ts';
import { runGateway, token } from './running-gateway.ts';

const NO_SPANS = { method: 'POST', json: { resourceSpans: [] } };

test('the spans of an agent reach the collector', async () => {
  await using collector = await OtlpReceiver.start();
  await using run = await runGateway({ collector: collector.url });
  const agent = { serviceName: 'whoosh-agent-host', version: '1', environment: 'test', sampleRate: 1 };
  // An agent does not reach a collector by itself.
  const tracing = await startTracing({ ...agent, enabled: true, endpoint: 'http://127.0.0.1:1/v1/traces' });
  const own = await token('agent');
  tracing.sendTo(`${run.url}${SPANS_PATH}`, () => own);
  await inSpan('agent round', {}, () => Promise.resolve());
  await tracing.shutdown();
  const round = await until(() => collector.spans.find(({ name }) => name === 'agent round'));
  expect(round.service).toBe('whoosh-agent-host');
});

test('an agent does not wait for a collector that never answers', async () => {
  const collector = createServer().listen(0, '127.0.0.1');
  await once(collector, 'listening');
  const { port } = collector.address() as AddressInfo;
  await using run = await runGateway({ collector: `http://127.0.0.1:${port}/v1/traces` });
  const forwarded = once(collector, 'request') as Promise<[IncomingMessage]>;
  expect((await run.fetch(SPANS_PATH, { ...NO_SPANS, token: await token('agent') })).status).toBe(200);
  const [request] = await forwarded;
  expect(request.socket.destroyed).toBe(false);
  collector.close();
  collector.closeAllConnections();
});

test('too many spans are rejected, and do not use up the requests for the work of the agent', async () => {
  await using run = await runGateway({ requestsPerMinute: 1 });
  const agent = await token('agent');
  const send = async () => (await run.fetch(SPANS_PATH, { ...NO_SPANS, token: agent })).status;
  const statuses = await Promise.all(Array.from({ length: SPAN_REQUESTS_PER_MINUTE_MAX }, send));
  expect(new Set(statuses)).toEqual(new Set([200]));
  expect(await send()).toBe(429);
  expect((await run.fetch('/api/v1/backbeat/status', { token: agent })).status).toBe(200);
});
