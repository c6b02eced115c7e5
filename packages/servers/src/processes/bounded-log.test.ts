import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { BoundedLog } from './bounded-log.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'whoosh-log-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

test('starts a new file for each run and keeps the previous one', () => {
  const path = join(directory, 'some', 'a.log');
  const first = new BoundedLog(path);
  first.write(Buffer.from('first run\n'));
  first.close();
  const second = new BoundedLog(path);
  second.write(Buffer.from('second run\n'));
  second.close();
  expect(readFileSync(path, 'utf8')).toBe('second run\n');
  expect(readFileSync(`${path}.1`, 'utf8')).toBe('first run\n');
});

test('keeps at most two files of the given size, with the newest lines', () => {
  const path = join(directory, 'a.log');
  const log = new BoundedLog(path, 100);
  for (let line = 0; line < 50; line++) log.write(Buffer.from(`line ${line}\n`));
  log.close();
  const [current, older] = [readFileSync(path, 'utf8'), readFileSync(`${path}.1`, 'utf8')];
  expect(current.length).toBeLessThanOrEqual(100);
  expect(older.length).toBeLessThanOrEqual(100);
  expect((older + current).trimEnd().split('\n').at(-1)).toBe('line 49');
  expect(log.tail(2)).toBe('line 48\nline 49');
});

test('a file that cannot be written ends nobody, and says later what it lacks', () => {
  const folder = join(directory, 'logs');
  const log = new BoundedLog(join(folder, 'a.log'), 100);
  rmSync(folder, { recursive: true });
  log.write(Buffer.alloc(101, 'x'));
  mkdirSync(folder);
  log.write(Buffer.from('again\n'.repeat(20)));
  log.close();
  expect(readFileSync(log.path, 'utf8')).toMatch(/^\n101 bytes of this log could not be written.\nagain\n/);
});
