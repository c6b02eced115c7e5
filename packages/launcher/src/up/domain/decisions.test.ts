import { expect, test } from 'vitest';
import { inferProvider, missingFlags, secondStart, type Started } from './decisions.ts';

test('names the flags that neither the command nor the settings have', () => {
  expect(missingFlags({}, {})).toHaveLength(3);
  expect(missingFlags({ gitea: 'a' }, { WHOOSH_AGENTS_FILE: 'f' })).toEqual(['--gitea-token-file FILE']);
});

test.each([
  [{}, { key: 'sk-ant-1' }, 'anthropic'],
  [{}, { key: 'sk-proj-1' }, 'openai'],
  [{}, { key: 'other' }, undefined],
  [{}, { hasAddress: true }, 'openai'],
  [{ WHOOSH_ANTHROPIC_BASE_URL: 'a' }, { key: 'sk-1' }, 'anthropic'],
  [{ WHOOSH_GOOGLE_API_KEY_FILE: 'f' }, {}, 'google'],
])('with %o and %o, the provider is %s', (env, given, expected) => {
  expect(inferProvider(['openai', 'anthropic', 'google'], env, given)).toBe(expected);
});

const start = (settings: Started['settings'], fromShell: string[] = [], isDetached = true): Started => ({
  settings,
  fromShell,
  isDetached,
});

test.each([
  ['the same settings', start({ A: '1' }), start({ A: '1' }), [], 'keep'],
  ['a changed setting', start({ A: '1' }), start({ A: '2' }), [], 'restart'],
  ['a line removed from the file', start({ A: '1' }), start({}), [], 'restart'],
  ['a change while it runs in the foreground', start({}, [], false), start({ A: '1' }), [], 'refuse'],
  ['a shell without the first variables', start({ A: '1' }, ['A']), start({}), [], 'keep'],
  ['a change in such a shell', start({ A: '1' }, ['A']), start({ B: '1' }), ['B'], 'refuse'],
  ['a flag in place of a variable', start({ A: '1' }, ['A']), start({ A: '2' }), ['A'], 'restart'],
])('a second start with %s', (_name, running, wanted, fromFlags, action) => {
  expect(secondStart(running, wanted, fromFlags).action).toBe(action);
});
