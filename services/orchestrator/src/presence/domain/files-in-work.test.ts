import { expect, test } from 'vitest';
import { type ReceivedClaim } from '../../agents/domain/received-claim.ts';
import { AGENTS_WITH_FILES_MAX, FilesInWork } from './files-in-work.ts';

const claim = (taskId: string, at: number, state: ReceivedClaim['state'] = 'executing'): ReceivedClaim => ({
  beatIndex: at,
  state,
  taskId,
  beatsLeft: null,
  progress: null,
  at,
});

function overlapping(): FilesInWork {
  const files = new FilesInWork();
  files.receive('a', claim('1', 1), ['own.ts']);
  files.receive('b', claim('2', 2), ['cart.ts', 'hidden.ts']);
  files.receive('a', claim('1', 3), ['cart.ts', 'own.ts']);
  return files;
}

test('the later agent is the one that began the overlap, whatever both change afterwards', () => {
  const files = overlapping();
  expect(files.shared('a', ['b'], 0)).toEqual([
    { agent_id: 'b', task_id: '2', files: ['cart.ts'], later: 'own' },
  ]);
  files.receive('b', claim('2', 4), ['cart.ts', 'own.ts']);
  files.receive('b', claim('2', 5), undefined);
  expect(files.shared('b', ['a'], 0)).toMatchObject([{ files: ['cart.ts', 'own.ts'], later: 'other' }]);
});

test.each<[string, (files: FilesInWork) => void]>([
  ['has completed', (files) => files.receive('b', claim('2', 4, 'completed'), ['cart.ts'])],
  ['has turned to another task', (files) => files.receive('b', claim('3', 4), undefined)],
  ['has undone its change', (files) => files.receive('b', claim('2', 4), [])],
  ['works on the same task', (files) => files.receive('b', claim('1', 4), ['cart.ts'])],
])('an agent that %s shares no file', (_, change) => {
  const files = overlapping();
  change(files);
  expect(files.shared('a', ['b'], 0)).toEqual([]);
});

test('a silent agent shares no file, and is forgotten first', () => {
  const files = overlapping();
  expect(files.shared('a', ['b'], 3)).toEqual([]);
  for (let agent = 1; agent < AGENTS_WITH_FILES_MAX; agent += 1)
    files.receive(`${agent}`, claim('9', 4), ['cart.ts']);
  expect(files.shared('a', ['b', '1'], 0)).toMatchObject([{ agent_id: '1' }]);
});
