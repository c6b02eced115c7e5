import { PAYLOAD_BYTES_MAX, work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { shortenEarlier } from './earlier-rounds.ts';

const CHECKS = 50;

test('many rounds with long checks fit into one message, and the newest of each outcome stays whole', () => {
  const check = { name: 'test', status: 'passed', exit_code: 0 } as const;
  const output = 'x'.repeat(work.CHECK_OUTPUT_CHARACTERS_MAX);
  const rounds = Array.from({ length: 30 }, (_, index): work.RoundRecord => ({
    round: index + 1,
    outcome: index % 2 === 0 ? 'done' : 'failed',
    head: null,
    summary: 'é'.repeat(work.SUMMARY_CHARACTERS_MAX),
    checks: Array.from({ length: CHECKS }, () => ({ ...check, output })),
    findings: [],
    submitted_at: '2026-01-01T00:00:00Z',
  }));
  const shortened = shortenEarlier(rounds);
  expect(Buffer.byteLength(JSON.stringify(rounds))).toBeGreaterThan(PAYLOAD_BYTES_MAX);
  expect(Buffer.byteLength(JSON.stringify(shortened))).toBeLessThan(PAYLOAD_BYTES_MAX / 4);
  expect(shortened.slice(-2)).toEqual(rounds.slice(-2));
  expect(shortened.map(({ outcome }) => outcome)).toEqual(rounds.map(({ outcome }) => outcome));
});
