import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { LINE_CHARACTERS_MAX, logLines } from './log-lines.ts';

function read(text: string, chunkBytes: number): Promise<string[]> {
  const bytes = Buffer.from(text);
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, index) =>
    bytes.subarray(index * chunkBytes, (index + 1) * chunkBytes),
  );
  return Array.fromAsync(logLines(Readable.from(chunks)));
}

test('lines lose their timestamps, wherever a chunk ends', async () => {
  const log = '2026-03-01T10:00:00.1234567Z   ❌ größer\n2026-03-01T10:00:01.0000000Z \nlast';
  expect(await read(log, 1)).toEqual(['  ❌ größer', '', 'last']);
});

test('only the beginning of a long line is kept', async () => {
  const lines = await read(`a${'b'.repeat(1_000_000)}\nnext\n`, 65_536);
  expect(lines).toEqual([`a${'b'.repeat(LINE_CHARACTERS_MAX - 1)}`, 'next']);
});
