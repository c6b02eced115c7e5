import { expect, test } from 'vitest';
import { type EnvironmentPlan } from '../plan/plan.ts';
import { type Files, NPM_PROJECT, planOf } from '../testing/plan-of.ts';
import { proposedRulesFile } from './proposed-rules-file.ts';

const FILES: Files = {
  ...NPM_PROJECT,
  'pnpm-lock.yaml': '',
  'api/pom.xml': '',
  'setup.py': '',
  'test_a.py': '',
};

const withoutOrigin = (plan: EnvironmentPlan): unknown =>
  JSON.parse(
    JSON.stringify(plan, (key, value) =>
      ['isGuessed', 'recognised', 'projects', 'sources'].includes(key) ? undefined : value,
    ),
  );

test.each([
  undefined,
  '# Ours\nagent:   codex # stays',
  'tools: [jq]\nenv: {A: 007}\npath: [bin]\n',
  'setup: make generate\n',
  'setup: false\n',
  'setup: pnpm install\n',
  'install: make deps\n',
  'checks:\n',
  '{"agent": "codex"}',
])('the proposal for %j reads back to the same plan', (source) => {
  const plan = planOf(FILES, source);
  const proposed = proposedRulesFile(source, plan);
  expect(proposed).toBeDefined();
  expect(withoutOrigin(planOf(FILES, proposed))).toEqual(withoutOrigin(plan));
  expect(proposedRulesFile(proposed, planOf(FILES, proposed))).toBeUndefined();
});

test('a new file holds the whole plan, without recognition', () => {
  const plan = planOf(FILES);
  expect(withoutOrigin(planOf({}, proposedRulesFile(undefined, plan)))).toEqual(withoutOrigin(plan));
});

test('the text of an existing file stays, with its line ends', () => {
  const source = '# Ours\r\nagent:   codex # stays\r\n';
  expect(proposedRulesFile(source, planOf(FILES, source))).toMatch(`${source}\r\n# From `);
});

test('nothing is proposed when nothing was recognised', () => {
  expect(proposedRulesFile(undefined, planOf({}))).toBeUndefined();
});
