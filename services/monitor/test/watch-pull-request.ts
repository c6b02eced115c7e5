import { type proof } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { untilInGitea } from './running-monitor.ts';
import { type WorkEnvironment } from './running-work.ts';

export const PROVEN: proof.Proof = {
  verdict: 'proven',
  kind: 'fix',
  is_kind_claimed: true,
  tests: ['retries'],
  weakened: [],
};
const CHECK = { name: 'test', exit_code: 0, output: '' };
export const GOOD = { has_checks: true, checks: [{ ...CHECK, status: 'passed' as const }], proof: PROVEN };
export const RED = { ...GOOD, checks: [{ ...CHECK, status: 'failed' as const }] };

/** Waits until the comment on issue 1 about pull request 2 has this state. It is written last. */
export async function untilSaid(on: WorkEnvironment, state: string) {
  const has = (body: string) => body.startsWith(`**Pull request #2** ${state}`);
  await untilInGitea(async () => (await on.comments(1)).some(has), { describe: state });
  return (await on.pulls())[0]!;
}
export async function statuses(on: WorkEnvironment, commit: string) {
  const all = await on.as<{ id: number; context: string; status: string }[]>(
    'dev',
    'GET',
    `/statuses/${commit}?limit=50`,
  );
  const history = Object.groupBy(
    all.toSorted((a, b) => a.id - b.id),
    ({ context }) => context,
  );
  return ['checks', 'proof', 'review'].map((name) =>
    history[`whoosh/${name}`]?.map(({ status }) => status).join(' '),
  );
}
export async function asked(on: WorkEnvironment) {
  const entries = await on.as<{ type: string; assignee: { login: string } }[]>(
    'dev',
    'GET',
    '/issues/2/timeline',
  );
  return entries.filter(({ type }) => type === 'review_request').map(({ assignee }) => assignee.login);
}
/** Lets the monitor reconcile once more, from its beginning to its end. */
export async function reconcile(on: WorkEnvironment) {
  const { sql } = on.environment;
  const isPlanned = "select 1 from task_attempts where due_at > now() + interval '1 s'";
  await sql.query('update task_attempts set due_at = $1', [new Date()]);
  await until(async () => (await sql.query(isPlanned)).rowCount === 1, { describe: 'a reconciliation' });
}
export const startedBy = (on: WorkEnvironment, by: string) =>
  on.environment.sql.query('update task_attempts set request = $1', [
    { goal: 'change', gesture: 'label', by },
  ]);
/** Gitea answers "try again later" while it looks for conflicts. */
export const merge = (on: WorkEnvironment) =>
  untilInGitea(async () => {
    await on.as('dev', 'GET', '/pulls/2');
    const answer = await on.as('dev', 'POST', '/pulls/2/merge', { Do: 'merge' }).then(() => 'merged', String);
    return !answer.includes('try again later') && answer;
  });
