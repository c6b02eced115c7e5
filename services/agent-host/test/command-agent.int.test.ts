import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quietLog } from '@whoosh/testkit';
import { noSandbox } from '@whoosh/workspace/isolation';
import { expect, test } from 'vitest';
import { type AgentEvent } from '../src/coding-agent/coding-agent.ts';
import { CommandAgent } from '../src/coding-agent/command-agent.ts';
import { builtinProfile } from './start-host.ts';

async function runTurn(script: string) {
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-command-'));
  await using folders = new AsyncDisposableStack();
  folders.defer(() => rm(folder, { recursive: true, force: true }));
  const events: AgentEvent[] = [];
  const agent = new CommandAgent({
    isolation: noSandbox(),
    profile: builtinProfile(),
    command: ['sh', '-c', script],
    environment: { PATH: process.env['PATH'] ?? '' },
    checkout: folder,
    home: folder,
    onEvent: (event) => events.push(event),
    onUpdate: () => undefined,
    log: quietLog(),
  });
  return { end: await agent.prompt('Work.', new AbortController().signal), events };
}

test('the program of an agent without ACP counts as a running tool, also while it prints nothing', async () => {
  const { end, events } = await runTurn('exit 0');
  expect(end).toEqual({ stop: 'ended', message: '' });
  expect(events).toEqual([{ tool: 'sh' }]);
});

test('output that arrives after the exit of the program belongs to its turn', async () => {
  const { end } = await runTurn('(while kill -0 $$ 2>/dev/null; do sleep 0.05; done; echo result) &');
  expect(end).toEqual({ stop: 'ended', message: 'result\n' });
});

test('a process in the background that keeps the output open does not hold up the turn', async () => {
  const { end } = await runTurn('(while test -e prompt.md; do sleep 0.1; done) & echo result');
  expect(end).toEqual({ stop: 'ended', message: 'result\n' });
});
