import { claimSignatures, type HeaderSource } from '@whoosh/beat-signatures/claims';
import { readTrustedKeys } from '@whoosh/beat-signatures';
import { TestSigner } from '@whoosh/beat-signatures/testing';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { quietLog, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { type VerificationQueueOptions, type ClaimMessage, ClaimVerifier } from './claim-verifier.ts';
import { PresenceMetrics } from './metrics.ts';

const SLOW = { timeoutMs: 60_000 };
const UNTIL_MS = Date.UTC(2027, 0, 1);
const a = new TestSigner('a1', 'a');
const starter = new TestSigner('w1', 'w-*');
const brought = starter.vouchFor('w-1', 'c');
const keys = readTrustedKeys([`${a.line} until=2027-01-01T00:00:00Z`, starter.line].join('\n'));

/** The number of the beat identifies the claim in the results. */
function say(
  agentId: string,
  beatIndex: number,
  by?: TestSigner,
  over: Partial<ClaimMessage> = {},
): ClaimMessage {
  const payload = new TextEncoder().encode(`${agentId} ${beatIndex}`);
  const headers: HeaderSource | undefined = by?.headers(payload);
  const claim = { beatIndex, state: 'idle', taskId: null, beatsLeft: null, progress: null, at: 1 } as const;
  return { agentId, claim, receivedAt: 1, payload, headers, ...over };
}

function openVerifier(
  required: boolean,
  isWorthVerifying: VerificationQueueOptions['isWorthVerifying'] = () => true,
) {
  const signatures = claimSignatures({ keys, required });
  if (signatures === undefined) throw new Error('a policy has settings');
  const metrics = new PresenceMetrics(newRegistry('test'));
  const verifier = new ClaimVerifier({ signatures, cluster: 'c', metrics, log: quietLog() });
  const accepted: string[] = [];
  const queue = verifier.openQueue({
    isWorthVerifying,
    onAccepted: (agentId, { beatIndex }) => void accepted.push(`${agentId} ${beatIndex}`),
  });
  return {
    verifier,
    queue,
    accepted,
    refused: async () => {
      const { values } = await metrics.claimsRejected.get();
      return Object.fromEntries(values.map(({ labels, value }) => [labels.reason, value]));
    },
    async [Symbol.asyncDispose]() {
      queue[Symbol.dispose]();
      await verifier[Symbol.asyncDispose]();
    },
  };
}

const GENUINE = [say('a', 1, a), say('w-1', 2, brought), say('w-2', 3, starter)];
const FORGED = [
  say('a', 11, starter),
  say('w-2', 12, brought),
  say('a', 13, new TestSigner('a1', 'a')),
  say('a', 14, a, { payload: new TextEncoder().encode('another') }),
  say('w-1', 15, new TestSigner('w1', 'w-*').vouchFor('w-1', 'c')),
  say('w-1', 16, starter.vouchFor('w-1', 'another-cluster')),
];
const UNSIGNED = [say('a', 21), say('w-1', 22)];
// Sent for a beat before its key expired, received afterwards.
const LATE = say('a', 31, a, { receivedAt: UNTIL_MS });
const ALL = [...FORGED, ...GENUINE, ...UNSIGNED, LATE, say('a', 99, a)];

test.each([
  { required: true, counts: { signature: 7, unsigned: 2 }, unsigned: [] },
  { required: false, counts: { signature: 7 }, unsigned: ['a 21', 'w-1 22'] },
])('accepts only valid signatures; required: $required', async (row) => {
  await using open = openVerifier(row.required);
  for (const said of ALL) open.queue.add(said);
  await until(() => open.accepted.includes('a 99'), SLOW);
  expect(open.accepted).toEqual(['a 1', 'w-1 2', 'w-2 3', ...row.unsigned, 'a 99']);
  expect(await open.refused()).toEqual(row.counts);
});

test.each([true, false])('accepts only valid signatures of stored claims; required: %s', async (required) => {
  await using open = openVerifier(required);
  const many = Array.from({ length: 150 }, (_, i) => say('a', 100 + i, i % 3 === 0 ? starter : a));
  const accepted = await open.verifier.filterGenuine([...ALL, ...many]);
  expect(accepted.map(({ beatIndex }) => beatIndex)).toEqual([
    1,
    2,
    3,
    ...(required ? [] : [21, 22]),
    99,
    ...many.flatMap(({ claim }, i) => (i % 3 === 0 ? [] : [claim.beatIndex])),
  ]);
  expect(await open.verifier.filterGenuine([])).toEqual([]);
});

test('a claim that would change nothing is neither verified nor counted as rejected', async () => {
  await using open = openVerifier(false, (_agent, { beatIndex }) => beatIndex >= 50);
  // Its signature is wrong, which only a verification finds.
  open.queue.add(say('a', 1, new TestSigner('a1', 'a')));
  open.queue.add(say('a', 2));
  open.queue.add(say('a', 50, a));
  await until(() => open.accepted.includes('a 50'), SLOW);
  expect(open.accepted).toEqual(['a 2', 'a 50']);
  expect(await open.refused()).toEqual({});
});

test('only claims that do not fit into the queue are dropped', async () => {
  await using open = openVerifier(true);
  const said = say('a', 1, a, { payload: new Uint8Array(1024 * 1024) });
  // Sixteen claims of this size fit into the queue. The loop does not pause, so the thread cannot answer.
  for (let i = 0; i < 20; i += 1) open.queue.add(said);
  expect(await open.refused()).toEqual({ overrun: 4 });
  await until(async () => (await open.refused())['signature'] === 16, SLOW);
  open.queue.add(say('a', 2, a));
  await until(() => open.accepted.includes('a 2'), SLOW);
});
