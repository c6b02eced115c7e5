import { type Comment, type Forge, type LineComment, type PullRequest } from '@whoosh/forge';
import { type Instant, isoTime } from '@whoosh/stdx';
import { hasMarker } from '../comments/domain/status-comment.ts';
import { type StatusComments } from '../comments/status-comments.ts';
import { type WriteAccess } from '../intake/triggers/write-access.ts';
import {
  askedAt,
  feedbackOf,
  isChangeRequest,
  lagOfGitea,
  mentions,
  type NewFeedback,
  type Remark,
} from './domain/feedback.ts';
import { containsMention, longRemarkComment } from './domain/long-remark.ts';
import { type AttemptContext } from './publish-results.ts';

/** Reviews whose comments were read and ask for nothing. */
const KNOWN_REVIEWS_MAX = 10_000;
const WHOOSH = 'whoosh';

export interface FeedbackReaderDeps {
  readonly forge: Forge;
  /** The second user, who writes the reviews of agents. */
  readonly reviewer: Forge | undefined;
  readonly access: WriteAccess;
  readonly comments: StatusComments;
}

/** Finds what people say about the work of an attempt. */
export class FeedbackReader {
  readonly #deps: FeedbackReaderDeps;
  readonly #knownReviews = new Set<string>();

  constructor(deps: FeedbackReaderDeps) {
    this.#deps = deps;
  }

  /** All feedback of people, oldest first. */
  async read(context: AttemptContext, pull: PullRequest | undefined, now: Instant): Promise<NewFeedback[]> {
    return (await this.#remarks(context, pull, now)).map(feedbackOf);
  }

  /** The issue or pull request where somebody has spoken to WHOOSH after its pull request was closed. */
  async askedSinceClosed(context: AttemptContext, pull: PullRequest): Promise<number | undefined> {
    const closedAt = pull.closedAt ?? 0;
    const names = await this.#names();
    for (const number of [pull.number, context.task.number]) {
      const remarks = await this.#comments(context, number, { since: closedAt, names });
      if (remarks.length > 0) return number;
    }
    return undefined;
  }

  async #remarks(context: AttemptContext, pull: PullRequest | undefined, now: Instant): Promise<Remark[]> {
    const { due, task, results } = context;
    const lagMs = lagOfGitea(this.#deps.forge.time, now);
    const asked = askedAt(results);
    const wanted = { since: due.beganAt - lagMs, asked: asked === undefined ? undefined : asked - lagMs };
    const names = await this.#names();
    const numbers = pull === undefined ? [task.number] : [task.number, pull.number];
    const remarks: Remark[] = [];
    for (const number of numbers) {
      const found = await this.#comments(context, number, { ...wanted, names });
      await this.#reportLong(context, number, found, { isFeedback: true, names });
      remarks.push(...found);
    }
    if (pull !== undefined) remarks.push(...(await this.#reviews(context, pull.number, names)));
    return remarks.toSorted((a, b) => Date.parse(a.createdAt) - Date.parse(b.createdAt) || a.id - b.id);
  }

  async #names(): Promise<string[]> {
    const own = await this.#deps.forge.getOwnUser();
    return own === undefined ? [WHOOSH] : [WHOOSH, own.login];
  }

  /** The comments that speak to WHOOSH. After a question, every comment can be the answer. All times are by Gitea's clock. */
  async #comments(
    context: AttemptContext,
    number: number,
    { since, asked, names }: { since: Instant; asked?: Instant | undefined; names: readonly string[] },
  ): Promise<Remark[]> {
    const { due, remote } = context;
    const remarks: Remark[] = [];
    for (const comment of await remote.issues.listComments(number)) {
      const remark = ofComment(comment);
      const at = comment.createdAt;
      if (remark === undefined || at < wholeSecond(since)) continue;
      const isAnswer = asked !== undefined && at >= wholeSecond(asked);
      if (!isAnswer && !containsMention(remark.body, names)) continue;
      if (await this.#isOwn(comment.author?.id, comment.body)) continue;
      if (!(await this.#canWrite(due.giteaId, remark.author))) continue;
      if (isAnswer || mentions(remark.body, names)) remarks.push(remark);
      else await this.#reportLong(context, number, [remark], { isFeedback: false, names });
    }
    return remarks;
  }

  /** @param number of the issue or pull request that has the remarks */
  async #reportLong(
    { due, task }: AttemptContext,
    number: number,
    remarks: readonly Remark[],
    reading: Parameters<typeof longRemarkComment>[1],
  ): Promise<void> {
    const place = number === task.number ? {} : { pullRequest: number };
    for (const remark of remarks) {
      const comment = longRemarkComment(remark, reading);
      if (comment !== undefined) await this.#deps.comments.ensure(due, { ...comment, ...place });
    }
  }

  /** Whether WHOOSH has written a text. While Gitea does not tell a user of WHOOSH, the marker alone decides. */
  async #isOwn(authorId: number | undefined, body: string): Promise<boolean> {
    if (!hasMarker(body)) return false;
    const { forge, reviewer = forge } = this.#deps;
    const own = [await forge.getOwnUser(), await reviewer.getOwnUser()];
    return own.some((user) => user === undefined || user.id === authorId);
  }

  /** Only texts of these users are read at all. */
  async #canWrite(giteaId: number, login: string): Promise<boolean> {
    return (await this.#deps.access.refusalOf(giteaId, login)) === undefined;
  }

  async #reviews(context: AttemptContext, number: number, names: readonly string[]): Promise<Remark[]> {
    const { giteaId } = context.due;
    const { pulls } = context.remote;
    const remarks: Remark[] = [];
    for (const review of await pulls.listReviews(number)) {
      const { id, verdict, body, author: user, hasLineComments, submittedAt } = review;
      const key = `${id}:${submittedAt}`;
      if (verdict === 'approved' || review.isDismissed || user === null || this.#knownReviews.has(key))
        continue;
      if ((await this.#isOwn(user.id, body)) || !(await this.#canWrite(giteaId, user.login))) continue;
      const createdAt = isoTime(submittedAt);
      const author = user.login;
      const whole: Remark[] = [{ kind: 'review', id, author, body, path: null, line: null, createdAt }];
      if (hasLineComments)
        whole.push(...(await this.#onLines(giteaId, await pulls.listLineComments(number, id), createdAt)));
      const isFeedback = isChangeRequest(verdict, whole, names);
      await this.#reportLong(context, number, whole, { isFeedback, names });
      if (isFeedback) remarks.push(...whole.filter((remark) => remark.body !== ''));
      else this.#ignore(key);
    }
    return remarks;
  }

  /** Replies belong to the review that they answer, and everybody who can read the repository may write them. */
  async #onLines(giteaId: number, comments: readonly LineComment[], createdAt: string): Promise<Remark[]> {
    const remarks: Remark[] = [];
    for (const comment of comments) {
      const author = comment.author?.login;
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

function ofComment({ id, author, body, createdAt }: Comment): Remark | undefined {
  if (author === null) return undefined;
  const place = { path: null, line: null };
  return {
    kind: 'comment',
    id,
    author: author.login,
    body,
    ...place,
    createdAt: isoTime(createdAt),
  };
}

/** All comments of a review count at the time when it was submitted, so they stay together. */
function ofLine({ id, body, path, line }: LineComment, author: string, createdAt: string): Remark {
  return { kind: 'line_comment', id, author, body, path, line, createdAt };
}

/** Gitea's times have whole seconds. */
function wholeSecond(at: Instant): Instant {
  return Math.floor(at / 1_000) * 1_000;
}
