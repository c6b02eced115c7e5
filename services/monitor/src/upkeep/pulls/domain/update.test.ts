import { type environments, type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { afterUpdateCheck, findCommitOfPerson } from './update.ts';

test.each<[Partial<work.CheckResult>[], string]>([
  [[], 'knows no checks'],
  [[{ status: 'passed' }, { status: 'passed', has_no_tests: true }], 'no test has run'],
  [[{ status: 'could_not_run', cause: 'killed' }], 'was killed'],
])('an update with the checks %j has not passed, and the reason says why', (checks, reason) => {
  const report = { checks } as environments.RunReport;
  const { result, facts } = afterUpdateCheck({ facts: {} }, { report, reason: null, endedAt: 0 });
  expect([result === 'passed', facts?.reason]).toEqual([false, expect.stringContaining(reason)]);
});

test.each([
  ['Changelog', false],
  ['Gitea Actions', false],
  ['autofix[bot]', false],
  ['Ada', true],
])('a further commit of %s is that of a person: %s', (name, expected) => {
  const commits = [name, 'Updates'].map((id) => ({
    id,
    parents: ['a'],
    author: `${id}@example.com`,
    committer: '',
    authorNames: [id],
  }));
  expect(findCommitOfPerson(commits, ['changelog']) !== undefined).toBe(expected);
});
