import { expect, test } from 'vitest';
import { summarizeChecks, toChecks } from './checks.ts';

const PAGE = 'https://git.example.com/gitea/acme/orders';
const STATUS = { id: 1, status: 'failure', context: 'ci', description: '', target_url: '', updated_at: 0 };
const read = (status: Partial<typeof STATUS>) => toChecks([{ ...STATUS, ...status }], PAGE);

test.each([
  { states: [], combined: 'none' },
  { states: ['success', 'warning', 'skipped'], combined: 'success' },
  { states: ['pending', 'success', 'error'], combined: 'failure' },
  { states: ['failure', 'success'], combined: 'failure' },
  { states: ['success', 'pending'], combined: 'pending' },
  { states: ['success', 'a word that Gitea does not know'], combined: 'pending' },
])('$states are combined to $combined', ({ states, combined }) => {
  const checks = states.flatMap((status) => read({ status }));
  expect(summarizeChecks({ checks, isComplete: true }).state).toBe(combined);
});

test.each([
  { status: 'skipped' },
  { status: 'success', description: 'Has been skipped' },
  { status: 'success', context: 'renovate/stability-days' },
  { status: 'success', context: 'license/cla' },
])('%o has reported, but is no CI that has passed', (status) => {
  const { state, reported } = summarizeChecks({ checks: read(status), isComplete: true });
  expect([state, reported.length]).toEqual(['none', 1]);
});

test('a status of WHOOSH is no check', () => {
  expect(read({ context: 'whoosh/proof' })).toEqual([]);
});

test.each(['Has been cancelled', 'Canceled after 3s', 'Cancelled after 1m2s', 'Canceled'])(
  'a job that is "%s" has neither failed nor passed',
  (description) => {
    const checks = read({ description });
    expect(summarizeChecks({ checks, isComplete: true })).toMatchObject({ state: 'pending', failed: [] });
  },
);

test.each([
  ['CI / test (20) (push)', 'CI / test (20) (pull_request)'],
  ['ci/woodpecker/push/test', 'ci/woodpecker/pr/test'],
  ['continuous-integration/drone/push', 'continuous-integration/drone/pr'],
])('%s and %s are the same job', (onBase, onPull) => {
  expect(read({ context: onBase })[0]?.job).toBe(read({ context: onPull })[0]?.job);
});

test.each([
  ['/gitea/acme/orders/actions/runs/1/jobs/0', `${PAGE}/actions/runs/1/jobs/0`],
  ['https://ci.example.com/7', 'https://ci.example.com/7'],
  ['', ''],
])('the link "%s" becomes "%s"', (link, url) => {
  expect(read({ target_url: link })).toMatchObject([{ url }]);
});

test.each([
  ['success', 'failure', 'failed'],
  ['failure', 'success', 'failed'],
  ['success', 'pending', 'pending'],
])('of two jobs with one name, %s and %s count as %s', (newer, older, state) => {
  expect(
    toChecks(
      [newer, older].map((status) => ({ ...STATUS, status })),
      PAGE,
    ),
  ).toMatchObject([{ state }]);
});
