import { type Instant } from '@whoosh/stdx';
import { type work } from '@whoosh/contracts';
import { Conflicts } from './domain/conflicts.ts';
import {
  askedAt,
  FEEDBACK_CHARACTERS_MAX,
  feedbackOf,
  feedbackOfChecks,
  feedbackOfConflict,
  isChangeRequest,
  lagOfGitea,
  mentions,
  type NewFeedback,
  type Remark,
} from './domain/feedback.ts';
import { hasMarker } from '../comments/domain/status-comment.ts';
import { type GiteaClient } from '../gitea/client.ts';
import { type CommentDocument } from '../gitea/documents.ts';
import {
  type LineCommentDocument,
  type PullDocument,
  type PullRequests,
  type PullState,
} from '../gitea/pull-requests.ts';
import { type WriteAccess } from '../intake/triggers/write-access.ts';
import { type AttemptContext } from './publish-results.ts';

/** Reviews whose comments were read and ask for nothing. */
const KNOWN_REVIEWS_MAX = 10_000;
const WHOOSH = 'whoosh';

export interface FeedbackReaderDeps {
  readonly gitea: GiteaClient;
  /** The second user, who writes the reviews of agents. */
  readonly reviewer: GiteaClient | undefined;
  readonly access: WriteAccess;
}

/** Finds what people, CI and Gitea say about the work of an attempt. */
export class FeedbackReader {
  readonly #deps: FeedbackReaderDeps;
  readonly #knownReviews = new Set<string>();
  readonly #conflicts = new Conflicts();

  constructor(deps: FeedbackReaderDeps) {
    this.#deps = deps;
  }

  /** New feedback, oldest first. `known` is the feedback that is stored already. */
  async read(
    context: AttemptContext,
    state: PullState | undefined,
    known: readonly work.Feedback[],
    now: Instant,
  ): Promise<{ found: readonly NewFeedback[]; isChecking: boolean }> {
    const found = (await this.#remarks(context, state?.pull, now)).map(feedbackOf);
    if (state === undefined) return { found, isChecking: false };
    const { head, base, mergeable, draft } = state.pull;
    const hasFailed = state.status.checks === 'failure';
    // Gitea never calls a draft mergeable.
    const merging = this.#conflicts.observe(head.sha, draft === true ? null : (mergeable ?? null), now);
    const isChecking = merging === 'checking' || state.status.checks === 'pending';
    // While an agent works, its next commit may repair the rest.
    if (context.task.status !== 'in_review')
      return { found, isChecking: isChecking || hasFailed || merging === 'conflict' };
    const at = new Date(now).toISOString();
    const checks = hasFailed ? feedbackOfChecks(head.sha, state.status.failed, known, at) : undefined;
    if (checks !== undefined) found.push(checks);
    if (merging === 'conflict') found.push(feedbackOfConflict(head.sha, base.ref, at));
    return { found, isChecking };
  }

  /** The issue or pull request where somebody has spoken to WHOOSH after its pull request was closed. */
  async askedSinceClosed(context: AttemptContext, pull: PullDocument): Promise<number | undefined> {
    const closedAt = Date.parse(pull.closed_at ?? '');
    const names = await this.#names();
    for (const number of [pull.number, context.task.number]) {
      const remarks = await this.#comments(context.due.giteaId, number, { since: closedAt, names });
      if (remarks.length > 0) return number;
    }
    return undefined;
  }

  async #remarks(
    { due, task, pulls, results }: AttemptContext,
    pull: PullDocument | undefined,
    now: Instant,
  ): Promise<Remark[]> {
    const lagMs = lagOfGitea(this.#deps.gitea.time, now);
    const asked = askedAt(results);
    const wanted = { since: due.beganAt - lagMs, asked: asked === undefined ? undefined : asked - lagMs };
    const names = await this.#names();
    const numbers = pull === undefined ? [task.number] : [task.number, pull.number];
    const remarks: Remark[] = [];
    for (const number of numbers)
      remarks.push(...(await this.#comments(due.giteaId, number, { ...wanted, names })));
    if (pull !== undefined) remarks.push(...(await this.#reviews(due.giteaId, pulls, pull.number, names)));
    return remarks.toSorted((a, b) => Date.parse(a.createdAt) - Date.parse(b.createdAt) || a.id - b.id);
  }

  async #names(): Promise<string[]> {
    const own = await this.#deps.gitea.ownUser();
    return own === undefined ? [WHOOSH] : [WHOOSH, own.login];
  }

  /** The comments that speak to WHOOSH. After a question, every comment can be the answer. All times are by Gitea's clock. */
  async #comments(
    giteaId: number,
    number: number,
    { since, asked, names }: { since: Instant; asked?: Instant | undefined; names: readonly string[] },
  ): Promise<Remark[]> {
    const remarks: Remark[] = [];
    for (const comment of await this.#deps.gitea.comments(giteaId, number)) {
      const remark = ofComment(comment);
      const at = Date.parse(comment.created_at);
      if (remark === undefined || at < wholeSecond(since)) continue;
      const isAnswer = asked !== undefined && at >= wholeSecond(asked);
      if (!isAnswer && !remark.body.includes('@')) continue;
      if (await this.#isOwn(comment.user?.id, comment.body)) continue;
      if (!(await this.#canWrite(giteaId, remark.author))) continue;
      if (isAnswer || mentions(remark.body, names)) remarks.push(remark);
    }
    return remarks;
  }

  /** Whether WHOOSH has written a text. While Gitea does not tell a user of WHOOSH, the marker alone decides. */
  async #isOwn(authorId: number | undefined, body: string): Promise<boolean> {
    if (!hasMarker(body)) return false;
    const { gitea, reviewer = gitea } = this.#deps;
    const own = [await gitea.ownUser(), await reviewer.ownUser()];
    return own.some((user) => user === undefined || user.id === authorId);
  }

  /** Only texts of these users are read at all. */
  async #canWrite(giteaId: number, login: string): Promise<boolean> {
    return (await this.#deps.access.refusalOf(giteaId, login)) === undefined;
  }

  async #reviews(
    giteaId: number,
    pulls: PullRequests,
    number: number,
    names: readonly string[],
  ): Promise<Remark[]> {
    const remarks: Remark[] = [];
    for (const review of await pulls.reviews(number)) {
      const { id, state, body, user, comments_count: lines } = review;
      const key = `${id}:${review.submitted_at}`;
      const isAnswered = state === 'REQUEST_CHANGES' || state === 'COMMENT';
      if (!isAnswered || user === null || user === undefined || this.#knownReviews.has(key)) continue;
      if ((await this.#isOwn(user.id, body)) || !(await this.#canWrite(giteaId, user.login))) continue;
      const createdAt = review.submitted_at;
      const author = user.login;
      const whole: Remark[] = [
        { kind: 'review', id, author, body: truncate(body), path: null, line: null, createdAt },
      ];
      if ((lines ?? 0) > 0)
        whole.push(...(await this.#onLines(giteaId, await pulls.lineComments(number, id), createdAt)));
      if (isChangeRequest(state, whole, names)) remarks.push(...whole.filter((remark) => remark.body !== ''));
      else this.#ignore(key);
    }
    return remarks;
  }

  /** Replies belong to the review that they answer, and everybody who can read the repository may write them. */
  async #onLines(
    giteaId: number,
    comments: readonly LineCommentDocument[],
    createdAt: string,
  ): Promise<Remark[]> {
    const remarks: Remark[] = [];
    for (const comment of comments) {
      const author = comment.user?.login;
      if (author === undefined || !(await this.#canWrite(giteaId, author))) continue;
      remarks.push(ofLine(comment, author, createdAt));
    }
    return remarks;
  }

  #ignore(key: string): void {
    if (this.#knownReviews.size >= KNOWN_REVIEWS_MAX) this.#knownReviews.clear();
    this.#knownReviews.add(key);
  }
}

function ofComment({ id, user, body, created_at: createdAt }: CommentDocument): Remark | undefined {
  if (user === null || user === undefined) return undefined;
  return { kind: 'comment', id, author: user.login, body: truncate(body), path: null, line: null, createdAt };
}

/** All comments of a review count at the time when it was submitted, so they stay together. */
function ofLine(comment: LineCommentDocument, author: string, createdAt: string): Remark {
  const { id, body, path, position, original_position: original } = comment;
  const line = position === 0 ? original : position;
  return { kind: 'line_comment', id, author, body: truncate(body), path, line: line ?? null, createdAt };
}

function truncate(body: string): string {
  return body.slice(0, FEEDBACK_CHARACTERS_MAX);
}

/** Gitea's times have whole seconds. */
function wholeSecond(at: Instant): Instant {
  return Math.floor(at / 1_000) * 1_000;
}
