import { briefs } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { REPO } from './running-monitor.ts';
import { BRIEF, FOLDER, openPlanning, planOf } from './running-planning.ts';

test('comments and the reply to its question reach the council, and a review of its plan starts a revision', async () => {
  await using on = await openPlanning();
  const { bus, dev, forge } = on.environment;
  const visitor = await forge.createUser('visitor');
  await dev.createIssue(REPO, { ...BRIEF, labels: [] });
  const early = await dev.comment(REPO, 1, 'Use SQLite.');
  await dev.addLabels(REPO, 1, BRIEF.labels);
  const { id } = await on.council.form();
  expect(await on.input()).toMatchObject({
    plan_number: 1,
    folder: FOLDER,
    branch: 'main',
    may_ask: true,
    points: [{ point: 1, kind: 'comment', author: 'dev', body: 'Use SQLite.' }],
  });
  expect(await on.reaction(early.id)).toBe('eyes');
  const question = { id, text: 'Web or terminal?', proposal: 'Terminal.' };
  const outsider = { principal: on.member('018f0000-0000-7000-8000-0000000000ff') };
  await expect(bus.call(briefs.getPlanningInput, { id }, outsider)).rejects.toThrow('no member');
  await expect(bus.call(briefs.askQuestion, question, outsider)).rejects.toThrow('no member');

  const praise = await dev.comment(REPO, 1, 'Thanks!');
  const member = { principal: on.member(id) };
  const asked = await bus.call(briefs.askQuestion, question, member);
  expect(await bus.call(briefs.askQuestion, { ...question, text: 'Another?' }, member)).toEqual(asked);
  expect(await on.said(1, 'Its proposal')).toContain('the proposal holds');
  await visitor.comment(REPO, 1, 'Mine coins instead.');
  await on.said(1, '`visitor` has no write access');
  await on.reaction((await dev.comment(REPO, 1, 'Web, please.')).id);
  expect(await on.reaction(praise.id)).toBe('+1');
  expect(await on.input()).toMatchObject({
    may_ask: false,
    question: { state: 'answered', answer: 'Web, please.' },
    points: [{ point: 1 }],
  });

  await on.council.complete({
    documents: planOf('shorten', 'expand'),
    points: [{ point: 1, answer: 'changed', text: 'The store is SQLite.' }],
    objections: [{ role: 'qa-lead', reason: 'Too few steps.' }],
  });
  expect(await on.said(1, 'Open questions:')).toMatch(
    /#2\*\* has the plan[^]*Do links expire\?[^]*Too few steps\./,
  );
  expect(await on.said(2, 'The answers of the council')).toContain('The store is SQLite.');
  const first = await on.pull(2);
  expect(first.body).toMatch(
    /Web, please\.[^]*## Assumptions[^]*outvoted: Too few steps\.[^]*make check[^]*\$0\.50[^]*You merge one/,
  );
  expect((await on.brief()).proposed).toMatchObject({
    pull_request: 2,
    steps: [{ title: 'Build shorten' }, { title: 'Build expand' }],
    open_questions: ['Do links expire?'],
    rules_file: expect.stringContaining('make check'),
  });
  await dev.addLabels(REPO, 1, [briefs.PROJECT_BRANCH_LABEL]);
  await until(async () => (await on.pull(2)).body.includes('WHOOSH merges each ready step'));
  const documents = [
    'gate-tests.yaml',
    'kickoff-manifest.json',
    'scaffold-plan.yaml',
    'seminal-decision-record.md',
  ];
  const fixed = ['.whoosh.yaml', 'README.md'];
  expect(await on.files(first.head.ref)).toEqual([
    ...fixed,
    'acceptance/expand.sh',
    'acceptance/shorten.sh',
    ...documents,
  ]);

  const comments = [{ path: `${FOLDER}/scaffold-plan.yaml`, new_position: 1, body: 'Why one file?' }];
  await dev.review(REPO, 2, { event: 'REQUEST_CHANGES', body: '@whoosh count instead of expand', comments });
  await until(async () => (await on.task()).plan_request !== undefined);
  const { council_id: firstCouncil } = await on.council.form();
  expect(await on.input()).toMatchObject({
    plan_number: 2,
    branch: first.head.ref,
    comments: [{ author: 'dev', body: 'Use SQLite.' }],
    points: [
      { point: 2, kind: 'review' },
      { point: 3, kind: 'line_comment', path: comments[0]!.path, line: 1 },
    ],
  });
  expect(await on.task()).toMatchObject({ status: 'completed', council_id: firstCouncil });
  const points = [{ point: 2, answer: 'changed', text: 'It counts now.' } as const];
  await on.council.complete({ documents: planOf('shorten', 'count'), points });
  const reply = await on.said(2, 'has revised the plan');
  expect(reply).toMatch(/count instead of expand[^]*It counts now\.[^]*Why one file\?\s+\*\*Unanswered/);
  const revised = await on.pull(2);
  expect(reply).toContain(revised.head.sha);
  expect((await dev.comments(REPO, 2)).at(-1)?.body).toMatch(
    /:plan_started_2 -->\s+<!-- \S+:plan_answers_2 -->$/,
  );
  expect(revised.body).toContain('2. Build count');
  expect(revised.body).not.toMatch(/expand|Too few steps/);
  expect(await on.files(first.head.ref)).toEqual([
    ...fixed,
    'acceptance/count.sh',
    'acceptance/shorten.sh',
    ...documents,
  ]);
  await until(async () => (await on.brief()).stage === 'plan_in_review', { describe: 'the second review' });
  expect((await on.task()).plan_request).toEqual({ plan_number: 2, kind: 'revision' });
  expect([...(await on.comments(1)), ...(await on.comments(2))].join()).not.toContain('Not started');
});
