/** Turns what people say on a brief and on the pull requests of its plan into points, and shows each author that it has arrived. */
import { type Emoji, isUnavailableAfter } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { refusalComment } from '../../conversation/domain/notices.ts';
import { mentions } from '../../conversation/domain/own-words.ts';
import {
  digestOf,
  feedbackOf,
  type Judged,
  needsThread,
  type UserComment,
} from '../../conversation/domain/user-comment.ts';
import { clockOffset } from '../../conversation/domain/context.ts';
import { readComments, readLineComments, reviewComments } from '../../conversation/read-comments.ts';
import { JudgedComments } from '../../conversation/comment-store.ts';
import { addPoint } from './add-point.ts';
import { asksToAdopt } from './domain/brief-edit.ts';
import { isOpen } from './domain/planning.ts';
import { judgePoint, type Listening, POINT_CHARACTERS_MAX, pointBody } from './domain/point.ts';
import { isReplyTo } from './domain/question.ts';
import { partlyReadText } from './domain/replies.ts';
import { adoptEdit } from './follow-edit.ts';
import { hasEndedWithoutPlan, reply, type Run } from './run.ts';
import { saveQuestion } from './store.ts';

/** The earlier comments that a reply brings along. */
const THREAD_MAX = 3;

interface Reading {
  /** Oldest first. */
  readonly all: readonly UserComment[];
  readonly names: readonly string[];
  /** How far Gitea's clock is ahead. */
  readonly offsetMs: number;
}

/**
 * Each step can be repeated after a crash without a second effect. Returns false when a comment must be read again, because its reaction has
 * failed.
 *
 * @param since earlier comments start nothing
 */
export async function collectComments(
  run: Run,
  numbers: readonly number[],
  since: Instant | null,
): Promise<boolean> {
  const { access, clock, db, due, forge, log, remote } = run;
  const all = (await Promise.all(numbers.map((number) => readUserComments(run, number)))).flat();
  all.sort(
    (a, b) => a.entry - b.entry || Number(b.kind === 'review') - Number(a.kind === 'review') || a.id - b.id,
  );
  const offsetMs = clockOffset(forge.time, clock.now());
  const others = all.filter(
    ({ isOwn, createdAt }) => !isOwn && (since === null || createdAt >= since + offsetMs),
  );
  if (others.length === 0) return true;
  const known = await JudgedComments.read(db, due);
  const reading = { all, offsetMs, names: await access.account.names() };
  let isComplete = true;
  for (const comment of others.filter((each) => known.get(each)?.sha256 !== digestOf(each))) {
    const before = known.get(comment);
    const emoji = await collectOne(run, reading, comment, before);
    try {
      if (emoji !== undefined) await remote.issues.react({ comment: commentIdOf(comment) }, emoji);
    } catch (error) {
      if (await isUnavailableAfter(forge, error)) throw error;
      log.warn({ err: error, task: due.taskId }, 'reaction not set, trying again later');
      isComplete = false;
      continue;
    }
    await known.save(comment, {
      sha256: digestOf(comment),
      versions: (before?.versions ?? 0) + Number(emoji === 'eyes'),
    });
  }
  return isComplete;
}

async function readUserComments({ due, forge, remote }: Run, number: number): Promise<UserComment[]> {
  const own = [await forge.getOwnUser()];
  const comments = await readComments(remote, number, own);
  if (number === due.issue) return comments;
  const reviews = await remote.pulls.listReviews(number);
  return [
    ...comments,
    ...reviewComments(reviews, number, own),
    ...(await readLineComments(remote, reviews, number, own)),
  ];
}

/** Returns the reaction. `eyes` says that the council gets the comment. */
async function collectOne(
  run: Run,
  reading: Reading,
  comment: UserComment,
  before: Judged | undefined,
): Promise<Emoji | undefined> {
  const { access, comments, db, due, question, task } = run;
  const { all, names } = reading;
  const isOnBrief = comment.number === due.issue;
  if (isOnBrief && before === undefined && question?.replyId === comment.id) return 'eyes';
  const isReply = isOnBrief && question?.state === 'open' && isReplyTo(question, comment, reading);
  const refusal = await access.refusalOf(due.giteaId, comment.author.login);
  if (refusal !== undefined) {
    const isTriggerEvent =
      isReply || comment.verdict === 'changes_requested' || mentions(comment.body, names);
    // The check of trigger events has answered those from before the label.
    const answer =
      isTriggerEvent && comment.entry > (task.triggerEntry ?? 0)
        ? refusalComment(comment, refusal, all)
        : undefined;
    // All attempts share the answer.
    if (answer !== undefined) await comments.ensure({ taskId: due.taskId, attempt: 0 }, answer);
    return undefined;
  }
  if (isOnBrief && asksToAdopt(comment.body, names)) {
    if (comment.entry > (task.triggerEntry ?? 0)) await adoptEdit(run, comment);
    return '+1';
  }
  if (isReply) {
    await tellLosses(run, comment);
    run.question = { ...question, state: 'answered', answer: pointBody(comment.body), replyId: comment.id };
    await saveQuestion(db, due, run.question);
    return 'eyes';
  }
  const judgement = judgePoint(comment, listeningAt(run, comment.number, names), before);
  if (judgement !== 'feedback') return judgement === 'thanks' ? '+1' : undefined;
  await storePoint(run, all, comment, before?.versions ?? 0);
  return 'eyes';
}

/** While the plan is open for changes, every comment counts. Afterwards people talk to each other, unless they mention WHOOSH. */
function listeningAt(run: Run, number: number, names: readonly string[]): Listening {
  const { pulls, council } = run.record.state;
  const isOnBrief = number === run.due.issue;
  const pull = isOnBrief ? pulls[0] : run.record.findPull(number);
  if (pull === undefined) {
    const isCouncilRunning = !hasEndedWithoutPlan(run);
    return { names, isCouncilRunning, until: isCouncilRunning ? Infinity : 0 };
  }
  const isCouncilRunning = council !== null;
  const isListening = isOpen(pull) || (isOnBrief && isCouncilRunning);
  return { names, isCouncilRunning, until: isListening ? Infinity : (pull.closedAt ?? 0) };
}

async function storePoint(
  run: Run,
  all: readonly UserComment[],
  comment: UserComment,
  versions: number,
): Promise<void> {
  const { access, clock, db, due } = run;
  const thread = all
    .slice(0, all.indexOf(comment))
    .filter((each) => !each.isOwn && each.thread === comment.thread);
  const earlier: UserComment[] = [];
  for (const each of needsThread(comment) ? thread.slice(-THREAD_MAX) : [])
    if ((await access.refusalOf(due.giteaId, each.author.login)) === undefined) earlier.push(each);
  const { kind, sourceId, author, body, path, line } = feedbackOf(comment, versions, earlier);
  await tellLosses(run, comment);
  const point = {
    key: `${kind}:${sourceId}`,
    kind: comment.kind,
    author,
    body,
    path,
    line,
    number: comment.number,
  };
  await addPoint(db, due, point, clock.now());
}

async function tellLosses(run: Run, comment: UserComment): Promise<void> {
  const { kind, id, author, body, number } = comment;
  const files = comment.attachments ?? (await run.remote.issues.listAttachments(commentIdOf(comment)));
  const text = partlyReadText(
    author.login,
    body.length > POINT_CHARACTERS_MAX,
    files.map(({ name }) => name),
  );
  if (text !== undefined) await reply(run, number, `long_${kind}_${id}`, text);
}

function commentIdOf({ kind, id, entry }: UserComment): number {
  return kind === 'review' ? entry : id;
}
