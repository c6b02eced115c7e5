/** Opens the pull request of the project branch, and keeps its text, statuses and review requests true. */
import { needsCi } from '@whoosh/contracts/check-verdicts';
import { type briefs, type tasks } from '@whoosh/contracts';
import { type PullRequest } from '@whoosh/forge';
import { canonicalJson, sha256Hex } from '@whoosh/stdx';
import { readCiSince } from '../../pull-requests/ci/read-ci.ts';
import { confirmed, isOwn } from '../../pull-requests/domain/own-text.ts';
import { pullRequestView } from '../../pull-requests/domain/pull-request-state.ts';
import { ensurePullRequest, type OwnParts } from '../../pull-requests/ensure-pull-request.ts';
import { type Shared } from '../../tasks/shared.ts';
import { type ProjectBranch, type ResultPull } from '../branch/domain/project-branch.ts';
import { isActive, type TargetDeps } from '../branch/find-target.ts';
import { saveBranch } from '../branch/store.ts';
import { readBriefText } from '../brief-text.ts';
import { type PartFacts } from '../domain/facts.ts';
import { type BriefContext } from '../parts.ts';
import { type Cost, UNKNOWN_COST } from '../status/domain/brief.ts';
import { productText } from '../status/domain/product-text.ts';
import { type Result } from '../status/domain/result-text.ts';
import { readProjectCost } from '../status/read-cost.ts';
import { findObstacles, type ObstacleDeps, type Obstacles } from './corrections/find-obstacles.ts';
import { describeProduct, NO_CI, type ProductFacts, productStatuses } from './domain/product.ts';
import { mergeNeed, resultBody, resultHead } from './domain/result-pull.ts';
import { type Verdict } from './trial/domain/decide.ts';

/** No hint tells a brief that Gitea's search for conflicts has ended, or that its pull request shows a push. */
const PENDING_INTERVAL_MS = 5_000;
const KEPT =
  '**The present state of the project.** A person may have edited the text of this pull request, so WHOOSH leaves it as it is.';

export type ResultDeps = TargetDeps & ObstacleDeps & Pick<Shared, 'bus' | 'log' | 'comments'>;

export interface Outcome {
  readonly branch: ProjectBranch;
  /** Undefined while steps, tests or a trial run. */
  readonly verdict: Verdict | undefined;
  readonly result: Omit<Result, keyof Cost> & { readonly steps: readonly briefs.StepView[] };
  readonly product: ProductFacts;
  /** The user who has set the label, and those who have given feedback. */
  readonly reviewers: readonly string[];
}

export interface Followed extends PartFacts, Pick<Obstacles, 'repair'> {
  readonly view: tasks.PullRequestView | null;
  /** With the state of CI. */
  readonly product?: ProductFacts;
}

export class ShownResult {
  readonly #deps: ResultDeps;
  readonly #context: BriefContext;
  readonly #outcome: Outcome;
  #stored: Omit<ResultPull, 'view'> & Partial<Pick<ResultPull, 'view'>>;

  constructor(deps: ResultDeps, context: BriefContext, outcome: Outcome) {
    this.#deps = deps;
    this.#context = context;
    this.#outcome = outcome;
    this.#stored = outcome.branch.result ?? { digest: '', toJudge: [], feedbackSince: 0 };
  }

  /** @param before the open pull request, or the base of a new one */
  async show(before: PullRequest | string): Promise<Followed> {
    const { clock, comments } = this.#deps;
    const { due, remote } = this.#context;
    const { verdict, result, product: known } = this.#outcome;
    const found = typeof before === 'string' ? await this.#writeText(before, known, false) : before;
    const { headCommit: commit } = found;
    const seen = this.#stored.seen?.commit === commit ? this.#stored.seen : { commit, at: clock.now() };
    const checks = known.checks?.commit === commit ? known.checks.results : [];
    const open = checks.filter(needsCi);
    const ci = await readCiSince(this.#deps, remote, found, { ...seen, earlierHead: null }, open);
    await this.#save({ seen, view: pullRequestView({ pull: found, checks: ci }) });
    const isSameHead = commit === known.commit;
    const product = isSameHead ? { ...known, ci } : known;
    const head = { pull: found, ci, checks, steps: result.steps, isActive: isActive(this.#context) };
    const { repair, needs, isChecking }: Obstacles =
      verdict !== undefined && isSameHead ? await findObstacles(this.#deps, remote, head) : { needs: [] };
    const hasObstacle = repair !== undefined || needs.length > 0 || ci.state === 'failure';
    // The statuses come first, because a person may merge as soon as the mark of a draft is gone.
    await this.#writeStatuses(product, found.url);
    const pull = await this.#writeText(found, product, hasObstacle);
    const view = pullRequestView({ pull, checks: ci });
    const toJudge = result.criteria.filter(({ by_person: byPerson }) => byPerson).map(({ text }) => text);
    await this.#save({ view, toJudge: verdict?.isComplete === true ? toJudge : [] });
    const isReady = verdict?.isComplete === true && !hasObstacle;
    if (isReady && head.isActive) await this.#requestReviews(pull);
    for (const { key, text } of needs)
      await comments.ensure(due, { topic: `reply_${key}`, body: text, pullRequest: pull.number });
    const waitMs = isChecking === true || !isSameHead ? PENDING_INTERVAL_MS : ci.recheckMs;
    const dueAt = waitMs === undefined ? undefined : clock.now() + Math.ceil(waitMs);
    return {
      needs: isReady
        ? [{ ...mergeNeed(pull, verdict), isAnnounced: this.#stored.isAnnounced === true }]
        : needs.map((need) => ({ ...need, isAnnounced: true })),
      view,
      product,
      dueAt,
      ...(repair && { repair }),
    };
  }

  async #writeText(
    before: PullRequest | string,
    facts: ProductFacts,
    hasObstacle: boolean,
  ): Promise<PullRequest> {
    const { db, comments } = this.#deps;
    const { due, remote } = this.#context;
    const { branch, verdict, result } = this.#outcome;
    const brief = { issue: due.issue, ...(await readBriefText(db, due)) };
    const { title, lead, end, isDraft } = resultHead(brief, verdict, { steps: result.steps, hasObstacle });
    const bodyWith = (cost: Cost) =>
      resultBody(productText({ ...result, ...cost }, describeProduct(facts), false, lead), end);
    // The cost is no part of it, so it changes the text only together with other news.
    const digest = sha256Hex(canonicalJson([title, isDraft, bodyWith(UNKNOWN_COST)]));
    if (typeof before !== 'string' && (digest === this.#stored.digest || !isActive(this.#context)))
      return before;
    const wanted = { title, isDraft, body: bodyWith(await readProjectCost(this.#deps, due.taskId)) };
    const save = (changed: OwnParts) => this.#save({ own: { ...this.#stored.own, ...changed } });
    const present = typeof before === 'string' ? { base: before, head: branch.name } : before;
    const written = await ensurePullRequest(remote, present, wanted, { own: this.#stored.own ?? {}, save });
    // An equal part is that of WHOOSH, also after a lost response.
    for (const part of ['title', 'body'] as const)
      if (written[part] === wanted[part]) await save({ [part]: confirmed(wanted[part], written[part]) });
    if (!isOwn(this.#stored.own?.body, written.body))
      await comments.ensure(due, {
        topic: `plan_text_${written.number}`,
        body: `${KEPT}\n\n${wanted.body}`,
        pullRequest: written.number,
      });
    const view = this.#stored.view ?? pullRequestView({ pull: written, checks: NO_CI });
    await this.#save({ digest, view });
    return written;
  }

  /** Gitea keeps every status that was ever sent, so only changes are. */
  async #writeStatuses(product: ProductFacts, url: string): Promise<void> {
    const all = productStatuses(product, url);
    const statuses = sha256Hex(canonicalJson([product.commit, all]));
    if (statuses === this.#stored.statuses) return;
    await this.#save({ statuses: '' });
    for (const status of all) await this.#context.remote.statuses.create(product.commit, status);
    await this.#save({ statuses });
  }

  async #requestReviews({ number }: PullRequest): Promise<void> {
    const { pulls } = this.#context.remote;
    const { reviewers, product } = this.#outcome;
    if (this.#stored.asked === product.commit) return;
    const reviews = await pulls.listReviews(number);
    let isAnnounced = false;
    for (const login of new Set(reviewers)) {
      // A request would take back what this person has said about the present commit.
      if (reviews.some(({ author, commit }) => author?.login === login && commit === product.commit))
        continue;
      if (await pulls.requestReview(number, login)) isAnnounced = true;
    }
    await this.#save({ asked: product.commit, isAnnounced });
  }

  /** Nothing is stored before the pull request exists. */
  async #save(change: Partial<ResultPull>): Promise<void> {
    const before = canonicalJson(this.#stored);
    const { view } = (this.#stored = { ...this.#stored, ...change });
    if (view === undefined || canonicalJson(this.#stored) === before) return;
    await saveBranch(this.#deps.db, this.#context.due, {
      ...this.#outcome.branch,
      result: { ...this.#stored, view },
    });
  }
}
