import { expect, test } from 'vitest';
import { type EnvironmentPlan } from '../plan/plan.ts';
import { type Files, NPM_PROJECT, planOf, planWith } from '../testing/plan-of.ts';
import { CI_FILE, job, workflow } from '../testing/translate.ts';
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
      ['isGuessed', 'recognised', 'projects', 'sources', 'lines', 'candidates'].includes(key)
        ? undefined
        : value,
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

test.each([
  undefined,
  '# Ours',
  'tools: [jq]\nenv: {A: b}\npath: [bin]\nservices: {cache: redis}\n',
  'setup: make generate\n',
  'install: make deps\n',
  'secrets: [TOKEN]\n',
  'env:\n',
  'agent:\u00A0codex\nenv:\n\u00A0\u00A0A:\u00A0b\n',
  'tools: [“jq”]\n---\n',
  '{"agent": "codex"}',
])('the proposal of the steps of CI for %j means the same, and names its sources', (source) => {
  const more = { services: { db: { image: 'postgres:16', ports: ['5433:5432'] } }, env: { STAGE: 'test' } };
  const tests = job(['npm ci', 'mkdir data', 'npx eslint .', 'npm test', { uses: 'acme/notify@v1' }], more);
  const files = { ...NPM_PROJECT, ...workflow({ tests }, { on: { pull_request: { paths: ['src/**'] } } }) };
  const plan = planWith(files, {}, source);
  const proposed = proposedRulesFile(source, plan);
  const stepsOf = ({ tools, install, services, setup, env, path, checks }: EnvironmentPlan) => [
    [tools.map(({ spec, probe }) => [spec, probe]), install?.run, services, setup?.run, env, path],
    checks.map(({ name, run, paths, isLinter }) => [name, run, paths, isLinter]),
  ];
  expect(stepsOf(planOf(files, proposed))).toEqual(stepsOf(plan));
  expect(proposed).toContain(`# From ${CI_FILE}`);
  expect(proposed).toMatch(/# Left out of .*acme\/notify/);
});
