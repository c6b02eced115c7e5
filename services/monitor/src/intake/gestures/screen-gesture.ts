/** Checks who has made a gesture and where, and finds its goal. */
import { type DB } from '@whoosh/db';
import { type PullRequest } from '@whoosh/forge';
import { type Kysely } from 'kysely';
import { type RefusalReason } from '../../repositories/access/domain/refusal.ts';
import { type WriteAccess } from '../../repositories/access/write-access.ts';
import { isFromBefore } from '../../tasks/domain/issue-text.ts';
import { type Task } from '../../tasks/domain/task.ts';
import { toContent, toReading } from '../../tasks/issue-content.ts';
import { type IssueTextStore } from '../triggers/issue-text-store.ts';
import { type GestureRefusal } from './domain/gesture-text.ts';
import { type Gesture, type Remark, TEXT_ENTRY } from './domain/gesture.ts';
import { headAt } from './domain/head.ts';
import { type Attempt, takesFeedback } from './domain/placement.ts';
import {
  findMention,
  goalFor,
  intentOfGesture,
  isOnlyThanks,
  type PullFacts,
  type Wish,
} from './domain/wish.ts';
import { type Discussion } from './read-discussion.ts';
import { type GestureStore, type JudgedGesture } from './store.ts';

export interface ScreenDeps {
  readonly db: Kysely<DB>;
  readonly access: WriteAccess;
  readonly issueTexts: IssueTextStore;
  readonly gestures: GestureStore;
}

export interface ScreenedWish extends Wish {
  readonly mention: Remark | undefined;
  readonly pull: (PullRequest & PullFacts) | undefined;
}

/** `ignored` needs no answer from the intake. `pending`: Gitea does not tell its head commit yet. `for_brief`: its brief has not read it yet. */
export type Screened = ScreenedWish | GestureRefusal | 'ignored' | 'thanks' | 'pending' | 'for_brief';

/** Screens the gestures of one reading, and reads the pull request only once. */
export class GestureScreen {
  readonly #deps: ScreenDeps;
  readonly #discussion: Discussion;
  #pull: Promise<ScreenedWish['pull']> | undefined;

  constructor(deps: ScreenDeps, discussion: Discussion) {
    this.#deps = deps;
    this.#discussion = discussion;
  }

  /** @param known the gesture as it was stored when it began to wait */
  async screen(
    gesture: Gesture,
    known: JudgedGesture | undefined,
    { task, attempt }: { readonly task: Task | undefined; readonly attempt: Attempt | undefined },
  ): Promise<Screened> {
    const { issue, names, ownPull, repository, key } = this.#discussion;
    const isMention = gesture.kind === 'mention';
    const isPlanned =
      task?.kind === 'brief' && (await this.#deps.gestures.findPartOfBrief(this.#deps.db, key)) === 'issue';
    if (isMention && known !== undefined && (await this.#isHeard(gesture, 'brief'))) return 'ignored';
    // While WHOOSH follows its pull request, the mentions there are not stored as gestures.
    if (isMention && ownPull === 'left' && (await this.#isHeard(gesture, 'attempt'))) return 'ignored';
    if (isMention && (ownPull === 'followed' || isPlanned))
      return (await this.#waitsForBrief(gesture)) ? 'for_brief' : 'ignored';
    const refusal = await this.refusalOf(gesture.user);
    // An answer to a bot could begin an endless exchange.
    if (refusal === 'bot' || refusal === 'unknown_user') return 'ignored';
    const mention = findMention(gesture, names, refusal === undefined);
    if (isMention && mention === undefined) return 'ignored';
    if (isOnlyThanks(gesture)) return refusal === undefined && !takesFeedback(attempt) ? 'thanks' : 'ignored';
    const problem = refusal ?? ((await this.#isEdited(gesture, known)) ? 'edited' : undefined);
    if (problem !== undefined) return isMention && takesFeedback(attempt) ? 'ignored' : problem;
    if (ownPull !== undefined) return 'own_pull_request';
    if (isPlanned) return 'planned_brief';
    if (task?.brief?.stage === 'done') return 'done_brief';
    if (task?.kind === 'brief' || toContent(issue, repository).kind === 'brief') return 'brief';
    const intent = intentOfGesture(gesture, issue.title, names);
    if (issue.state === 'closed' && intent !== 'question')
      return known === undefined || !isMention ? 'closed' : 'ignored';
    const pull = issue.pullRequest === null ? undefined : await (this.#pull ??= this.#readPull());
    const wish = { ...gesture, intent, goal: goalFor(intent, pull), mention, pull };
    return pull === undefined ? wish : this.#withHead(wish, pull, known?.head);
  }

  /** Undefined when this user may start work. */
  async refusalOf(login: string | null): Promise<RefusalReason | undefined> {
    const { repository, bot, reviewer, own } = this.#discussion;
    if (login === null) return 'unknown_user';
    if (login === bot?.login || (login === reviewer?.login && login !== own?.login)) return 'bot';
    return this.#deps.access.refusalOf(repository.giteaId, login);
  }

  /** Whether only users with write access can have written this. */
  async isTrusted(author: Remark['author']): Promise<boolean> {
    const { own, reviewer } = this.#discussion;
    if (author === null) return false;
    return [own?.id, reviewer?.id].includes(author.id) || (await this.refusalOf(author.login)) === undefined;
  }

  /**
   * Whether the present text is the one that the gesture meant. Only users with write access and the author can edit it.
   * `unknown`: the monitor has seen no edit, but has not read the text before the gesture.
   */
  async checkText(gesture: Gesture): Promise<'safe' | 'unknown' | 'edited'> {
    const { db, issueTexts } = this.#deps;
    const { issue, repository, key } = this.#discussion;
    if (issue.author === null || (await this.isTrusted(issue.author))) return 'safe';
    const known = await issueTexts.get(db, repository.id, issue.number);
    if (isFromBefore(toReading(issue, repository).text, known && { ...known, entry: 0 }, gesture))
      return 'safe';
    return (await issueTexts.isEdited(db, key)) ? 'edited' : 'unknown';
  }

  /** A brief can end before it reads a mention. So the mention stays open until then, and is screened again. */
  async #waitsForBrief(gesture: Gesture): Promise<boolean> {
    const { db, gestures } = this.#deps;
    const { key, own } = this.#discussion;
    if (gesture.entry === TEXT_ENTRY || gesture.user === own?.login) return false;
    if ((await gestures.findPartOfBrief(db, key)) === undefined) return false;
    return !(await this.#isHeard(gesture, 'brief'));
  }

  #isHeard({ remarks }: Gesture, by: 'brief' | 'attempt'): Promise<boolean> {
    return this.#deps.gestures.isHeard(this.#deps.db, this.#discussion.key.repositoryId, remarks, by);
  }

  /** Gitea has no time for an edit of the issue's text, so only two different readings show one. */
  async #isEdited({ entry, remarks }: Gesture, known: JudgedGesture | undefined): Promise<boolean> {
    if (entry !== TEXT_ENTRY) return remarks.some(({ isEdited }) => isEdited);
    const { db, issueTexts } = this.#deps;
    return known === undefined && issueTexts.isEdited(db, this.#discussion.key);
  }

  async #readPull(): Promise<ScreenedWish['pull']> {
    const { remote, issue, repository } = this.#discussion;
    const pull = await remote.pulls.find(issue.number);
    if (pull === undefined) throw new Error(`Gitea does not return the pull request ${issue.number}.`);
    const { headBranch: branch } = pull;
    const isTrusted = pull.headRepository === repository.giteaId && (await this.isTrusted(pull.author));
    const isOrdinary = isTrusted && branch !== null && branch !== (await remote.get()).defaultBranch;
    return { ...pull, isTrusted, isWritable: isOrdinary && !(await remote.branches.isProtected(branch)) };
  }

  #withHead(wish: ScreenedWish, pull: PullRequest & PullFacts, known: string | undefined): Screened {
    const { timeline, issue } = this.#discussion;
    if (known !== undefined) return { ...wish, head: known };
    const { activity, serverTime: now = 0 } = timeline;
    const head = headAt(wish, { ...pull, activity, now, openedAt: issue.createdAt });
    if (head === 'pending') return head;
    return head === 'unknown' ? 'head_unknown' : { ...wish, head: head.commit };
  }
}
