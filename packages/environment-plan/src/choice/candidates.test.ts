import { planChoices } from '@whoosh/contracts';
import { assert } from '@whoosh/stdx';
import { expect, test } from 'vitest';
import { proposedRulesFile } from '../proposal/proposed-rules-file.ts';
import { readRulesFile } from '@whoosh/repository-rules';
import { type EnvironmentPlan, type LeftOut } from '../plan/plan.ts';
import { NPM_PROJECT, planOf } from '../testing/plan-of.ts';
import { digestOfPlans, planCandidates } from './candidates.ts';
import { planView, planWarnings } from './describe.ts';

const CI = '.gitea/workflows/ci.yml';
const JOB = {
  'runs-on': 'ubuntu-latest',
  services: { db: { image: 'postgres:16', env: { POSTGRES_PASSWORD: 'shop' }, ports: ['5432:5432'] } },
  env: { STAGE: 'test' },
  steps: [
    ...['npm ci', 'mkdir data', 'npx eslint .', 'npm test'].map((run) => ({ run })),
    { uses: 'acme/notify@v1' },
  ],
};
const FILES = { ...NPM_PROJECT, [CI]: { on: { pull_request: { paths: ['src/**'] } }, jobs: { test: JOB } } };

function translate(source?: string): EnvironmentPlan {
  const file = readRulesFile(source);
  assert(typeof file !== 'string', 'the file is valid');
  const texts = new Map(Object.entries(FILES).map(([path, content]) => [path, JSON.stringify(content)]));
  const { translation } = planCandidates(file, { paths: [...texts.keys()], texts }, '');
  assert(translation, 'the job runs tests');
  return translation;
}

test.each([
  undefined,
  '# Ours',
  'tools: [jq]\nenv: {A: b}\npath: [bin]\nservices: {cache: redis}\n',
  'setup: make generate\n',
  'install: make deps\n',
  'env:\n',
  '{"agent": "codex"}',
])('the proposal of a translation for %j means the same, and names its sources', (source) => {
  const plan = translate(source);
  const proposed = proposedRulesFile(source, plan);
  const read = planOf(FILES, proposed);
  const sorted = (each: EnvironmentPlan) => ({
    ...each,
    services: each.services.toSorted((one, other) => one.name.localeCompare(other.name)),
  });
  expect(digestOfPlans(sorted(read))).toBe(digestOfPlans(sorted(plan)));
  expect(read.checks).toEqual(plan.checks.map((check) => ({ ...check, isGuessed: false })));
  expect(proposed).toContain(`# From ${CI}`);
  expect(proposed).toMatch(/# Left out of .*acme\/notify/);
});

test("only the file's own install keeps the secrets, and a proposal warns of them", () => {
  const source = 'secrets: [NPM_TOKEN]\n';
  expect(translate(source).secrets).toEqual([]);
  expect(translate(`${source}install: make deps`)).toMatchObject({
    secrets: ['NPM_TOKEN'],
    install: { run: 'make deps' },
  });
  expect(proposedRulesFile(source, translate(source))).toContain('gets the secrets NPM_TOKEN');
});

test('tests that need Docker are named without a translation, and a long list keeps the limits', () => {
  const plan = planOf(NPM_PROJECT);
  const leftOut: LeftOut[] = [
    ...Array.from({ length: 200 }, (): LeftOut => ({ text: 'x'.repeat(900), file: CI, reason: 'action' })),
    { text: 'job e2e', file: CI, reason: 'docker' },
  ];
  const chosen = {
    plan,
    candidates: { guess: plan, translation: undefined, leftOut },
    choice: { uses: 'guess', reason: 'no_translation' },
  } as const;
  expect(planWarnings(chosen)).toEqual([`WHOOSH does not run what needs Docker: \`job e2e\` in \`${CI}\`.`]);
  const shown = planChoices.PlanView.parse(planView(chosen)).left_out;
  expect([shown[0]?.text, shown.at(-1)?.text]).toEqual(['job e2e', '… and 102 more']);
});
