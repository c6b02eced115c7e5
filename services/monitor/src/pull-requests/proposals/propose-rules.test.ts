import { MemoryForge } from '@whoosh/forge/memory';
import { expect, test } from 'vitest';
import { withRules } from './domain/rules.ts';
import { propose } from './propose-rules.ts';

const rule = (text: string) => [{ text, source: 'http://gitea/dev/shop/issues/1' }];
const LEFT = 'whoosh/rules-1-1';

/** A first try has created its branch, and no pull request. */
async function interrupted() {
  const memory = new MemoryForge({ now: () => 0 });
  const id = memory.createRepository('dev/shop');
  memory.setRole(id, 'whoosh', 'write');
  const remote = memory.as('whoosh').repository(id);
  const adding = (text: string) => ({
    message: 'Add a rule',
    files: [{ path: 'AGENTS.md', content: withRules('', rule(text)) }],
  });
  await remote.branches.create(LEFT, 'main', adding('No loops.'));
  return {
    branches: remote.branches,
    merge: (text: string) => remote.branches.commit('main', adding(text)),
    remember: (key: string, text: string) =>
      propose(remote, 'whoosh/', { giteaId: id, key, rules: rule(text) }),
  };
}

test('a repeated try keeps its branch while the base is the same', async () => {
  const { branches, remember } = await interrupted();
  const tip = await branches.findCommit(LEFT);
  expect(await remember('1-1', 'No loops.')).toEqual({ path: 'AGENTS.md', pull: 1 });
  expect(await remember('1-1', 'No loops.')).toMatchObject({ pull: 1 });
  expect(await branches.findCommit(LEFT)).toBe(tip);
});

test('a repeated try builds on the rules that were merged meanwhile', async () => {
  const { branches, merge, remember } = await interrupted();
  await merge('Be brief.');
  expect(await remember('1-1', 'No loops.')).toEqual({ path: 'AGENTS.md', pull: 1 });
  expect(await branches.findFile('AGENTS.md', LEFT)).toMatch(/- Be brief\..*\n- No loops\./);
});

test('a repeated try deletes its branch when another pull request collects the rules', async () => {
  const { branches, remember } = await interrupted();
  await remember('1-2', 'Be brief.');
  expect(await remember('1-1', 'No loops.')).toMatchObject({ pull: 1 });
  expect(await branches.findFile('AGENTS.md', 'whoosh/rules-1-2')).toContain('No loops.');
  expect(await branches.exists(LEFT)).toBe(false);
});

test('a repeated try deletes its branch when the base has the rule', async () => {
  const { branches, merge, remember } = await interrupted();
  await merge('No loops.');
  expect(await remember('1-1', 'No loops.')).toEqual({ path: 'AGENTS.md', files: [] });
  expect(await branches.exists(LEFT)).toBe(false);
});
