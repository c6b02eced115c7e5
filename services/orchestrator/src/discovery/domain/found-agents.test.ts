import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  agentsOfAddresses,
  agentsOfTasks,
  matchingNames,
  type AgentTask,
  matchRegistered,
} from './found-agents.ts';

const CREATED = Date.parse('2026-12-22T15:00:00.123Z');
const on = (name: string, address: string) => ({ name, address: `${address}/24` });
const task = (over: Partial<AgentTask> = {}): AgentTask => ({
  id: 't1',
  createdAt: CREATED,
  service: 'CHORUS_chorus',
  slot: 3,
  nodeId: 'abcdefghijklmnop',
  node: 'worker-1',
  networks: [on('ingress', '10.0.0.9'), on('CHORUS_chorus_net', '10.0.1.9')],
  ...over,
});

test.for([
  ['its exact name', ['a_chorus_net', 'chorus_net'], ['chorus_net']],
  ['the name of a stack before it', ['a_chorus_net', 'chorus_net2'], ['a_chorus_net']],
  ['several stacks', ['a_chorus_net', 'b_chorus_net'], ['a_chorus_net', 'b_chorus_net']],
  ['no separator', ['achorus_net'], []],
] as const)('matches %s', ([, names, expected]) => {
  expect(matchingNames(names, 'chorus_net')).toEqual(expected);
});

test('a task is an agent with its address on the network of agents', () => {
  expect(agentsOfTasks([task()], 'chorus_net')).toEqual([
    {
      id: expect.stringMatching(/^0[0-9a-f]{7}-[0-9a-f]{4}-7/) as string,
      agentId: 'CHORUS_chorus-3',
      name: 'CHORUS_chorus.3',
      address: '10.0.1.9',
      node: 'worker-1',
      since: CREATED,
    },
  ]);
});

test.for([
  ['no network', []],
  ['another network only', [on('other_net', '10.0.2.9')]],
])('a task with %s is no agent', ([, networks]) => {
  expect(agentsOfTasks([task({ networks: networks as AgentTask['networks'] })], 'chorus_net')).toEqual([]);
});

test('25 tasks on the network of a stack are 25 agents', () => {
  const tasks = Array.from({ length: 25 }, (_, index) =>
    task({ id: `t${index}`, slot: index + 1, networks: [on('CHORUS_chorus_net', `10.0.1.${index + 2}`)] }),
  );
  const found = agentsOfTasks(tasks, 'chorus_net');
  expect(new Set(found.map(({ agentId }) => agentId)).size).toBe(25);
  expect(new Set(found.map(({ id }) => id)).size).toBe(25);
});

test('a service that runs on each node has one agent there', () => {
  expect(agentsOfTasks([task({ slot: undefined })], 'chorus_net')[0]?.agentId).toBe(
    'CHORUS_chorus-abcdefghijkl',
  );
});

test('DNS gives one agent for each address, with the same id in every replica', () => {
  const found = agentsOfAddresses(['10.0.1.2', 'fd00::2', '10.0.1.2'], 'chorus', 5);
  expect(found.map(({ agentId }) => agentId)).toEqual(['chorus-10-0-1-2', 'chorus-fd00::2']);
  expect(agentsOfAddresses(['10.0.1.2'], 'chorus', 99)[0]?.id).toBe(found[0]?.id);
});

test.for([
  ['the address', 'http://10.0.1.9:8080', true],
  ['the name of the task', 'http://chorus_chorus.3:8080/', true],
  ['another address', 'http://10.0.1.90:8080', false],
  ['the address as user name', 'http://10.0.1.9@other:8080', false],
  ['nothing', null, false],
] as const)('an agent that registered with %s as endpoint is the found one: %s', ([, endpoint, isSame]) => {
  const found = agentsOfTasks([task()], 'chorus_net');
  expect(matchRegistered(found, [{ agentId: 'other', endpoint }])).toEqual({
    registered: new Map(isSame ? [['other', found[0]]] : []),
    unregistered: isSame ? [] : found,
  });
});

test('registered and found agents together count each agent once', async () => {
  const addresses = fc.uniqueArray(fc.integer({ min: 2, max: 254 }), { maxLength: 30 });
  await fc.assert(
    fc.property(addresses, addresses, (running, registered) => {
      const text = (part: number) => `10.0.1.${part}`;
      const found = agentsOfAddresses(running.map(text), 'chorus', 0);
      const known = registered.map((part) => ({
        agentId: `a${part}`,
        endpoint: `http://${text(part)}:8080`,
      }));
      const count = known.length + matchRegistered(found, known).unregistered.length;
      expect(count).toBe(new Set([...running, ...registered]).size);
    }),
  );
});
