/** Keeps an outcome of the acceptance tests for the tip of the branch that gets the steps. */
import { type acceptance } from '@whoosh/contracts';
import { transaction } from '@whoosh/db';
import { codeSpan, sanitizeLine, shortCommit } from '@whoosh/pull-request-text';
import { type Service } from '../../base/service.ts';
import { newHeadRun } from '../../tasks/environments/new-head-run.ts';
import * as runStore from '../../tasks/environments/run-store.ts';
import * as workStore from '../../tasks/work-store.ts';
import { type CriteriaFacts, type Need, type Project, type StepsFacts } from '../domain/facts.ts';
import { type BriefContext } from '../parts.ts';
import { findEnd } from '../status/domain/judge.ts';
import { needsPerson, nextRunAt, outcomeOfRun, RETRY_INTERVAL_MS, type TestRun } from './domain/test-run.ts';
import { criterionViews, withOutcome } from './domain/tested.ts';
import { type KnownOutcomes } from './known-outcome.ts';
import { findTestState, saveTestState, type TestState } from './store.ts';

export interface TestCriteriaDeps extends Pick<Service, 'db' | 'clock'> {
  readonly known: KnownOutcomes;
}

interface Context {
  readonly context: BriefContext;
  readonly project: Project;
  readonly steps: StepsFacts;
}

/** The end of a run makes the brief due. This interval covers a crash between the two. */
const RUNNING_INTERVAL_MS = 15_000;
const REASON_CHARACTERS_MAX = 1_000;

export async function testCriteria(deps: TestCriteriaDeps, testing: Context): Promise<CriteriaFacts> {
  const { context, project } = testing;
  const { plan, target } = project;
  if (plan.tests.length === 0)
    return { needs: [], criteria: criterionViews(plan, null), testedCommit: null, isTesting: false };
  const ended = await takeEndedRun(deps, testing, await findTestState(deps.db, context.due));
  const { tested, run } =
    ended.tested?.commit === target.commit ? ended : await testTip(deps, testing, ended);
  const facts = { criteria: criterionViews(plan, tested), testedCommit: tested?.commit ?? null };
  if (tested?.commit === target.commit || run === null || !isWanted(testing, run))
    return { ...facts, needs: [], isTesting: false };
  return {
    ...facts,
    needs: needsPerson(run) ? [needOf(run, target.branch)] : [],
    isTesting: true,
    dueAt: run.runId === null ? nextRunAt(run) : deps.clock.now() + RUNNING_INTERVAL_MS,
  };
}

async function takeEndedRun(deps: TestCriteriaDeps, testing: Context, state: TestState): Promise<TestState> {
  const { tested, run } = state;
  if (run?.runId == null) return state;
  const found = await runStore.find(deps.db, run.runId);
  if (found?.endedAt === null) return state;
  const hasProduct = testing.steps.steps.some(({ status }) => status === 'merged');
  const outcome = outcomeOfRun(run, found, hasProduct);
  if (typeof outcome !== 'string')
    return saveOutcome(deps, testing, state, { commit: run.commit, results: outcome });
  const failed = { tested, run: { ...run, runId: null, failure: { reason: outcome, at: deps.clock.now() } } };
  await saveTestState(deps.db, testing.context.due, failed);
  return failed;
}

/** A run that has begun on an earlier commit goes on, so that frequent merges cannot keep all runs from ending. */
async function testTip(deps: TestCriteriaDeps, testing: Context, state: TestState): Promise<TestState> {
  const { db, clock, known } = deps;
  const { context, project, steps } = testing;
  const { commit, branch } = project.target;
  const same = state.run?.commit === commit ? state.run : undefined;
  if (same !== undefined && (same.runId !== null || clock.now() < nextRunAt(same))) return state;
  const results = await known.find(context.remote, project, steps);
  if (results !== undefined) return saveOutcome(deps, testing, state, { commit, results });
  const open = state.run?.runId == null ? undefined : await runStore.find(db, state.run.runId);
  if (open?.startedAt != null || !isWanted(testing, state.run)) return state;
  const order = { folder: project.merged.folder, tests: [...project.plan.tests], required: [] };
  const head = { commit, branch, base_branch: branch, acceptance: order };
  const run = await newHeadRun(context.remote, context.task, head, clock.now());
  const started = {
    tested: state.tested,
    run: { commit, runId: run.id, runs: (same?.runs ?? 0) + 1, failure: same?.failure ?? null },
  };
  await transaction(db, async (trx) => {
    await endRun({ db: trx, clock }, state);
    await runStore.insert(trx, run);
    await saveTestState(trx, context.due, started);
  });
  return started;
}

/** What passes now holds the open steps back, so their pull requests are judged again. */
async function saveOutcome(
  { db, clock }: TestCriteriaDeps,
  { context: { due }, project: { target } }: Context,
  before: TestState,
  { commit, results }: { readonly commit: string; readonly results: readonly acceptance.CriterionResult[] },
): Promise<TestState> {
  const state = { tested: withOutcome(before.tested, commit, results), run: null };
  await transaction(db, async (trx) => {
    await endRun({ db: trx, clock }, before);
    await saveTestState(trx, due, state);
  });
  await workStore.pullRequestsDue(db, due.repositoryId, target.branch, clock.now());
  return state;
}

async function endRun({ db, clock }: Omit<TestCriteriaDeps, 'known'>, { run }: TestState): Promise<void> {
  const outdated = { status: 'outdated', reason: 'The branch has a newer commit.', report: null } as const;
  if (run?.runId != null) await runStore.end(db, run.runId, outdated, clock.now());
}

/** A closed brief can still get its verdict, for example after the merge of its result. But nobody looks after runs that keep failing. */
function isWanted({ context: { due, task }, project }: Context, run: TestRun | null): boolean {
  if (findEnd(task, due.attempt) === undefined) return true;
  const isGivenUp = run?.commit === project.target.commit && needsPerson(run);
  return task.attempt === due.attempt && task.removedAt === null && !isGivenUp;
}

function needOf({ commit, failure }: TestRun, branch: string): Need {
  const reason = sanitizeLine(failure?.reason ?? '', REASON_CHARACTERS_MAX);
  return {
    key: `tests_${shortCommit(commit)}`,
    text: `**The acceptance tests cannot run** on commit ${shortCommit(commit)} of ${codeSpan(branch, REASON_CHARACTERS_MAX)}. ${reason}\n\nRemove the cause. WHOOSH tries again after the next push to this branch, and every ${RETRY_INTERVAL_MS / 60_000} minutes.`,
  };
}
