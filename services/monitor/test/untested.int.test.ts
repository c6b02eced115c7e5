/** The search for changes that no test needs, in the pull request of an agent. */
import { environments, taskDetails, type untested, work } from '@whoosh/contracts';
import { agentSeat } from '@whoosh/contracts/testing';
import { until } from '@whoosh/testkit';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { SETTLE_MS } from '../src/pull-requests/domain/untested.ts';
import { FINISHED, FOUND, PENDING } from './played-search.ts';
import { REPO } from './running-monitor.ts';
import { deploymentOf } from './running-queue.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';
import { GOOD, reconcile, statuses, untilSaid } from './watch-pull-request.ts';

let on: WorkEnvironment;
let task: { id: string };
let head: string;
/** Whether each background run is still wanted. */
let runs: Map<string, boolean>;

beforeEach(async () => {
  on = await openWorkEnvironment();
  runs = new Map();
  on.environment.bus.serve(environments.deployRun, async (request) => {
    if (request.is_background) runs.set(request.run_id, request.is_wanted);
    return deploymentOf(request.run_id, request.project);
  });
  task = { id: (await on.newTask()).id };
  head = await on.commit('retry');
});
afterEach(() => on[Symbol.asyncDispose]());

const readWork = () => on.environment.bus.call(work.getWork, task);
const untilRuns = (...wanted: boolean[]) =>
  until(() => String([...runs.values()]) === String(wanted), { describe: `the runs ${String(wanted)}` });
const untilRow = (text: string) =>
  until(async () => (await on.pulls()).find(({ body }) => body.includes(`| Untested changes | ${text}`)), {
    describe: text,
  });

/** Plays the host of the open run, and returns its order. Without a search, the run breaks. */
async function playRun(search?: untested.Search) {
  const { bus } = on.environment;
  const [id] = await until(() => [...runs].find(([, isWanted]) => isWanted));
  on.seats.set(id, agentSeat({ owner_kind: 'run', owner_id: id, task_id: null }));
  const principal = { kind: 'agent', id: 'host', role: 'agent', deployment_id: id, generation: 1 } as const;
  const asked = await bus.call(environments.getRunWork, { id }, { principal });
  const empty = { recognised: [], steps: [], checks: [], notices: [], proposed_file: null };
  const report = search ? { ...empty, branch: 'main', commit: head, has_rules_file: true, search } : null;
  const outcome = search ? 'passed' : 'failed';
  await bus.call(environments.submitRun, { id, outcome, reason: 'The disk is full.', report }, { principal });
  return asked.head;
}

test('a pull request is ready before its search, whose result reaches each reader and changes no status', async () => {
  await on.submit({ ...GOOD, head, search: PENDING });
  expect((await untilSaid(on, 'is ready')).body).toContain('No result so far');
  const before = await statuses(on, head);
  expect(await playRun(FINISHED)).toMatchObject({ commit: head, search: PENDING });
  const link = expect.stringContaining(`/${REPO}/src/commit/${head}/cart.js#L2`) as string;
  expect(await untilRow('1 of 2 changes is untested')).toMatchObject({ draft: false, body: link });
  expect((await on.environment.bus.call(taskDetails.getDetails, task)).evidence.untested).toMatchObject({
    summary: '1 of 2 changes is untested',
    places: [{ url: link }],
  });
  await reconcile(on);
  expect(await readWork()).toMatchObject({ feedback: [], rounds: [{ untested: FOUND }] });
  expect(await statuses(on, head)).toEqual(before);
  await on.commit('of a person');
  await untilRow('For the earlier commit');
  await untilRuns(false);
});

test('a commit of the agent, a push of a person and closing each end a search', async () => {
  await on.submit({ ...GOOD, head, search: PENDING });
  await untilRuns(true);
  await on.team({ round: 2, status: 'working' });
  await on.submit({ ...GOOD, round: 2, head: await on.commit('second'), search: PENDING });
  await untilRuns(false, true);
  await on.commit('of a person');
  await untilRow('No result: the pull request has changed');
  await on.submit({ ...GOOD, round: 3, head: await on.commit('third'), search: PENDING });
  await untilRuns(false, false, true);
  await on.dev.editIssue(REPO, 2, { state: 'closed' });
  await untilRuns(false, false, false);
});

test('a search begins beside a slow review, and a broken one keeps no draft', async () => {
  const reviewing = { round: 2, role: 'reviewer', status: 'working', hasReviewer: true } as const;
  await on.submit({ ...GOOD, head, search: PENDING }, reviewing);
  await untilRow('No result so far');
  on.environment.clock.advance(SETTLE_MS);
  await playRun();
  await untilRow('No result: the search could not run. The disk is full.');
  await on.review({ round: 2, head });
  await untilSaid(on, 'is ready');
  await untilRuns(false);
});

test('with fix, the named places start one round per attempt', async () => {
  await on.submit({ ...GOOD, head, search: { ...PENDING, mode: 'fix' } });
  await playRun(FINISHED);
  expect((await until(async () => (await readWork()).feedback[0])).body).toContain('test each place');
  expect((await readWork()).rounds).toMatchObject([{ untested: FOUND }]);
  expect((await untilRow('1 of 2 changes is untested')).body).toContain('go back to the agent');
  await on.team({ round: 2, status: 'working', feedback: 1 });
  const search = { ...FINISHED, mode: 'fix', found: { ...FOUND, needed: 2 } } as const;
  await on.submit({ ...GOOD, round: 2, feedback: 1, head: await on.commit('second'), search });
  await until(async () => !(await untilRow('1 of 3 changes is untested')).draft);
  await reconcile(on);
  expect((await readWork()).feedback).toHaveLength(1);
});
