import { expect, test } from 'vitest';
import { taskDetails } from '@whoosh/contracts';
import { deploymentView } from '@whoosh/contracts/testing';
import { agentsOf } from './agents.ts';
import { changeEntries } from './change-entries.ts';
import { checksVerdict, evidenceOf } from './evidence.ts';
import { limitDiff } from './limit-diff.ts';
import { type ChangeRecord } from './record.ts';

const PASSED = { name: 'test', status: 'passed', exit_code: 0, output: '' } as const;
const RESULT = {
  round: 1,
  agent: 'claude',
  summary: '',
  checks: [],
  hasChecks: true,
  notices: [],
  findings: [],
};

test.each([
  ['passed', [PASSED], true],
  [
    'failed',
    [
      { ...PASSED, status: 'could_not_run' },
      { ...PASSED, status: 'failed' },
    ],
    true,
  ],
  ['unknown', [PASSED, { ...PASSED, status: 'could_not_run' }], true],
  ['unknown', [{ ...PASSED, status: 'failed_before' }], true],
  ['unknown', [{ ...PASSED, has_no_tests: true }], true],
  ['passed', [PASSED, { ...PASSED, status: 'could_not_run', is_not_needed: true }], true],
  ['none', [{ ...PASSED, status: 'could_not_run', is_not_needed: true }], true],
  ['unknown', [], true],
  ['none', [], false],
] as const)('the checks are %s for %j', (verdict, checks, hasChecks) => {
  expect(checksVerdict(checks, hasChecks)).toBe(verdict);
});

test('after a further push, checks and review keep the commits that they are about', () => {
  const results = [
    { ...RESULT, outcome: 'done', head: 'a', checks: [PASSED], at: 1 },
    { ...RESULT, outcome: 'approved', head: null, at: 2 },
  ] as const;
  expect(evidenceOf({}, results, { commit: 'b', at: 3, checks: undefined })).toMatchObject({
    head: 'b',
    checks: { commit: 'a', verdict: 'passed' },
    review: { commit: 'a' },
  });
  expect(
    evidenceOf({}, [...results, { ...RESULT, outcome: 'done', head: 'c', at: 4 }], undefined),
  ).toMatchObject({
    head: 'c',
    checks: { commit: 'c', verdict: 'unknown' },
    review: { commit: 'a' },
  });
});

test('a diff names each limit that has cut it', () => {
  const file = (bytes: number): taskDetails.DiffFile => ({
    path: 'a',
    status: 'added',
    is_binary: false,
    is_cut: false,
    additions: 1,
    deletions: 0,
    hunks: [{ old_start: 0, new_start: 1, lines: ['+'.repeat(bytes)] }],
  });
  const all = [
    file(300_000),
    ...Array.from({ length: 10 }, () => file(250_000)),
    ...Array.from({ length: 300 }, () => file(1)),
  ];
  const { files, notices } = limitDiff({ files: all, hasAllFiles: true });
  expect(files).toHaveLength(taskDetails.DIFF_FILES_MAX);
  expect(files[0]).toMatchObject({ is_cut: true, hunks: [], additions: 1 });
  expect(notices).toEqual([
    'Only 300 of 311 changed files are listed.',
    'The lines of 1 file are left out: the limit for one file is 256 KiB.',
    'The lines of 2 files are left out: the limit for all files is 2 MiB.',
  ]);
});

test('a task that moves up in the queue gets one entry for its wait', () => {
  const queued = (position: number): ChangeRecord => ({
    revision: 9 - position,
    at: 1,
    from: 'assigned',
    to: 'assigned',
    reason: '',
    input: { type: 'team', happened: 'composed', queued: { position, reason: '2 agents work' } },
  });
  expect(changeEntries([3, 2, 1].map(queued), () => 1).map(({ text }) => text)).toEqual([
    'The agent waits for a free slot: 2 agents work.',
  ]);
});

test('the transcript of an agent that started more than 30 days ago has expired', () => {
  const ended = (at: string) => deploymentView({ desired: 'absent', created_at: at });
  const deployments = [ended('2026-02-20T00:00:00.000Z'), ended('2026-01-01T00:00:00.000Z')];
  const agents = agentsOf({ deployments, assignments: [], attemptOf: () => 1 }, Date.UTC(2026, 2, 1));
  expect(agents.map(({ has_expired: hasExpired }) => hasExpired)).toEqual([true, false]);
});
