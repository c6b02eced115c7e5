import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type StoredFrame } from '../domain/event-ring.ts';
import { type Rights } from '../domain/rights.ts';
import { limitStream, type StreamLimit } from './limit-stream.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const rightsTo = (...ids: string[]): Rights => ({
  kind: 'limited',
  repositories: new Map(ids.map((id) => [id, { id, name: id, mayWrite: false }])),
});

/** The data of a frame is the id of its repository. */
async function open(rights: Rights, more: Partial<StreamLimit> = {}) {
  const state: { rights: Rights | Error } = { rights };
  const got: string[] = [];
  let publish: (frame: StoredFrame) => void = () => {};
  const source = {
    isOpen: true,
    bounds: () => Promise.resolve({ first: 0, last: 0 }),
    subscribe(live: typeof publish) {
      publish = live;
      return Promise.resolve(() => {});
    },
  };
  await limitStream(source, {
    rights,
    readRights: () =>
      state.rights instanceof Error ? Promise.reject(state.rights) : Promise.resolve(state.rights),
    findRepository: ({ data }) => Promise.resolve(data),
    ...more,
  }).subscribe(() => {}, {
    after: undefined,
    signal: new AbortController().signal,
    replay: ({ data }) => Promise.resolve(void got.push(data)),
    reset: () => got.push('reset'),
    end: () => got.push('end'),
  });
  const send = async (...ids: string[]) => {
    for (const data of ids) publish({ id: 1, event: 'test', data });
    await vi.advanceTimersByTimeAsync(0);
  };
  return { state, got, send };
}

test('frames keep their order when the repository of the first one takes longer to find', async () => {
  const first = Promise.withResolvers<string>();
  const { got, send } = await open(rightsTo('a', 'b'), {
    findRepository: ({ data }) => (data === 'a' ? first.promise : Promise.resolve(data)),
  });
  await send('a', 'foreign', 'b');
  expect(got).toEqual([]);
  first.resolve('a');
  await send();
  expect(got).toEqual(['a', 'b']);
});

test('a lost repository causes a reset, also without a frame, and its frames stop', async () => {
  const { state, got, send } = await open(rightsTo('a', 'b'));
  state.rights = rightsTo('a', 'b');
  await send('a');
  state.rights = rightsTo('b');
  await vi.advanceTimersByTimeAsync(5_000);
  expect(got).toEqual(['a', 'reset']);
  await send('a', 'b');
  expect(got).toEqual(['a', 'reset', 'b']);
});

test('a transcript ends when its repository is lost, and ignores other changes', async () => {
  const { state, got, send } = await open(rightsTo('a', 'b'), { dependsOn: ['a'] });
  state.rights = rightsTo('a');
  await send('a');
  state.rights = rightsTo();
  await send('a', 'a');
  expect(got).toEqual(['a', 'reset', 'end']);
});

test.each([
  ['the rights are unknown', rightsTo('a'), new Error('Gitea does not answer')],
  ['an administrator is demoted', { kind: 'all' } as const, rightsTo('a')],
])('the stream ends when %s', async (_name, before, after) => {
  const { state, got, send } = await open(before);
  await send('a');
  state.rights = after;
  await send('a');
  expect(got).toEqual(['a', 'reset', 'end']);
});

test('a reader who falls too far behind is told to load again', async () => {
  const { got, send } = await open(rightsTo('a'), { findRepository: () => new Promise(() => {}) });
  await send(...Array.from({ length: 5_002 }, () => 'a'));
  expect(got).toEqual(['reset', 'end']);
});
