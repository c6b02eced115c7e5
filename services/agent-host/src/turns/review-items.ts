import { work } from '@whoosh/contracts';
import { RestError } from '@whoosh/deployed-agent';
import { firstBatch, missingFileNotices, withFiles } from '../prompts/review-items.ts';
import { withRetry } from '../with-retry.ts';
import { newestFeedback, type Round } from '../round/round.ts';
import { saveAttachment, saveFile } from '../round/save-attachments.ts';

/** Further turns for feedback that arrives during a round. Later feedback stays unread, and so starts the next round. */
const LATE_TURNS_MAX = 3;
const REQUESTS_MAX = 3;

/** The feedback of one round. A point counts as read only after a turn whose prompt had it, or when the agent has answered it. */
export class ReviewItems {
  /** These notices tell people which files the agent did not get. */
  readonly notices: string[] = [];
  readonly #round: Round;
  /** Oldest first. */
  #unread: work.Feedback[] = [];
  #newestKnown: number;
  #lateTurnsLeft = LATE_TURNS_MAX;
  #inPrompt: readonly work.Feedback[] = [];
  #steered: readonly work.Feedback[] = [];

  constructor(round: Round) {
    this.#round = round;
    this.#newestKnown = round.answeredFeedback;
  }

  /** The agent has read this point and all earlier ones. */
  get newestRead(): number {
    const [oldest] = this.#unread;
    return oldest === undefined ? this.#newestKnown : oldest.number - 1;
  }

  get inPrompt(): readonly work.Feedback[] {
    return this.#inPrompt;
  }

  /** Returns as many unread review items as fit into a prompt. The caller puts them into the next one. */
  async forPrompt(): Promise<readonly work.Feedback[]> {
    await this.#add(await this.#read());
    const [oldest] = this.#unread;
    // No further round would follow for feedback that is older than this round.
    const isLate = oldest !== undefined && oldest.number > newestFeedback(this.#round.task);
    this.#inPrompt = isLate && this.#lateTurnsLeft-- <= 0 ? [] : firstBatch(this.#unread);
    return this.#inPrompt;
  }

  /** The points that have arrived during this turn. Rejects when the gateway does not answer. */
  async forSteering(): Promise<readonly work.Feedback[]> {
    const { session } = this.#round;
    const known = this.#newestKnown;
    // Points that did not fit into the prompt wait for the next one, and later ones do not overtake them.
    if (this.#unread.length > this.#inPrompt.length + this.#steered.length) return [];
    await this.#add(await session.rest.feedback(session.taskId, known));
    const news = firstBatch(this.#unread.filter(({ number }) => number > known));
    this.#steered = [...this.#steered, ...news];
    return news;
  }

  /** An agent can accept a steered message and still end its turn without it. So only an answer proves that it has arrived. */
  turnEnded(isAnswered: (point: work.Feedback) => boolean): void {
    const read = new Set([...this.#inPrompt, ...this.#steered.filter(isAnswered)]);
    this.#unread = this.#unread.filter((point) => !read.has(point));
    this.#inPrompt = [];
    this.#steered = [];
  }

  async #read(): Promise<readonly work.Feedback[]> {
    const { session, readTask, signal, log } = this.#round;
    const after = this.#newestKnown;
    try {
      return await withRetry(() => session.rest.feedback(session.taskId, after), signal, log, REQUESTS_MAX);
    } catch (cause) {
      if (!(cause instanceof RestError)) throw cause;
      // During an update, the gateway or the monitor can be too old for this route. After an outage, the route has the whole texts.
      const news = (await readTask()).feedback.filter(({ number }) => number > after);
      return await session.rest.feedback(session.taskId, after).catch(() => news);
    }
  }

  async #add(feedback: readonly work.Feedback[]): Promise<void> {
    for (const point of feedback) {
      const isLong = point.body.length > work.FEEDBACK_CHARACTERS_MAX;
      const whole = isLong ? await saveFile(this.#round, `point-${point.number}.md`, point.body) : undefined;
      const files = [];
      for (const attachment of point.attachments ?? [])
        files.push(await saveAttachment(this.#round, attachment));
      this.notices.push(...missingFileNotices(files));
      this.#unread.push(withFiles(point, whole, files));
      this.#newestKnown = point.number;
    }
  }
}
