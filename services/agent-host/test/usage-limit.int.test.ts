import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { TestPulse } from '@whoosh/backbeat-sdk/testing';
import { connectBus } from '@whoosh/bus';
import { backbeat } from '@whoosh/contracts';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { quietLog, startNats, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { feedback, record } from './earlier-work.ts';
import { limitAfterOutput } from './limit-after-output.ts';
import { scriptedProfile, startHost } from './start-host.ts';
import { startRound } from './start-round.ts';
import { type Step } from './step.ts';
import { TestGateway } from './test-gateway.ts';

const PATIENT = { timeoutMs: 60_000 };
const NO_NATS = 'nats://127.0.0.1:1';
const TASK = { title: 'Add a greeting', body: 'Greet the reader.' };
const DONE = { outcome: 'done', summary: 'It greets.' };
/** More prompts than a test needs. */
const PROMPTS = 50;

/** A model provider that accepts every call, or has a limit in the middle of each answer. */
async function startProvider(isLimited = () => false) {
  const limit = limitAfterOutput({ api: 'messages' }).reply.body;
  const server = createServer((request, response) => {
    request.resume();
    response.end(isLimited() ? limit : '{}');
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      server.close();
      server.closeAllConnections();
    },
  };
}

/** An agent that calls the model in each step, and goes on whatever the answer is. */
function callingProfile(steps: readonly Step[]) {
  const call = `fetch(process.env.MODEL_URL + '/v1/messages', { method: 'POST', body: '{}', headers: { 'x-api-key': process.env.MODEL_TOKEN } })`;
  const profile = scriptedProfile(steps.map((step) => ({ ...step, run: `node -e "${call}"` })));
  const variables = { ...profile.variables, MODEL_URL: '{model_url}', MODEL_TOKEN: '{model_token}' };
  return { ...profile, provider: 'anthropic' as const, variables };
}

test.concurrent('a usage limit of the provider pauses the work, and the same session continues afterwards', async () => {
  await using nats = await startNats();
  const [registry, log] = [newRegistry('test'), quietLog()];
  await using bus = await connectBus({ servers: nats.url, service: 'test', profile: 'beat', log, registry });
  await bus.ensureStreams(['BACKBEAT_BEATS', 'BACKBEAT_CLAIMS']);
  const waiting: string[] = [];
  bus.connection.subscribe('backbeat.c.claim.*', {
    callback: (_, message) => {
      const { state, notes = '' } = backbeat.StatusClaim.parse(message.json());
      if (state === 'blocked') waiting.push(notes);
    },
  });
  using pulse = new TestPulse({ connection: bus.connection, clusterId: 'c', tempoBpm: 300 });
  pulse.start();
  let isLimited = true;
  await using provider = await startProvider(() => isLimited);
  await using gateway = await TestGateway.start(TASK);
  gateway.modelUrl = provider.url;
  const step = { callsModel: true, files: { greeting: 'hello\n' }, says: DONE };
  const profile = scriptedProfile(Array.from({ length: PROMPTS }, () => step));
  const variables = { ...profile.variables, MODEL_URL: '{model_url}', MODEL_TOKEN: '{model_token}' };
  await using host = await startHost(gateway, {
    natsUrl: nats.url,
    profile: { ...profile, provider: 'anthropic', variables },
  });
  await until(() => waiting.length > 0, PATIENT);
  expect(waiting[0]).toContain("waits for the end of the model provider's usage limit");
  expect(gateway.results).toEqual([]);
  isLimited = false;
  await until(() => gateway.results.length > 0, PATIENT);
  expect(gateway.results[0]).toMatchObject(DONE);
  expect(gateway.read(gateway.task.branch, 'greeting')).toBe('hello\n');
  expect(host.prompts()[1]).toMatch(
    /^A limit or an outage of the model provider has interrupted you\.[^]*Greet the/,
  );
  await until(() => gateway.transcript.some(({ text }) => text?.includes('Then it continues.')), PATIENT);
});

test.concurrent('an agent that repeats refused calls without end is paused too', async () => {
  let isLimited = true;
  await using provider = await startProvider(() => isLimited);
  await using gateway = await TestGateway.start(TASK);
  gateway.modelUrl = provider.url;
  const step = { callsModel: true, repeatsCalls: true, files: { greeting: 'hello\n' }, says: DONE };
  const profile = scriptedProfile(Array.from({ length: PROMPTS }, () => step));
  const variables = { ...profile.variables, MODEL_URL: '{model_url}', MODEL_TOKEN: '{model_token}' };
  await using host = await startRound(gateway, {
    profile: { ...profile, provider: 'anthropic', variables },
  });
  const isPaused = () => gateway.transcript.some(({ text }) => text?.includes("provider's usage limit"));
  await until(isPaused, { ...PATIENT, describe: () => host.log() });
  isLimited = false;
  await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
  expect(gateway.results[0]).toMatchObject(DONE);
});

test.concurrent('an agent with its own login reports the limit in its error', async () => {
  await using gateway = await TestGateway.start(TASK);
  const profile = scriptedProfile([
    { fails: "You've hit your usage limit. Try again in 1 second.", says: '' },
    { files: { greeting: 'hello\n' }, says: DONE },
  ]);
  await using host = await startRound(gateway, { profile });
  await until(() => gateway.results.length > 0, PATIENT);
  expect(gateway.results[0]).toMatchObject(DONE);
  expect(host.prompts()).toHaveLength(2);
});

test.concurrent.each([
  ['task', true, 'model'],
  ['project', true, 'project_budget'],
  ['project', undefined, undefined],
])(
  'an exhausted %s budget is the reason of the result, whatever the agent says (takes_cause: %s)',
  async (scope, takesCause, cause) => {
    await using provider = await startProvider();
    await using gateway = await TestGateway.start({ ...TASK, takes_cause: takesCause });
    gateway.exhaustedScope = scope;
    gateway.modelUrl = provider.url;
    gateway.isBudgetExhausted = () => true;
    await using host = await startRound(gateway, {
      profile: callingProfile([{ says: 'Oh.' }]),
    });
    await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
    expect(gateway.results[0]).toMatchObject({
      outcome: 'failed',
      summary: 'The budget of this task of $5.00 is used up.',
    });
    expect(gateway.results[0]?.cause).toBe(cause);
    expect(host.prompts()).toHaveLength(1);
  },
);

test.concurrent('an agent continues after an outage of the model relay, and after its token has expired', async () => {
  await using provider = await startProvider();
  await using gateway = await TestGateway.start(TASK);
  gateway.modelUrl = provider.url;
  gateway.unavailableModelCalls = 4;
  const untilExpired = 'until [ -e ../expired ]; do sleep 0.05; done';
  const profile = scriptedProfile([
    { callsModel: true, run: untilExpired, says: 'I need more time.' },
    { callsModel: true, files: { greeting: 'hello\n' }, says: DONE },
  ]);
  const variables = { ...profile.variables, MODEL_URL: '{model_url}', MODEL_TOKEN: '{model_token}' };
  await using host = await startHost(gateway, {
    natsUrl: NO_NATS,
    profile: { ...profile, provider: 'anthropic', variables },
  });
  await until(() => host.prompts().length === 1, { ...PATIENT, describe: () => host.log() });
  gateway.expireToken();
  await writeFile(join(host.folder, 'expired'), '');
  await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
  expect(gateway.results[0]).toMatchObject(DONE);
  expect(gateway.unavailableModelCalls).toBe(0);
});

test.concurrent('a result counts although the budget ended before all points were answered', async () => {
  await using provider = await startProvider();
  await using gateway = await TestGateway.start(TASK);
  gateway.modelUrl = provider.url;
  gateway.isBudgetExhausted = () => true;
  const head = gateway.commit(gateway.task.branch, { greeting: 'hi\n' });
  gateway.task = {
    ...gateway.task,
    rounds: [record(1, { head })],
    feedback: [feedback(1, 'Greet twice.')],
  };
  const step = { files: { greeting: 'hello\n' }, says: DONE };
  await using host = await startRound(gateway, {
    profile: callingProfile([step]),
    round: 2,
  });
  await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
  expect(gateway.results[0]).toMatchObject({
    ...DONE,
    notices: [expect.stringContaining('gave no answer to “Greet twice.”')],
  });
  expect(host.prompts()).toHaveLength(1);
});
