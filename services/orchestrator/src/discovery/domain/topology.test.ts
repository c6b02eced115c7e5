import { expect, test } from 'vitest';
import { foundAgentView } from '../view.ts';
import { agentsOfAddresses } from './found-agents.ts';
import { groupByNode } from './topology.ts';

test('agents are grouped by node, and those on an unknown node come last', () => {
  const on = (node: string | null, address: string) => ({
    node,
    agent: foundAgentView(...(agentsOfAddresses([address], 'a', 0) as [never])),
  });
  const nodes = groupByNode([on(null, '1'), on('b', '2'), on('a', '3'), on('b', '4'), on(null, '5')]);
  expect(nodes.map(({ node, agents }) => [node, agents.map(({ agent_id: id }) => id)])).toEqual([
    ['a', ['a-3']],
    ['b', ['a-2', 'a-4']],
    [null, ['a-1', 'a-5']],
  ]);
});
