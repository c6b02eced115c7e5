import type { organisations, planChoices } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { introductionText } from './introduction-text.ts';

const PLAN: planChoices.PlanView = {
  uses: 'workflow',
  reason: 'first_choice',
  summary: 'WHOOSH uses the steps of `ci.yml`.',
  unused_sources: [],
  sources: [
    { stage: 'setup', text: 'mkdir data\ntouch data/a\n', file: 'ci.yml' },
    { stage: 'checks', text: 'make test', file: 'ci.yml' },
  ],
  left_out: [{ text: 'job deploy', file: 'ci.yml', reason: 'publishes', because: 'it publishes' }],
};

function introduce(plan: planChoices.PlanView): string {
  const found: organisations.Introduction = {
    recognised: ['npm, from `package.json`'],
    checks: ['npm test'],
    labels: [],
    plan,
    problem: null,
    is_trial_queued: true,
  };
  return introductionText('acme/shop', found);
}

test('an introduction shows the steps, and only points to what is left out', () => {
  expect(introduce(PLAN)).toContain(`  npm, from \`package.json\`
WHOOSH uses the steps of \`ci.yml\`.
Steps in use:
  from ci.yml
    setup     mkdir data …
    checks    make test
Some parts of the workflows are left out. \`whoosh repos setup acme/shop\` lists them with the reasons.
Checks: `);
});

test('without a sandbox, the steps of the workflow are offered as a file', () => {
  const text = introduce({ ...PLAN, reason: 'not_isolated' });
  expect(text).toContain('proposes those of the workflow as a .whoosh.yaml');
});
