import { expect, test } from 'vitest';
import { readEvents } from './server-sent-events.ts';

const readFrame = async (frame: string) =>
  (await Array.fromAsync(readEvents(new Response(`${frame}\n\n`))))[0];

test('reads id, event and data', async () => {
  expect(await readFrame('id: 12\nevent: whoosh.task.opened.v1\ndata: {"a":1}')).toEqual({
    id: '12',
    event: 'whoosh.task.opened.v1',
    data: { a: 1 },
  });
});

test('reads an event with several lines and without a name', async () => {
  expect(await readFrame('data: [1,\ndata:2]')).toEqual({ id: undefined, event: 'message', data: [1, 2] });
});

test('ignores comments and invalid JSON', async () => {
  expect(await readFrame(': alive')).toBeUndefined();
  expect(await readFrame('data: alive')).toBeUndefined();
});

test('rejects an event that is too long', async () => {
  const events = readEvents(new Response(`data: ${'1'.repeat(2_000_000)}`));
  await expect(Array.fromAsync(events)).rejects.toThrow(/max buffer size/);
});
