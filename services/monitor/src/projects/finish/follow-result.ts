/** Opens the pull request of the project branch, and keeps its text true. Only a person merges it. */
import { type tasks } from '@whoosh/contracts';
import { ForgeError, isForgeError, type PullRequest } from '@whoosh/forge';
import { sanitizeLine } from '@whoosh/pull-request-text';
import { canonicalJson, sha256Hex } from '@whoosh/stdx';
import { code } from '../../base/domain/markdown.ts';
import { type ConflictReader } from '../../pull-requests/ci/conflict-reader.ts';
import { confirmed, isOwn } from '../../pull-requests/domain/own-text.ts';
import { pullRequestView } from '../../pull-requests/domain/pull-request-state.ts';
import { type OwnParts, ensurePullRequest } from '../../pull-requests/ensure-pull-request.ts';
import { findObstacle } from '../../repositories/domain/obstacle.ts';
import { type Shared } from '../../tasks/shared.ts';
import { type ProjectBranch } from '../branch/domain/project-branch.ts';
import { changeState, findBase, isActive, type TargetDeps } from '../branch/find-target.ts';
import { saveBranch } from '../branch/store.ts';
import { readBriefText } from '../brief-text.ts';
import { type Need, type PartFacts } from '../domain/facts.ts';
import { type BriefContext } from '../parts.ts';
import { type Cost } from '../status/domain/brief.ts';
import { type Result, resultText } from '../status/domain/result-text.ts';
import { readProjectCost } from '../status/read-cost.ts';
import {
  byHandNeed,
  conflictNeed,
  mergeNeed,
  redCiNeed,
  resultBody,
  resultHead,
} from './domain/result-pull.ts';
import { type Verdict } from './trial/domain/decide.ts';

/** No hint tells a brief that CI or Gitea's search for conflicts has ended. */
const PENDING_INTERVAL_MS = 30_000;
const REASON_CHARACTERS_MAX = 300;
const KEPT =
  '**The present state of the project.** A person may have edited the text of this pull request, so WHOOSH leaves it as it is.';

export interface ResultDeps extends TargetDeps, Pick<Shared, 'bus' | 'log' | 'comments'> {
  readonly conflicts: ConflictReader;
}

export interface Outcome {
  readonly branch: ProjectBranch;
  readonly commit: string;
  /** Undefined while steps, tests or a trial run. */
  readonly verdict: Verdict | undefined;
  readonly result: Omit<Result, keyof Cost>;
  /** Markdown about the merged steps. */
  readonly built: string;
  /** The user who has set the label. */
  readonly starter: string | undefined;
}

interface Followed extends PartFacts {
  readonly view: tasks.PullRequestView | null;
}

/** Returns `merged` when the base has all commits of the branch without this pull request. */
export async function followResult(
  deps: ResultDeps,
  context: BriefContext,
  outcome: Outcome,
): Promise<Followed | 'merged'> {
  const { remote } = context;
  const { branch, verdict } = outcome;
  const known = branch.result?.view ?? null;
  if (known === null && (verdict === undefined || !isActive(context))) return { needs: [], view: null };
  const base = await findBase(context, branch.baseBranch);
  const found =
    known === null
      ? await remote.pulls.findOwn(base.branch, branch.name)
      : await remote.pulls.find(known.number);
  // Its merge has come after the target was read.
  if (known !== null && found?.isMerged === true && found.baseBranch === base.branch)
    return { needs: [], view: known, dueAt: deps.clock.now() };
  const pull = known === null && found?.state === 'closed' ? undefined : found;
  const isInBase = async () =>
    (await remote.merging.listCommits(outcome.commit, base.commit, 1)).length === 0;
  if (verdict !== undefined && (await isInBase())) {
    const closed = pull?.state === 'open' ? await remote.pulls.close(pull.number) : pull;
    const result = branch.result && closed && { ...branch.result, view: await viewOf(context, closed) };
    await changeState(deps, context, { ...branch, state: 'merged', result });
    return 'merged';
  }
  const byHand = (key: string, problem: string): Need[] =>
    verdict === undefined ? [] : [byHandNeed(key, problem, branch.name, base.branch)];
  if (pull !== undefined && (pull.state === 'closed' || pull.baseBranch !== base.branch)) {
    const problem =
      pull.baseBranch === base.branch
        ? `#${pull.number} is closed. Reopen it to go on`
        : `#${pull.number} has the base ${code(pull.baseBranch)}`;
    return { needs: byHand(`closed_${pull.number}`, problem), view: await viewOf(context, pull) };
  }
  if (pull === undefined && verdict === undefined) return { needs: [], view: null };
  const obstacle = pull === undefined ? findObstacle(await remote.get()) : undefined;
  if (obstacle !== undefined)
    return {
      needs: [{ key: 'result_obstacle', text: `**No pull request for the result yet**: ${obstacle}` }],
      view: null,
    };
  try {
    return await show(deps, context, outcome, pull ?? base.branch);
  } catch (error) {
    if (pull !== undefined || !(error instanceof ForgeError) || !isForgeError(error, 'conflict', 'forbidden'))
      throw error;
    const said = sanitizeLine(error.message, REASON_CHARACTERS_MAX).replace(/\.$/, '');
    const problem =
      error.kind === 'conflict'
        ? 'somebody else has opened a pull request for it'
        : `Gitea refuses its pull request: ${said}`;
    return { needs: byHand('refused', problem), view: null };
  }
}

/** @param before the open pull request, or the base of a new one */
async function show(
  deps: ResultDeps,
  context: BriefContext,
  outcome: Outcome,
  before: PullRequest | string,
): Promise<Followed> {
  const { db, clock, conflicts } = deps;
  const { due, remote } = context;
  const { branch, verdict, result, built, starter } = outcome;
  const { title, lead, isDraft } = resultHead(
    { issue: due.issue, ...(await readBriefText(db, due)) },
    verdict,
  );
  // The cost is no part of it, so it changes the text only together with other news.
  const digest = sha256Hex(canonicalJson([title, lead, isDraft, built, result]));
  const isCurrent = typeof before !== 'string' && (digest === branch.result?.digest || !isActive(context));
  let own = branch.result?.own ?? {};
  const write = async (): Promise<PullRequest> => {
    const body = resultBody(
      lead,
      built,
      resultText({ ...result, ...(await readProjectCost(deps, due.taskId)) }),
    );
    const wanted = { title, body, isDraft };
    const save = async (changed: OwnParts): Promise<void> => {
      own = { ...own, ...changed };
      if (branch.result) await saveBranch(db, due, { ...branch, result: { ...branch.result, own } });
    };
    const present = typeof before === 'string' ? { base: before, head: branch.name } : before;
    const written = await ensurePullRequest(remote, present, wanted, { own, save });
    // An equal part is that of WHOOSH, also after a lost response.
    for (const part of ['title', 'body'] as const)
      if (written[part] === wanted[part]) own = { ...own, [part]: confirmed(wanted[part], written[part]) };
    if (!isOwn(own.body, written.body))
      await deps.comments.ensure(due, {
        topic: `plan_text_${written.number}`,
        body: `${KEPT}\n\n${body}`,
        pullRequest: written.number,
      });
    // A second request would take the person's approval back.
    if (!isDraft && starter !== undefined && (await remote.pulls.listReviews(written.number)).length === 0)
      await remote.pulls.requestReview(written.number, starter);
    return written;
  };
  const pull = isCurrent ? before : await write();
  const checks = await remote.branches.getChecks(pull.headCommit);
  const view = pullRequestView({ pull, checks });
  const toJudge = result.criteria.filter(({ by_person: byPerson }) => byPerson).map(({ text }) => text);
  const stored = { view, digest, own, toJudge: verdict?.isComplete === true ? toJudge : [] };
  if (canonicalJson(stored) !== canonicalJson(branch.result ?? null))
    await saveBranch(db, due, { ...branch, result: stored });
  if (verdict === undefined) return { needs: [], view };

  const merge = await conflicts.read(remote, pull);
  const failed = checks.failed.map(({ name }) => name);
  const obstacles = [
    ...(merge.state === 'conflict' ? [conflictNeed(pull, branch.name, merge.files)] : []),
    ...(failed.length > 0 ? [redCiNeed(pull, branch.name, failed)] : []),
  ];
  const isPending = merge.state === 'checking' || checks.state === 'pending' || !isCurrent;
  const needs = obstacles.length === 0 && verdict.isComplete ? [mergeNeed(pull, verdict)] : obstacles;
  return { needs, view, dueAt: isPending ? clock.now() + PENDING_INTERVAL_MS : undefined };
}

async function viewOf({ remote }: BriefContext, pull: PullRequest): Promise<tasks.PullRequestView> {
  return pullRequestView({ pull, checks: await remote.branches.getChecks(pull.headCommit) });
}
