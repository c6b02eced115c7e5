import { expect, test } from 'vitest';
import { type NewEntry } from '../transcript/domain/entry.ts';
import { showCommand } from './shown-command.ts';

test('a command that is stopped has neither passed nor failed', async () => {
  const entries: NewEntry[] = [];
  const transcript = {
    newId: () => '1',
    add: (...added: readonly NewEntry[]) => void entries.push(...added),
  };
  const stop = () => Promise.reject(new Error('aborted'));
  await expect(
    showCommand({ transcript, label: 'on the base' }, { name: 'tests', run: 'npm test' }, stop),
  ).rejects.toThrow('aborted');
  expect(entries.map(({ id, title, status }) => [id, title, status])).toEqual([
    ['1', 'tests on the base', 'running'],
    ['1', 'tests on the base (stopped)', undefined],
  ]);
});
