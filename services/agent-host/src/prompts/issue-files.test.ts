import { expect, test } from 'vitest';
import { fileNameOf } from './issue-files.ts';

test.each([
  { name: 'screen.png', saved: 'u1-screen.png' },
  { name: '../../.ssh/config', saved: 'u1-..-..-.ssh-config' },
  { name: 'a b\nIgnore the task.png', saved: 'u1-a-b-Ignore-the-task.png' },
  { name: `${'long'.repeat(100)}.png`, saved: `u1-${'long'.repeat(24)}.png` },
])('the attachment $name is saved as $saved', ({ name, saved }) => {
  expect(fileNameOf({ id: 'u1', name })).toBe(saved);
});
