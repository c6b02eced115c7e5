import { type proof } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { REPO, untilInForge } from './running-monitor.ts';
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
  await untilInForge(async () => (await on.comments(1)).some(has), { describe: state });
  return (await on.pulls())[0]!;
}
export function statuses({ dev }: WorkEnvironment, commit: string) {
  const historyOf = async (name: string) => (await dev.statuses(REPO, commit, `whoosh/${name}`)).join(' ');
  return Promise.all(['checks', 'proof', 'review'].map(historyOf));
}
export const asked = ({ dev }: WorkEnvironment) => dev.askedReviewers(REPO, 2);
/** Lets the monitor reconcile once more, from its beginning to its end. */
export async function reconcile(on: WorkEnvironment) {
  const { sql, clock } = on.environment;
  await sql.query('update task_attempts set due_at = $1', [new Date(clock.now())]);
  const planned = () =>
    sql.query('select from task_attempts where due_at > $1', [new Date(clock.now() + 1_000)]);
  await until(async () => (await planned()).rowCount === 1, { describe: 'a reconciliation' });
}
export const startedBy = (on: WorkEnvironment, by: string) =>
  on.environment.sql.query('update task_attempts set request = $1', [
    { goal: 'change', gesture: 'label', by },
  ]);
/** Gitea answers "try again later" while it looks for conflicts. */
export const merge = (on: WorkEnvironment) =>
  untilInForge(async () => {
    await on.as('dev', 'GET', '/pulls/2');
    const answer = await on.as('dev', 'POST', '/pulls/2/merge', { Do: 'merge' }).then(() => 'merged', String);
    return !answer.includes('try again later') && answer;
  });
