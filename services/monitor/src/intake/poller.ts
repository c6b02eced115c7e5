import { type AdvisoryLock } from '@whoosh/db';
import { classifyFailure } from '@whoosh/contracts/failures';
import { ForgeError, type Issue, type IssuePage } from '@whoosh/forge';
import { type Timers } from '@whoosh/lifecycle';
import { type Instant } from '@whoosh/stdx';
import { isReadable, type Repository } from '../repositories/domain/repository.ts';
import * as repositoryStore from '../repositories/store.ts';
import { type SyncLog } from '../repositories/sync-log.ts';
import { type ChangeHints } from './change-hints.ts';
import { cursorAfter, planPoll } from './domain/cursor.ts';
import { type IssueProblem } from './issue-problems.ts';
import { type IssueRecorder, type IssueRecorderDeps } from './issue-recorder.ts';
import { type LabelWatch } from './label-watch.ts';
import { type RecentWrites } from './own-writes.ts';

export interface PollerOptions extends Pick<
  IssueRecorderDeps,
  'db' | 'forge' | 'problems' | 'clock' | 'metrics' | 'log'
> {
  readonly lock: AdvisoryLock;
  readonly timers: Timers;
  readonly recorder: IssueRecorder;
  readonly syncLog: SyncLog;
  readonly hints: ChangeHints;
  readonly recentWrites: RecentWrites;
  readonly labelWatch: LabelWatch;
}

/** With more changed issues than this in all repositories of the server, each monitored repository is read by itself. */
const SEARCH_ISSUES_MAX = 300;
/** The search is tried again after this time. */
const SEARCH_PAUSE_MS = 60_000;
/** A search that fails this often in a row is replaced by single lists for a while. */
const SEARCH_FAILURES_MAX = 3;
/** How often the cursors are stored. After a restart, at most this much is read again. */
const CURSOR_SAVE_MS = 30_000;

/**
 * Finds changed issues with one request for all repositories. One replica polls at a time. Scans run beside it, in `Scanner`.
 */
export class Poller {
  readonly #options: PollerOptions;
  readonly #cursors = new Map<string, Instant>();
  #searchFailures = 0;
  // Monotonic milliseconds: somebody can set the clock back.
  #cursorsSavedAt = Number.NEGATIVE_INFINITY;
  #searchAfter = 0;
  #notBefore = 0;

  constructor(options: PollerOptions) {
    this.#options = options;
  }

  /** Throws only when the database is unavailable. When Gitea is unavailable, the next tick tries again. */
  async tick(): Promise<void> {
    const { lock, db, forge, metrics, log } = this.#options;
    if (!(await lock.tryAcquire())) {
      this.#cursors.clear();
      metrics.giteaUp.set(Number.NaN);
      return;
    }
    if (this.#options.timers.monotonicMs() < this.#notBefore) return;
    const readable = (await repositoryStore.monitored(db)).filter(isReadable);
    const startedAt = performance.now();
    try {
      if (readable.length > 0) await this.#poll(readable);
      // Without a repository to read, this still shows whether the server and the token work.
      else await forge.getServer();
    } catch (error) {
      if (!(error instanceof ForgeError)) throw error;
      this.#notBefore = this.#options.timers.monotonicMs() + (error.failure.retryAfterMs ?? 0);
      log.warn({ err: error }, 'gitea not polled, trying again');
    }
    metrics.giteaUp.set(forge.state === 'ok' ? 1 : 0);
    metrics.pollSeconds.observe((performance.now() - startedAt) / 1_000);
  }

  async #poll(repositories: readonly Repository[]): Promise<void> {
    const now = this.#options.clock.now();
    const polled = new Set(repositories.map(({ id }) => id));
    // A repository that was not polled for a while continues from its last scan.
    for (const id of this.#cursors.keys()) if (!polled.has(id)) this.#cursors.delete(id);
    const { together, since, behind } = planPoll(repositories, this.#cursors, now);
    const pages =
      this.#options.timers.monotonicMs() < this.#searchAfter ? undefined : await this.#search(since);
    if (pages === undefined) {
      for (const repository of together) await this.#readList(repository, since);
    } else {
      const changes = pages.flatMap((page) => [...page.issues, ...page.pulls]);
      this.#options.labelWatch.polled(together, since, changes);
      await this.#options.hints.triggerEvents.searched(changes);
      for (const repository of together) {
        const isOwn = (issue: Issue) => issue.repository.id === repository.giteaId;
        const due = this.#options.recentWrites.due(changes.filter(isOwn), pages[0]?.serverTime);
        const issues = due.filter(({ pullRequest }) => pullRequest === null);
        const invalid = pages.flatMap((page) =>
          page.invalid.filter(({ repositoryId }) => repositoryId === repository.giteaId),
        );
        await this.#record(repository, issues, invalid);
        await this.#options.hints.polled(repository, due, pages[0]?.serverTime);
        await this.#moveCursor(repository, pages[0]?.serverTime);
      }
    }
    for (const each of behind) await this.#readList(each.repository, each.since);
    await this.#saveCursors(now);
  }

  /** All changed issues, or undefined when single lists are the better way at the moment. */
  async #search(since: Instant): Promise<IssuePage[] | undefined> {
    const { forge, log } = this.#options;
    const pages: IssuePage[] = [];
    let received = 0;
    try {
      for await (const page of forge.searchIssues(since)) {
        pages.push(page);
        received += page.issues.length + page.pulls.length;
        if (Math.max(received, page.total ?? 0) > SEARCH_ISSUES_MAX) return undefined;
      }
      this.#searchFailures = 0;
      return pages;
    } catch (error) {
      const { class: failure, needsProbe } = classifyFailure(error);
      if (failure === 'dependency_unavailable' || !(error instanceof ForgeError)) throw error;
      this.#searchFailures += 1;
      if (needsProbe === true && this.#searchFailures < SEARCH_FAILURES_MAX) throw error;
      log.warn({ err: error, wait_ms: SEARCH_PAUSE_MS }, 'search rejected, reading each repository');
      this.#searchAfter = this.#options.timers.monotonicMs() + SEARCH_PAUSE_MS;
      return undefined;
    }
  }

  /** Reads the changed issues of one repository. A failure concerns only this repository; a scan finds the reason. */
  async #readList(repository: Repository, since: Instant): Promise<void> {
    const { forge, clock, db, hints, log } = this.#options;
    let serverTime: Instant | undefined;
    try {
      for await (const page of forge.repository(repository.giteaId).issues.list({ since, withPulls: true })) {
        serverTime ??= page.serverTime;
        await this.#record(repository, page.issues, page.invalid);
        await hints.polled(repository, [...page.issues, ...page.pulls], page.serverTime);
        await hints.triggerEvents.searched([...page.issues, ...page.pulls]);
      }
      await this.#moveCursor(repository, serverTime);
    } catch (error) {
      if (!(error instanceof ForgeError) || error.failure.class === 'dependency_unavailable') throw error;
      log.warn({ err: error, repository: repository.fullName }, 'repository not polled, scanning it');
      // The poll continues from the scan, so a page that Gitea never returns does not lead to one scan after another.
      this.#cursors.delete(repository.id);
      await repositoryStore.requestScan(db, repository.id, clock.now());
    }
  }

  async #record(
    repository: Repository,
    issues: readonly Issue[],
    invalid: readonly IssueProblem[],
  ): Promise<void> {
    if (issues.length === 0 && invalid.length === 0) return;
    const { recorder, problems, syncLog, clock } = this.#options;
    const startedAt = clock.now();
    const recorded = await recorder.recordAll(repository, issues, 'poll');
    const correct = issues.map(({ number }) => number);
    await problems.update(repository.id, [...invalid, ...recorded.problems], correct);
    const { changed } = recorded;
    if (changed === 0) return;
    const message = changed === 1 ? '1 issue changed' : `${changed} issues changed`;
    await syncLog.add(repository.id, { operation: 'poll', message, startedAt, seen: issues.length, changed });
  }

  /** A repository without a cursor gets one at the end of its first scan, for the time of the scan's start. */
  async #moveCursor(
    { id, fullName, lastIssueSync }: Repository,
    serverTime: Instant | undefined,
  ): Promise<void> {
    const former = this.#cursors.get(id) ?? lastIssueSync;
    if (former === null) return;
    const { db, clock, log } = this.#options;
    const { cursor, wasClockSetBack } = cursorAfter(former, serverTime);
    if (wasClockSetBack) {
      log.warn({ repository: fullName }, "Gitea's clock was set back, reading all issues again");
      await repositoryStore.requestScan(db, id, clock.now());
    }
    this.#cursors.set(id, cursor);
  }

  async #saveCursors(now: Instant): Promise<void> {
    if (this.#options.timers.monotonicMs() - this.#cursorsSavedAt < CURSOR_SAVE_MS) return;
    this.#cursorsSavedAt = this.#options.timers.monotonicMs();
    const { db } = this.#options;
    const byCursor = Map.groupBy(this.#cursors, ([, cursor]) => cursor);
    for (const [cursor, entries] of byCursor) {
      const ids = entries.map(([id]) => id);
      await repositoryStore.saveCursor(db, ids, cursor, now);
    }
  }
}
