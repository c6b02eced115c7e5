import { type previews } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { findSetupGoal, listPreviewProblems, needsAgent } from './setup-goal.ts';

test.each<[string | undefined, string, { hasPreview?: boolean; hasBrowser?: boolean }, boolean]>([
  [undefined, 'lib/sum.py', {}, false],
  [undefined, 'docs/index.html', {}, false],
  [undefined, 'app/templates/base.html', {}, true],
  [undefined, 'web/src/App.vue', {}, true],
  [undefined, 'web/src/App.vue', { hasPreview: true }, false],
  [undefined, 'web/src/App.vue', { hasBrowser: false }, false],
  ['use Python 3.12', 'lib/sum.py', {}, true],
  ['use Python 3.12', 'web/src/App.vue', { hasBrowser: false }, true],
  ['use Python 3.12, without screenshots', 'web/src/App.vue', { hasBrowser: false }, true],
  ['screenshots', 'server.go', {}, true],
  ['screenshots', 'server.go', { hasBrowser: false }, false],
])('beside passing tests, the hints %j with %s and %j need an agent: %s', (hints, path, facts, isNeeded) => {
  const request = { goal: 'change', gesture: 'label', by: 'dev', hints } as const;
  const goal = findSetupGoal(
    { request, feedback: [] },
    { paths: [path], hasPreview: false, hasBrowser: true, ...facts },
  );
  expect(needsAgent(goal)).toBe(isNeeded);
});

test.each<[previews.View[], string[]]>([
  [[{}, { asks_for_password: true }], []],
  [[{ asks_for_password: true }], [expect.stringContaining('Set `login`') as string]],
  [[{ missing_styles: ['/app.css'] }], ['/0: /app.css did not load.']],
  [[{ missing_styles: ['https://cdn.example/app.css'] }], []],
])('the pages %j go back to the agent with %j', (views, problems) => {
  const pages = views.map((after, index) => ({ path: `/${index}`, after, errors: [] }));
  expect(listPreviewProblems({ commit: 'a', pages })).toEqual(problems);
});
