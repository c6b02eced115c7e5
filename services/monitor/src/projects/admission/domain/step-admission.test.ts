import { expect, test } from 'vitest';
import { isBranchOf } from '../../../base/domain/branch-name.ts';
import { type Admission } from '../../../pull-requests/merge-queue/domain/entry.ts';
import { projectBranchName } from '../../branch/domain/project-branch.ts';
import { judgeStep, type StepFacts } from './step-admission.ts';

const NAME = projectBranchName(7, 1);
const REQUEST = {
  id: 1,
  login: 'ada',
  verdict: 'changes_requested',
  commit: 'head',
  isDismissed: false,
  isStale: false,
  isOfficial: true,
  submittedAt: 0,
  refusal: undefined,
} as const;
const FACTS: StepFacts = {
  pull: { number: 9, baseBranch: NAME, baseCommit: 'base', headCommit: 'head' },
  branch: { name: NAME, baseBranch: 'main', start: 'start', state: 'open' },
  label: { state: 'granted', by: 'dev', entry: 4 },
  isBriefOpen: true,
  isSameBranch: true,
  votes: [],
  required: 0,
  weakensTests: false,
  pushes: [{ head: 'head', login: 'whoosh', isTrusted: true }],
  foreignCommits: [],
  laterHeadAt: undefined,
  feedback: 0,
  spent: [],
  removal: null,
  now: 1_000,
};

test.each<[string, Partial<StepFacts>]>([
  ['no longer has the label', { label: { state: 'removed' } }],
  [
    'no longer has the label',
    { label: { state: 'refused', by: 'eve', entry: 5, reason: 'no_write_access' } },
  ],
  ['closed', { isBriefOpen: false }],
  ['not the project branch', { pull: { ...FACTS.pull, baseBranch: 'main' } }],
  ['not the project branch', { pull: { ...FACTS.pull, baseBranch: projectBranchName(8, 1) } }],
  ['renamed', { isSameBranch: false }],
  ['`ada` requests changes', { votes: [REQUEST] }],
  ['0 of the 1 approvals', { required: 1 }],
  ['removes or weakens tests', { weakensTests: true }],
  ['`eve` has pushed', { pushes: [{ head: 'older', login: 'eve', isTrusted: false }, ...FACTS.pushes] }],
  ['who has pushed', { foreignCommits: ['theirs'] }],
])('a step is refused with "%s"', (reason, facts) => {
  expect(judgeStep({ ...FACTS, ...facts })).toMatchObject({ refusal: expect.stringContaining(reason) });
});

test('a person is asked when Gitea still does not name the pusher after a while', () => {
  const facts = { ...FACTS, foreignCommits: ['theirs'], laterHeadAt: FACTS.now };

  expect(judgeStep(facts)).toMatchObject({ isPassing: true });
  expect(judgeStep({ ...facts, now: FACTS.now + 60_000 })).toMatchObject({ isPassing: false });
});

test('a maintainer can push a commit together with a merge of the base', () => {
  const pushes = [{ head: 'head', login: 'dev', isTrusted: true }];

  expect(judgeStep({ ...FACTS, pushes, foreignCommits: ['head', 'theirs'] })).toMatchObject({ by: 'dev' });
});

test('a removed step is admitted again only after its head, its base, its feedback or the label has changed', () => {
  const removed = {
    ...FACTS,
    spent: (judgeStep(FACTS) as Admission).ids,
    removal: 'Gitea refuses the merge',
  };
  const changes: Partial<StepFacts>[] = [
    { pull: { ...FACTS.pull, headCommit: 'new' } },
    { pull: { ...FACTS.pull, baseCommit: 'new' } },
    { feedback: 1 },
    { label: { state: 'granted', by: 'dev', entry: 6 } },
  ];

  expect(judgeStep(removed)).toEqual({ refusal: 'Gitea refuses the merge' });
  for (const change of changes) expect(judgeStep({ ...removed, ...change })).toMatchObject({ by: 'dev' });
});

test('a project branch is the branch of no issue', () => {
  const names = [projectBranchName(7, 1), projectBranchName(7, 2, 'bot-')];

  expect(names.filter((name) => isBranchOf(name, 7, true) || isBranchOf(name, 2, true))).toEqual([]);
});
