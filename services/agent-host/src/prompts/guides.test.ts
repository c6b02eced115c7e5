import { REMEMBERED_HEADING } from '@whoosh/agent-profiles';
import { expect, test } from 'vitest';
import { guidesPrompt } from './guides.ts';

test('a long file is shortened, and its remembered rules stay', () => {
  const text = `Begin.\n${'word '.repeat(50_000)}\n${REMEMBERED_HEADING}\n\n- Prices are cents.\n`;
  const [prompt = ''] = guidesPrompt([{ path: 'AGENTS.md', text }]);
  expect(prompt).toMatch(/Begin\.[^]*more characters are not shown[^]*- Prices are cents\./);
  expect(prompt.length).toBeLessThan(17_000);
});
