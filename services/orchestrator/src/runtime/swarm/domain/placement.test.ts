import { expect, test } from 'vitest';
import { agentConstraints, MISSING_IMAGE_MS, missingImages } from './placement.ts';

const manager = { id: 'm', role: 'manager', state: 'ready', availability: 'active' };
const worker = (id: string, over = {}) => ({ ...manager, id, role: 'worker', ...over });
const rejected = (nodeId: string) => ({ nodeId, image: 'agent:1', error: 'No such image: agent:1' });

test.each([
  ['no worker', [], [], []],
  ['a worker', [worker('a')], [], ['node.role==worker']],
  ['the only worker is down', [worker('a', { state: 'down' })], [], []],
  ['the only worker is drained', [worker('a', { availability: 'drain' })], [], []],
  ['the only worker lacks the image', [worker('a')], ['a'], ['node.id!=a']],
  ['one of two lacks it', [worker('a'), worker('b')], ['a'], ['node.role==worker', 'node.id!=a']],
  ['all nodes lack it', [worker('a')], ['a', 'm'], ['node.role==worker']],
])('%s', (_, workers, lacking: string[], constraints) => {
  const missing = missingImages([], lacking.map(rejected), 0);
  expect(agentConstraints([manager, ...workers], missing, 'agent:1')).toEqual(constraints);
});

test('a worker is avoided for that image only, and not for ever', () => {
  const missing = missingImages([], [rejected('a'), rejected('a'), { ...rejected('b'), error: 'exit 1' }], 0);
  expect(missing).toEqual([{ nodeId: 'a', image: 'agent:1', at: 0 }]);
  expect(agentConstraints([manager, worker('a')], missing, 'agent:2')).toEqual(['node.role==worker']);
  expect(missingImages(missing, [], MISSING_IMAGE_MS - 1)).toEqual(missing);
  expect(missingImages(missing, [], MISSING_IMAGE_MS)).toEqual([]);
});
