/** Gives the agents of an attempt what people say on its issue and pull request, and shows each author that it has arrived. */
import { type DB } from '@whoosh/db';
import { type Emoji, type Forge, isUnavailableAfter, type PullRequest, type Review } from '@whoosh/forge';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Kysely } from 'kysely';
import { type WriteAccess } from '../repositories/access/write-access.ts';
import { type AttemptContext } from '../tasks/attempt-context.ts';
import { type StatusComments } from '../tasks/comments/status-comments.ts';
import { type NewFeedback } from '../tasks/domain/feedback.ts';
import { type TeamState } from '../tasks/domain/team-state.ts';
import { storeFeedback, type StoreFeedbackDeps } from '../tasks/store-feedback.ts';
import { refusalComment, truncatedComment } from './domain/notices.ts';
import { mentions } from './domain/own-words.ts';
import {
  countedBeforeUpgrade,
  digestOf,
  feedbackOf,
  type Judged,
  judgeComment,
  needsThread,
  type UserComment,
  type Context,
} from './domain/user-comment.ts';
import { clockOffset, type ReadySince, contextOf } from './domain/context.ts';
import { type OwnUsers, readComments, readLineComments, reviewComments } from './read-comments.ts';
import { JudgedComments, upgradedAt } from './comment-store.ts';

const REMEMBERED_MAX = 10_000;
/** The earlier comments that a reply brings along. */
const THREAD_MAX = 5;

export interface FeedbackReaderDeps extends StoreFeedbackDeps {
  readonly db: Kysely<DB>;
  readonly forge: Forge;
  /** The second user, who writes the reviews of agents. */
  readonly reviewer: Forge | undefined;
  readonly access: WriteAccess;
  readonly comments: StatusComments;
  readonly log: Log;
}

export interface WorkState {
  /** The pull request of the work: that of WHOOSH, or that of a person. */
  readonly pull: number | undefined;
  readonly team: TeamState;
  readonly ready?: ReadySince | undefined;
  /** The reviews of the pull request, when the caller has read them already. */
  readonly reviews?: readonly Review[];
}

/** One reading of an attempt's issue and pull request. */
interface Reading extends AttemptContext {
  /** Oldest first. */
  readonly all: readonly UserComment[];
  readonly known: JudgedComments;
  readonly offsetMs: number;
}

interface Outcome {
  readonly comment: UserComment;
  readonly judged: Judged;
  readonly feedback?: NewFeedback;
  readonly emoji?: Emoji;
}

export class FeedbackReader {
  readonly #deps: FeedbackReaderDeps;
  /** How many comments on lines each review had when they were last judged, by attempt. */
  readonly #lineCounts = new Map<string, string>();

  constructor(deps: FeedbackReaderDeps) {
    this.#deps = deps;
  }

  /** Stores the new feedback of people. Each step can be repeated after a crash without a second effect. */
  async collect(context: AttemptContext, { pull, team, ready, reviews: given }: WorkState): Promise<void> {
    // No agent would get it. A mention then starts a new attempt.
    if (team.feedback === null) return;
    const { db, forge, access, clock } = this.#deps;
    const { due, task, results, remote } = context;
    const own = await this.#ownUsers();
    const numbers = [...new Set([task.number, pull ?? task.number])];
    const all = (await Promise.all(numbers.map((number) => readComments(remote, number, own)))).flat();
    const offsetMs = clockOffset(forge.time, clock.now());
    const commentContext = contextOf(
      { work: task.work, team, results, ready },
      await access.account.names(),
      offsetMs,
    );
    const reviews = given ?? (pull === undefined ? [] : await remote.pulls.listReviews(pull));
    const key = `${due.taskId} ${due.attempt}`;
    const counts = reviews.map(({ id, lineComments }) => `${id}:${lineComments}`).join();
    if (pull !== undefined) {
      all.push(...reviewComments(reviews, pull, own));
      // Each review costs a request. Edits matter only while the work is under way.
      if (commentContext.idleSince === Infinity || this.#lineCounts.get(key) !== counts)
        all.push(...(await readLineComments(remote, reviews, pull, own)));
    }
    if (all.some(({ isOwn }) => !isOwn)) {
      all.sort(
        (a, b) =>
          a.entry - b.entry || Number(b.kind === 'review') - Number(a.kind === 'review') || a.id - b.id,
      );
      const reading = { ...context, all, known: await JudgedComments.read(db, due), offsetMs };
      if (!(await this.#apply(reading, await this.#judgeAll(reading, commentContext)))) return;
    }
    if (this.#lineCounts.size >= REMEMBERED_MAX) this.#lineCounts.clear();
    this.#lineCounts.set(key, counts);
  }

  /** The issue or pull request where somebody has spoken to WHOOSH after its pull request was closed. */
  async askedSinceClosed(
    { due, task, remote }: AttemptContext,
    pull: PullRequest,
  ): Promise<number | undefined> {
    const { access } = this.#deps;
    const [own, names] = [await this.#ownUsers(), await access.account.names()];
    for (const number of [pull.number, task.number]) {
      for (const { author, isOwn, body, createdAt } of await readComments(remote, number, own)) {
        if (isOwn || createdAt < (pull.closedAt ?? 0) || !mentions(body, names)) continue;
        if ((await access.refusalOf(due.giteaId, author.login)) === undefined) return number;
      }
    }
    return undefined;
  }

  async #ownUsers(): Promise<OwnUsers> {
    const { forge, reviewer = forge } = this.#deps;
    return [await forge.getOwnUser(), await reviewer.getOwnUser()];
  }

  async #judgeAll(reading: Reading, first: Context): Promise<Outcome[]> {
    const { due, task, all, known, offsetMs } = reading;
    const isAfterTriggerEvent = ({ entry, createdAt }: UserComment) =>
      task.triggerEntry === null || entry === 0
        ? createdAt > due.beganAt + Math.min(offsetMs, 0)
        : entry > task.triggerEntry;
    const isRequest = ({ kind, id }: UserComment) =>
      kind === 'comment' && id === task.work.request?.comment?.id;
    const changed = all.filter(
      (each) =>
        !each.isOwn &&
        (isAfterTriggerEvent(each) || isRequest(each)) &&
        known.get(each)?.sha256 !== digestOf(each),
    );
    const upgrade = changed.length === 0 ? undefined : await upgradedAt(this.#deps.db, due);
    const outcomes: Outcome[] = [];
    let commentContext = first;
    for (const comment of changed) {
      let before = known.get(comment);
      let isSettled = false;
      if (before === undefined && isRequest(comment)) {
        // The attempt has begun with this comment, so only an edit is news.
        before = { sha256: '', versions: 1 };
        isSettled =
          comment.updatedAt <= comment.createdAt ||
          (comment.attachments?.length === 0 && comment.body === task.work.request?.comment?.body);
      } else if (before === undefined && upgrade !== undefined && comment.createdAt < upgrade + offsetMs) {
        isSettled =
          comment.createdAt <= due.beganAt + offsetMs || !countedBeforeUpgrade(comment, commentContext);
      }
      const judged = { sha256: digestOf(comment), versions: before?.versions ?? 0 };
      const outcome = isSettled ? {} : await this.#judge(reading, comment, commentContext, before, outcomes);
      outcomes.push({ comment, judged, ...outcome });
      // An agent will work, so the comments that follow need no mention.
      if (outcome.feedback !== undefined) commentContext = { ...commentContext, idleSince: Infinity };
    }
    return outcomes;
  }

  /** @param pending the outcomes of this reading, which are not stored yet */
  async #judge(
    reading: Reading,
    comment: UserComment,
    commentContext: Context,
    before: Judged | undefined,
    pending: readonly Outcome[],
  ): Promise<Pick<Outcome, 'feedback' | 'emoji'>> {
    const { access, comments } = this.#deps;
    const { due, all, known, remote } = reading;
    const refusal = await access.refusalOf(due.giteaId, comment.author.login);
    if (refusal !== undefined) {
      const answer = mentions(comment.body, commentContext.names)
        ? refusalComment(comment, refusal, all)
        : undefined;
      // All attempts share the answer.
      if (answer !== undefined) await comments.ensure({ taskId: due.taskId, attempt: 0 }, answer);
      return {};
    }
    const thread = all
      .slice(0, all.indexOf(comment))
      .filter((each) => each.thread !== null && each.thread === comment.thread);
    const isReply = comment.kind === 'line_comment' && thread.length > 0;
    const complete = {
      ...comment,
      attachments: comment.attachments ?? (await remote.issues.listAttachments(commentIdOf(comment))),
    };
    const judgement = judgeComment(complete, commentContext, { before, isReply });
    if (judgement !== 'feedback') return judgement === 'thanks' ? { emoji: '+1' } : {};
    const isGiven = (each: UserComment) =>
      (known.get(each)?.versions ?? 0) > 0 || pending.some((one) => one.comment === each && one.feedback);
    const earlier: UserComment[] = [];
    for (const each of needsThread(comment) ? thread.slice(-THREAD_MAX) : []) {
      const isNew =
        comment.kind === 'line_comment' ||
        (!each.isOwn && !isGiven(each) && each.entry > (reading.task.triggerEntry ?? 0));
      if (isNew && (each.isOwn || (await access.refusalOf(due.giteaId, each.author.login)) === undefined))
        earlier.push(each);
    }
    const notice = truncatedComment(comment);
    if (notice !== undefined) await comments.ensure(due, notice);
    return { feedback: feedbackOf(complete, before?.versions ?? 0, earlier), emoji: 'eyes' };
  }

  /** Returns false when a comment must be judged again, because its reaction has failed. */
  async #apply({ task, known, remote }: Reading, outcomes: readonly Outcome[]): Promise<boolean> {
    const { forge, log } = this.#deps;
    await storeFeedback(
      this.#deps,
      task,
      outcomes.flatMap(({ feedback }) => feedback ?? []),
    );
    let isComplete = true;
    for (const { comment, judged, feedback, emoji } of outcomes) {
      try {
        if (emoji !== undefined) await remote.issues.react({ comment: commentIdOf(comment) }, emoji);
      } catch (error) {
        if (await isUnavailableAfter(forge, error)) throw error;
        log.warn({ err: error, task: task.id }, 'reaction not set, trying again later');
        isComplete = false;
        continue;
      }
      await known.save(comment, { ...judged, versions: judged.versions + (feedback === undefined ? 0 : 1) });
    }
    return isComplete;
  }
}

function commentIdOf({ kind, id, entry }: UserComment): number {
  return kind === 'review' ? entry : id;
}
