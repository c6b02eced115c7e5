import { describe, expect, test } from 'vitest';
import { currentStep, kickoffFiles, kickoffText, progressComment } from './kickoff.ts';

const ARTIFACTS = [
  { kind: 'scaffold_plan' as const, path: 'docs/plan.md', content: 'plan' },
  { kind: 'kickoff_manifest' as const, path: '../../x.json', content: '{}' },
  { kind: 'gate_tests' as const, path: 'gates', content: 'Feature' },
];

test('the files have fixed names in one folder', () => {
  const brief = { issue: 7, title: '[Design Brief] Link shortener' };
  const { files, planPath } = kickoffFiles({ ...brief, attempt: 1 }, ARTIFACTS);
  expect(files.map(({ path }) => path)).toEqual([
    'docs/kickoff/7-link-shortener/scaffold-plan.md',
    'docs/kickoff/7-link-shortener/kickoff-manifest.json',
    'docs/kickoff/7-link-shortener/gate-tests.md',
  ]);
  expect(planPath).toBe('docs/kickoff/7-link-shortener/scaffold-plan.md');
  const again = kickoffFiles({ ...brief, attempt: 2 }, ARTIFACTS);
  expect(again.planPath).toBe('docs/kickoff/7-link-shortener.2/scaffold-plan.md');
});

describe('the pull request', () => {
  const given = {
    issue: 7,
    title: 'Design Brief: Links',
    planPath: 'docs/plan.md',
    steps: [{ step: 1, title: 'Add it', body: '' }],
    createsIssues: true,
    cost: { cost_usd: 0 },
  };
  test.each([
    { name: 'names the consent', more: {}, has: 'If you merge', hasNot: 'Cost' },
    {
      name: 'names the cost',
      more: { cost: { cost_usd: 1.234 } },
      has: 'Cost: $1.23',
      hasNot: 'no further work',
    },
    {
      name: 'without issues',
      more: { createsIssues: false },
      has: 'no further work',
      hasNot: 'If you merge',
    },
    { name: 'without steps', more: { steps: [] }, has: 'no further work', hasNot: 'If you merge' },
  ])('$name', ({ more, has, hasNot }) => {
    const { title, body } = kickoffText({ ...given, ...more });
    expect(title).toBe('Plan for Links');
    expect(body).toContain(has);
    expect(body).not.toContain(hasNot);
    expect(body).toContain('for #7');
    expect(body).not.toMatch(/(close|fix|resolve)[sd]?:? #/i);
  });
});

test('the title of the plan keeps letters of all languages', () => {
  const title = 'Design Brief: Übersicht';
  const given = { issue: 7, title, planPath: null, steps: [], createsIssues: true, cost: { cost_usd: 0 } };
  expect(kickoffText(given).title).toBe('Plan for Übersicht');
});

test('the comment shows which steps are done, and the next one begins after the closed ones', () => {
  const step = { title: 'Add it', isStarted: false, isClosed: false };
  const steps = [
    { ...step, step: 1, issue: 9, isStarted: true, isClosed: true },
    { ...step, step: 2, issue: 10, isStarted: true },
    { ...step, step: 3, issue: 11 },
  ];
  expect(currentStep(steps)?.step).toBe(2);
  expect(progressComment(steps).body.split('\n')).toEqual([
    '**1 of 3 steps are done.** Each step starts when the issue before it is closed.',
    '',
    '- [x] #9 Add it',
    '- [ ] #10 Add it (in work)',
    '- [ ] #11 Add it',
  ]);
});
