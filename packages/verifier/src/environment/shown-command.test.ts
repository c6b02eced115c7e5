import { expect, test } from 'vitest';
import { noSandbox } from '../isolation/isolation.ts';
import { showCommand } from './shown-command.ts';
import { type CommandEntry } from './types.ts';

test('a command that is stopped has neither passed nor failed', async () => {
  const entries: CommandEntry[] = [];
  const transcript = {
    newId: () => '1',
    add: (...added: readonly CommandEntry[]) => void entries.push(...added),
  };
  const stop = () => Promise.reject(new Error('aborted'));
  await expect(
    showCommand(
      { transcript, isolation: noSandbox(), label: 'on the base' },
      { name: 'tests', run: 'npm test' },
      stop,
    ),
  ).rejects.toThrow('aborted');
  expect(entries.map(({ id, title, status }) => [id, title, status])).toEqual([
    ['1', 'tests on the base', 'running'],
    ['1', 'tests on the base (stopped)', undefined],
  ]);
});
