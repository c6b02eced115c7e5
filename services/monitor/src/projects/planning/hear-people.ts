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
  type Remark,
} from '../../conversation/domain/remark.ts';
import { clockOffset } from '../../conversation/domain/situation.ts';
import { readComments, readLineComments, reviewRemarks } from '../../conversation/read-remarks.ts';
import { JudgedRemarks } from '../../conversation/remark-store.ts';
import { addPoint } from './add-point.ts';
import { asksToAdopt } from './domain/brief-edit.ts';
import { isOpen } from './domain/planning.ts';
import { judgePoint, type Listening, POINT_CHARACTERS_MAX, pointBody } from './domain/point.ts';
import { isReplyTo } from './domain/question.ts';
import { partlyReadText } from './domain/replies.ts';
import { adoptEdit } from './follow-edit.ts';
import { hasEndedWithoutPlan, reply, type Run } from './run.ts';
import { saveQuestion } from './store.ts';

/** The earlier remarks that a reply brings along. */
const THREAD_MAX = 3;

interface Reading {
  /** Oldest first. */
  readonly all: readonly Remark[];
  readonly names: readonly string[];
  /** How far Gitea's clock is ahead. */
  readonly offsetMs: number;
}

/**
 * Each step can be repeated after a crash without a second effect. Returns false when a remark must be read again, because its reaction has
 * failed.
 *
 * @param since earlier remarks start nothing
 */
export async function hearPeople(
  run: Run,
  numbers: readonly number[],
  since: Instant | null,
): Promise<boolean> {
  const { access, clock, db, due, forge, log, remote } = run;
  const all = (await Promise.all(numbers.map((number) => readRemarks(run, number)))).flat();
  all.sort(
    (a, b) => a.entry - b.entry || Number(b.kind === 'review') - Number(a.kind === 'review') || a.id - b.id,
  );
  const offsetMs = clockOffset(forge.time, clock.now());
  const others = all.filter(
    ({ isOwn, createdAt }) => !isOwn && (since === null || createdAt >= since + offsetMs),
  );
  if (others.length === 0) return true;
  const known = await JudgedRemarks.read(db, due);
  const reading = { all, offsetMs, names: await access.account.names() };
  let isComplete = true;
  for (const remark of others.filter((each) => known.get(each)?.sha256 !== digestOf(each))) {
    const before = known.get(remark);
    const emoji = await hear(run, reading, remark, before);
    try {
      if (emoji !== undefined) await remote.issues.react({ comment: commentIdOf(remark) }, emoji);
    } catch (error) {
      if (await isUnavailableAfter(forge, error)) throw error;
      log.warn({ err: error, task: due.taskId }, 'reaction not set, trying again later');
      isComplete = false;
      continue;
    }
    await known.save(remark, {
      sha256: digestOf(remark),
      versions: (before?.versions ?? 0) + Number(emoji === 'eyes'),
    });
  }
  return isComplete;
}

async function readRemarks({ due, forge, remote }: Run, number: number): Promise<Remark[]> {
  const own = [await forge.getOwnUser()];
  const comments = await readComments(remote, number, own);
  if (number === due.issue) return comments;
  const reviews = await remote.pulls.listReviews(number);
  return [
    ...comments,
    ...reviewRemarks(reviews, number, own),
    ...(await readLineComments(remote, reviews, number, own)),
  ];
}

/** Returns the reaction. `eyes` says that the council gets the remark. */
async function hear(
  run: Run,
  reading: Reading,
  remark: Remark,
  before: Judged | undefined,
): Promise<Emoji | undefined> {
  const { access, comments, db, due, question, task } = run;
  const { all, names } = reading;
  const isOnBrief = remark.number === due.issue;
  if (isOnBrief && before === undefined && question?.replyId === remark.id) return 'eyes';
  const isReply = isOnBrief && question?.state === 'open' && isReplyTo(question, remark, reading);
  const refusal = await access.refusalOf(due.giteaId, remark.author.login);
  if (refusal !== undefined) {
    const isGesture = isReply || remark.verdict === 'changes_requested' || mentions(remark.body, names);
    // The check of gestures has answered those from before the label.
    const answer =
      isGesture && remark.entry > (task.triggerEntry ?? 0) ? refusalComment(remark, refusal, all) : undefined;
    // All attempts share the answer.
    if (answer !== undefined) await comments.ensure({ taskId: due.taskId, attempt: 0 }, answer);
    return undefined;
  }
  if (isOnBrief && asksToAdopt(remark.body, names)) {
    if (remark.entry > (task.triggerEntry ?? 0)) await adoptEdit(run, remark);
    return '+1';
  }
  if (isReply) {
    await tellLosses(run, remark);
    run.question = { ...question, state: 'answered', answer: pointBody(remark.body), replyId: remark.id };
    await saveQuestion(db, due, run.question);
    return 'eyes';
  }
  const judgement = judgePoint(remark, listeningAt(run, remark.number, names), before);
  if (judgement !== 'feedback') return judgement === 'thanks' ? '+1' : undefined;
  await storePoint(run, all, remark, before?.versions ?? 0);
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

async function storePoint(run: Run, all: readonly Remark[], remark: Remark, versions: number): Promise<void> {
  const { access, clock, db, due } = run;
  const thread = all
    .slice(0, all.indexOf(remark))
    .filter((each) => !each.isOwn && each.thread === remark.thread);
  const earlier: Remark[] = [];
  for (const each of needsThread(remark) ? thread.slice(-THREAD_MAX) : [])
    if ((await access.refusalOf(due.giteaId, each.author.login)) === undefined) earlier.push(each);
  const { kind, sourceId, author, body, path, line } = feedbackOf(remark, versions, earlier);
  await tellLosses(run, remark);
  const point = {
    key: `${kind}:${sourceId}`,
    kind: remark.kind,
    author,
    body,
    path,
    line,
    number: remark.number,
  };
  await addPoint(db, due, point, clock.now());
}

async function tellLosses(run: Run, remark: Remark): Promise<void> {
  const { kind, id, author, body, number } = remark;
  const files = remark.attachments ?? (await run.remote.issues.listAttachments(commentIdOf(remark)));
  const text = partlyReadText(
    author.login,
    body.length > POINT_CHARACTERS_MAX,
    files.map(({ name }) => name),
  );
  if (text !== undefined) await reply(run, number, `long_${kind}_${id}`, text);
}

function commentIdOf({ kind, id, entry }: Remark): number {
  return kind === 'review' ? entry : id;
}
