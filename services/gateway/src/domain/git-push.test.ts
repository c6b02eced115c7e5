import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { pushProblem, PUSH_HEAD_BYTES_MAX, readPushHead, rejectedPush } from './git-push.ts';

const A = 'a'.repeat(40);
const B = 'b'.repeat(40);
const NONE = '0'.repeat(40);
const BRANCH = 'whoosh/7-add-retry';
const REF = `refs/heads/${BRANCH}`;

const packet = (text: string) => `${(Buffer.byteLength(text) + 4).toString(16).padStart(4, '0')}${text}`;
const push = (...packets: string[]) => Buffer.from(`${packets.map(packet).join('')}0000`);

function verdict(bytes: Buffer): string | undefined {
  const reading = readPushHead(bytes);
  if (reading.state !== 'complete') return reading.state === 'malformed' ? reading.reason : 'incomplete';
  return pushProblem(reading.head, BRANCH);
}

describe('a push', () => {
  test.each([
    ['to the branch of the task', push(`${A} ${B} ${REF}\0 report-status side-band-64k agent=git/2`)],
    ['of a new branch from a shallow clone', push(`shallow ${A}`, `${NONE} ${B} ${REF}\0report-status`)],
    ['with a line break after the command', push(`${A} ${B} ${REF}\n`)],
    ['with SHA-256 names', push(`${'a'.repeat(64)} ${'b'.repeat(64)} ${REF}`)],
    ['without a command', Buffer.from('0000')],
    ['followed by its pack', Buffer.concat([push(`${A} ${B} ${REF}`), Buffer.from('PACK\0\xff', 'latin1')])],
  ])('is allowed %s', (_name, bytes) => {
    expect(verdict(bytes)).toBeUndefined();
  });

  test.each([
    ['to another branch', push(`${A} ${B} refs/heads/main`), BRANCH],
    ['to a longer name', push(`${A} ${B} ${REF}.2`), BRANCH],
    ['to a tag', push(`${A} ${B} refs/tags/${BRANCH}`), BRANCH],
    ['that opens a pull request', push(`${A} ${B} refs/for/main`), BRANCH],
    ['that deletes the branch', push(`${A} ${NONE} ${REF}`), 'delete'],
    ['of two branches', push(`${A} ${B} ${REF}\0report-status`, `${A} ${B} refs/heads/main`), 'one branch'],
    ['with options', push(`${A} ${B} ${REF}\0report-status push-options`), 'push options'],
    ['with options after a tab', push(`${A} ${B} ${REF}\0report-status\tpush-options`), 'push options'],
    ['with options and a value', push(`${A} ${B} ${REF}\0push-options=1`), 'push options'],
    ['with a certificate', push('push-cert\0report-status', 'certificate version 0.1'), 'signed'],
    ['with capabilities again', push(`${A} ${B} ${REF}`, `${A} ${B} ${REF}\0push-options`), 'first'],
    ['with another separator', Buffer.from(`${packet(`${A} ${B} ${REF}`)}0001`), 'length'],
    ['with an empty packet', Buffer.from('00040000'), 'length'],
    ['with a length that is no number', Buffer.from('zzzz'), 'length'],
    ['with upper-case names', push(`${A.toUpperCase()} ${B} ${REF}`), 'invalid'],
    ['with too many commands', Buffer.alloc(PUSH_HEAD_BYTES_MAX, packet(`shallow ${A}`)), 'longer'],
  ])('is rejected %s', (_name, bytes, reason) => {
    expect(verdict(bytes)).toContain(reason);
  });

  test('is read in the same way in whatever pieces it arrives', () => {
    const whole = push(`shallow ${A}`, `${A} ${B} ${REF}\0report-status`);
    for (let at = 0; at < whole.length; at += 1) expect(verdict(whole.subarray(0, at))).toBe('incomplete');
    expect(verdict(whole)).toBeUndefined();
  });

  test('is allowed only when every command names the branch, for any bytes', async () => {
    const ref = fc.constantFrom(REF, 'refs/heads/main', 'refs/for/main', `${REF}\n`, `${REF}\0push-options`);
    const line = fc.oneof(
      fc.tuple(fc.constantFrom(A, NONE), fc.constantFrom(B, NONE), ref).map((parts) => parts.join(' ')),
      fc.constantFrom(`shallow ${A}`, 'push-cert\0', ''),
      fc.string({ maxLength: 100 }),
    );
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 4 }), (lines) => {
        if (verdict(push(...lines)) !== undefined) return;
        const commands = lines.filter((one) => !one.startsWith('shallow '));
        expect(commands.length).toBeLessThanOrEqual(1);
        for (const command of commands) expect(command.split(/[ \n\0]/)[2]).toBe(REF);
      }),
      { numRuns: 2_000 },
    );
  });
});

describe('the answer to a rejected push', () => {
  const command = { old: A, new: B, ref: 'refs/heads/main' };

  test('names the reason for each branch', () => {
    expect(rejectedPush({ commands: [command], capabilities: ['report-status'] }, 'no').toString()).toBe(
      '000eunpack ok\n001ang refs/heads/main no\n0000',
    );
  });

  test('is sent on the first band when git asks for bands', () => {
    const answer = rejectedPush({ commands: [command], capabilities: ['side-band-64k'] }, 'no');
    expect(answer.subarray(0, 5)).toEqual(Buffer.from('0031\x01'));
    expect(answer.subarray(-8).toString()).toBe('00000000');
  });
});
