import { EVENT_BYTES_MAX, scaling } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { type ScalingOperation, type Wave } from './domain/operation.ts';
import { scalingView } from './view.ts';

test('an operation with the most waves and the longest reasons fits into an event', () => {
  const reason = 'x'.repeat(scaling.GATE_REASON_CHARACTERS_MAX);
  const gates = scaling.GATES.map((gate) => ({ gate, result: 'inconclusive', reason }) as const);
  const waves = Array.from({ length: scaling.WAVES_MAX }, (_, index): Wave => ({
    number: index + 1,
    agents: scaling.WAVE_AGENTS_MAX,
    status: 'rolled_back',
    isAccepted: true,
    gates,
    startedAt: 1_000,
    endedAt: 2_000,
  }));
  const operation: ScalingOperation = {
    id: '01890a5d-ac96-774b-bcce-b302099a8057',
    direction: 'up',
    role: 'x'.repeat(64),
    agents: scaling.SCALED_AGENTS_MAX,
    waveSizes: waves.map(({ agents }) => agents),
    staggerBeats: 1,
    minHealthyBeats: 2,
    requestedBy: 'x'.repeat(200),
    status: 'cancelled',
    reason: 'x'.repeat(2_000),
    waves,
    revision: 100,
    createdAt: 0,
    updatedAt: 3_000,
  };
  const view = scaling.ScalingOperationView.parse(scalingView(operation));
  expect(Buffer.byteLength(JSON.stringify(view))).toBeLessThan(EVENT_BYTES_MAX - 4_096);
});
