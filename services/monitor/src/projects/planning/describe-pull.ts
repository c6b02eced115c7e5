/** Opens a pull request of the plan, and keeps its text true for the files that its branch has. */
import { RULES_FILE } from '@whoosh/agent-profiles';
import { type PullRequest } from '@whoosh/forge';
import { readPlan, TESTS_FOLDER } from '@whoosh/repository-rules/plans';
import { eitherOf, isOwn } from '../../pull-requests/domain/own-text.ts';
import { pullRequestView } from '../../pull-requests/domain/pull-request-state.ts';
import { type OwnParts, ensurePullRequest } from '../../pull-requests/ensure-pull-request.ts';
import { readBriefText } from '../brief-text.ts';
import { readDocuments } from '../read-target-plan.ts';
import { findPlan } from '../store.ts';
import { type Amended } from './domain/amendment-changes.ts';
import { type Concerns, type PlanPull } from './domain/planning.ts';
import { problemLines, proposedPlan, pullText } from './domain/pull-text.ts';
import { invalidText } from './domain/replies.ts';
import { readCosts } from './read-costs.ts';
import { readProgress } from './read-progress.ts';
import { reply, type Run } from './run.ts';

type Content = Pick<PlanPull, 'branch' | 'baseBranch' | 'planPath' | 'objections' | 'tried' | 'reasons'>;

interface Description {
  readonly title: string;
  readonly body: string;
  readonly concerns: Concerns;
  readonly proposed: PlanPull['proposed'];
}

/** Changes whenever the text must be written again. */
export function describedState(run: Run, commit: string, baseBranch: string): string {
  return `${commit} ${baseBranch} ${describedBrief(run)}`;
}

/** The part of {@link describedState} that changes without a hint for the pull request. */
export function describedBrief({ mergesSteps, isLive }: Run): string {
  return `${mergesSteps ? 'queue' : 'person'} ${isLive}`;
}

/**
 * Returns what to store for a new pull request.
 *
 * @param known one that exists already. It keeps its text
 */
export async function openPull(
  run: Run,
  content: Content,
  known: PullRequest | undefined,
): Promise<PlanPull> {
  const { branch, baseBranch } = content;
  const isAmendment = run.record.state.pulls.length > 0;
  const { concerns, proposed, ...text } = await describe(
    run,
    content,
    known?.headCommit ?? branch,
    isAmendment,
  );
  const pull =
    known ??
    (await ensurePullRequest(run.remote, { base: baseBranch, head: branch }, { ...text, isDraft: false }));
  return {
    ...storedPull(run, content),
    view: pullRequestView({ pull, checks: { state: 'none', failed: [], reported: [] } }),
    closedAt: pull.closedAt,
    concerns,
    proposed,
    described: describedState(run, pull.headCommit, baseBranch),
    text: eitherOf(pull.body),
  };
}

/** The fields of a pull request that nobody has read yet. */
export function storedPull({ record }: Run, content: Content): Omit<PlanPull, 'view'> {
  const { branch, baseBranch, planPath, objections, tried, reasons } = content;
  const counts = { planNumber: record.state.planNumber, revisions: 0, timesClosed: 0 };
  const unread = {
    closedAt: null,
    concerns: { openQuestions: [], problems: [] },
    described: '',
    text: eitherOf(),
  };
  return {
    branch,
    baseBranch,
    planPath,
    objections,
    ...(tried && { tried }),
    ...(reasons && { reasons }),
    ...counts,
    ...unread,
  };
}

/** Validates the plan at this commit, and writes the text for it. Returns the stored pull request. */
export async function describeAgain(
  run: Run,
  stored: PlanPull,
  pull: PullRequest,
  commit: string,
): Promise<PlanPull> {
  const { record, remote } = run;
  const { number } = pull;
  const isAmendment = record.state.pulls[0]?.view.number !== number;
  const { body, concerns, proposed } = await describe(run, stored, commit, isAmendment);
  let { text } = stored;
  if (!isOwn(text, pull.body)) {
    const heading =
      '**The present state of the plan.** Somebody has edited the text of this pull request, so WHOOSH leaves it as it is.';
    await reply(run, number, `plan_text_${number}`, `${heading}\n\n${body}`);
  } else {
    const save = (changed: OwnParts) => {
      text = changed.body ?? text;
      return record.change({ pulls: record.withPull({ ...stored, text }) });
    };
    await ensurePullRequest(remote, pull, { ...pull, body }, { own: { body: text }, save });
  }
  if (concerns.problems.length > 0 && concerns.problems.join() !== stored.concerns.problems.join())
    await reply(run, number, `plan_invalid_${commit}`, invalidText(commit, concerns.problems));
  const described = {
    ...stored,
    text,
    concerns,
    proposed,
    described: describedState(run, commit, stored.baseBranch),
  };
  await record.change({ pulls: record.withPull(described) });
  return described;
}

async function describe(run: Run, content: Content, ref: string, isAmendment: boolean): Promise<Description> {
  const { db, due, folder, remote, question, createsIssues } = run;
  const { baseBranch, planPath, objections } = content;
  const [documents, head, base, cost, { title }] = await Promise.all([
    readDocuments(run, { folder, planPath }, ref),
    remote.branches.findFile(RULES_FILE, ref),
    remote.branches.findFile(RULES_FILE, baseBranch),
    readCosts(run),
    readBriefText(db, due),
  ]);
  const { plan, problems: found } = readPlan(documents);
  const problems = problemLines(plan, found);
  const amends = isAmendment ? await readAmended(run, content, ref) : undefined;
  const facts = {
    issue: due.issue,
    title,
    folder,
    baseBranch,
    plan,
    problems,
    objections,
    tried: content.tried,
    reasons: content.reasons,
    question,
    cost,
    amends,
    rules: { head, base },
    createsIssues,
    mergesSteps: run.mergesSteps,
    isWithdrawn: !run.isLive,
  };
  return {
    ...pullText(facts),
    proposed: proposedPlan(facts),
    concerns: { openQuestions: plan.openQuestions, problems },
  };
}

async function readAmended(run: Run, { baseBranch, planPath }: Content, ref: string): Promise<Amended> {
  const {
    db,
    due,
    folder,
    remote: { branches },
  } = run;
  const before =
    (await findPlan(db, due)).plan ??
    readPlan(await readDocuments(run, { folder, planPath }, baseBranch)).plan;
  const built = (await readProgress(db, due)).flatMap(({ id, status }) =>
    status === 'merged' || status === 'unchanged' ? id : [],
  );
  const refs = [baseBranch, ref];
  const paths = await Promise.all(refs.map((at) => branches.listFiles(`${folder}/${TESTS_FOLDER}`, at)));
  const testFiles: string[] = [];
  for (const path of new Set(paths.flat())) {
    const [old, now] = await Promise.all(refs.map((at) => branches.findFile(path, at)));
    if (old !== now) testFiles.push(path.slice(folder.length + 1));
  }
  return { before, built, testFiles };
}
