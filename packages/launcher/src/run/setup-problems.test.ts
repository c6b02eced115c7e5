import { expect, test } from 'vitest';
import { ownAgents, setupProblems } from './setup-problems.ts';

const AGENT = { WHOOSH_AGENT: 'mine', PATH: process.env['PATH'] };

test('a run that can work has no problems', async () => {
  expect(await setupProblems({ ...AGENT, WHOOSH_AGENT_COMMAND: 'node agent.js' })).toEqual([]);
  expect(await setupProblems({})).toEqual([]);
});

test('a missing program is named', async () => {
  expect(await setupProblems({ ...AGENT, WHOOSH_AGENT_COMMAND: 'no-such-agent --acp' })).toEqual([
    expect.stringContaining('no-such-agent'),
  ]);
});

test('a setting without effect is named', async () => {
  expect(await setupProblems({ WHOOSH_AGENT_MODEL: 'gpt-5.5' })).toEqual([
    expect.stringMatching(/^WHOOSH_AGENT_MODEL has no effect/),
  ]);
});

test('only the built-in agent works for nothing', async () => {
  const settings = [
    {},
    { WHOOSH_AGENT: 'builtin' },
    { WHOOSH_AGENT: 'claude' },
    { ...AGENT, WHOOSH_AGENT_COMMAND: 'sh a.sh' },
  ];
  expect(await Promise.all(settings.map(ownAgents))).toEqual([[], [], ['claude'], ['mine']]);
});
