/**
 * Starts the main workflow in a dev run and prints its progress. It adds a repository over REST, opens a
 * brief in Gitea, and follows the events to the council's first BarReport.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { workRules } from '@whoosh/contracts/work-kinds';
import { STEP_MS_MAX } from '@whoosh/servers/limits';
import { type PrintLine } from '@whoosh/servers/messages';
import { type DevFile } from '../run/dev-file.ts';
import { openSampleBrief, type Issue } from './sample-issues.ts';
import { reportWithAgents, type BarReport, type FoundReport } from './first-report.ts';
import {
  deployedCouncilAgents,
  followBrief,
  applyEvent,
  unfinishedSteps,
  type ReceivedEvent,
  type BriefProgress,
} from './brief-progress.ts';
import { isAway, repeatWhile } from '../run/repeat-request.ts';
import { Rest, RestFailure } from '../run/rest.ts';
import { serverSentEvents } from '../run/server-sent-events.ts';

const reportPollMs = 500;
/** The last window of a council is reported some beats after its end. */
const lastReportMsMax = 30_000;
/** Stays well below the gateway's rate limit. */
const activePollMs = 750;

interface TaskSummary {
  readonly id: string;
  readonly kind: 'brief' | 'work' | 'other';
  readonly repository: string | null;
  readonly number: number | null;
  readonly title: string;
  readonly url: string | null;
  readonly status: string;
  readonly issue_state: string;
}

async function list<Item>(rest: Rest, path: string, signal: AbortSignal): Promise<Item[]> {
  return (await repeatWhile(isAway, () => rest.get<{ items: Item[] }>(path), signal)).items;
}

/** Adds the repository, if it is missing. Resolves when the monitor has read its issues. */
export async function addRepository(rest: Rest, repository: string, signal: AbortSignal): Promise<void> {
  try {
    await repeatWhile(isAway, () => rest.post('/api/v1/repositories', { full_name: repository }), signal);
  } catch (cause) {
    if (!(cause instanceof RestFailure) || cause.status !== 409) throw cause;
  }
  const deadlineMs = performance.now() + STEP_MS_MAX;
  for (;;) {
    const items = await list<{ full_name: string; sync_status: string; sync_error: string | null }>(
      rest,
      '/api/v1/repositories?limit=200',
      signal,
    );
    const found = items.find(({ full_name }) => full_name === repository);
    if (found?.sync_status === 'active') return;
    if (signal.aborted || performance.now() > deadlineMs) {
      throw new Error(
        `${repository} did not become active: ${found?.sync_status ?? 'absent'} ${found?.sync_error ?? ''}`,
      );
    }
    await delay(activePollMs);
  }
}

/** A brief of an earlier run whose work is not finished, or undefined. */
async function unfinishedBrief(
  rest: Rest,
  repository: string,
  signal: AbortSignal,
): Promise<Issue | undefined> {
  const items = await list<TaskSummary>(rest, '/api/v1/tasks?limit=200', signal);
  const open = items
    .filter((task) => task.repository === repository)
    .find(
      ({ kind, status, issue_state }) =>
        workRules({ kind }).needsCouncil &&
        issue_state === 'open' &&
        ['open', 'forming', 'in_progress'].includes(status),
    );
  if (open?.number === undefined || open.number === null) return undefined;
  return { number: open.number, title: open.title, html_url: open.url ?? '' };
}

export interface Finished {
  readonly issue: Issue;
  readonly job: BriefProgress;
  readonly report: BarReport | undefined;
  /** Why there is no report; empty when there is one. */
  readonly missing: readonly string[];
}

/** Opens the brief and follows it until its first report, or until the signal aborts. */
export async function runMainWorkflow(
  file: DevFile,
  repository: string,
  print: PrintLine,
  signal: AbortSignal,
): Promise<Finished> {
  const rest = new Rest(file.gateway, file.tokens.admin);
  await addRepository(rest, repository, signal);
  const known = await unfinishedBrief(rest, repository, signal);
  const watcher = new MainWorkflowWatcher(file, repository, rest, print);
  const listening = watcher.listen(signal);
  const openBrief = async (): Promise<Issue> => {
    const opened = await openSampleBrief(file.gitea, file.tokens.gitea, repository);
    print(`opened ${repository}#${opened.number} "${opened.title}"`);
    return opened;
  };
  if (known !== undefined) print(`${repository}#${known.number} is still open: following it`);
  let issue = known ?? (await openBrief());
  watcher.follow(issue);
  await watcher.catchUp(signal);
  let report = await watcher.firstReport(signal);
  if (report === undefined && known !== undefined && !signal.aborted) {
    // Its deadlines passed while nothing ran, so it can end without its agents. Open a new brief instead.
    print(`the council of ${repository}#${known.number} ended before its agents were back`);
    issue = await openBrief();
    watcher.follow(issue);
    await watcher.catchUp(signal);
    report = await watcher.firstReport(signal);
  }
  void listening;
  return { issue, job: watcher.job, report, missing: report === undefined ? watcher.missing() : [] };
}

/** Applies events to the progress. Events that arrive before the issue's number is known are applied later. */
class MainWorkflowWatcher {
  readonly #file: DevFile;
  readonly #repository: string;
  readonly #rest: Rest;
  readonly #print: PrintLine;
  #job: BriefProgress | undefined;
  readonly #early: ReceivedEvent[] = [];

  constructor(file: DevFile, repository: string, rest: Rest, print: PrintLine) {
    this.#repository = repository;
    this.#file = file;
    this.#rest = rest;
    this.#print = print;
  }

  get job(): BriefProgress {
    return this.#job ?? followBrief(this.#repository, 0);
  }

  missing(): readonly string[] {
    const reasons = unfinishedSteps(this.job);
    return reasons.length > 0
      ? reasons
      : ['no BarReport of a window in which all agents of the council reported'];
  }

  async listen(signal: AbortSignal): Promise<void> {
    for await (const { data } of serverSentEvents(this.#rest, '/api/v1/events', signal)) {
      const event = data as Partial<ReceivedEvent>;
      if (typeof event.type === 'string' && event.data !== undefined) this.#take(event as ReceivedEvent);
    }
  }

  follow({ number }: Issue): void {
    this.#job = followBrief(this.#repository, number);
    for (const event of this.#early.splice(0)) this.#take(event);
  }

  /** Reads the state before the first event from the lists. Repeats the call while a service is unavailable. */
  async catchUp(signal: AbortSignal): Promise<void> {
    const lists = [
      ['task', 'changed', '/api/v1/tasks?limit=200'],
      ['council', 'changed', '/api/v1/councils?limit=200'],
      ['deployment', undefined, '/api/v1/deployments?limit=200'],
    ] as const;
    for (const [noun, what, path] of lists) {
      for (const data of await list<ReceivedEvent['data']>(this.#rest, path, signal)) {
        this.#take({ type: `whoosh.${noun}.${what ?? data.status}.v1`, data });
      }
    }
  }

  /** True when the council ended before its agents could send a report. */
  get #isLost(): boolean {
    const status = this.job.council?.status;
    return status === 'failed' || status === 'cancelled';
  }

  /**
   * Polls reverb. Returns undefined when the signal aborts or the council fails first. On a busy machine, each window can miss the claim
   * of some agent. After the end of the council, the report with the most of them counts then.
   */
  async firstReport(signal: AbortSignal): Promise<BarReport | undefined> {
    let best: FoundReport | undefined;
    let completedAtMs = Infinity;
    while (!signal.aborted) {
      const agents = deployedCouncilAgents(this.job);
      const found = await reportWithAgents(this.#file.reverb, agents).catch(() => undefined);
      if (found?.reporters === agents.length && unfinishedSteps(this.job).length === 0) return found.report;
      if ((found?.reporters ?? 0) > (best?.reporters ?? 0)) best = found;
      if (this.job.council?.status === 'completed')
        completedAtMs = Math.min(completedAtMs, performance.now());
      if (best !== undefined && performance.now() - completedAtMs > lastReportMsMax) {
        this.#print(
          `  ! the fullest BarReport has ${best.reporters} of the council's ${agents.length} agents`,
        );
        return best.report;
      }
      if (this.#isLost) return undefined;
      await delay(reportPollMs, undefined, { signal }).catch(() => {});
    }
    return undefined;
  }

  #take(event: ReceivedEvent): void {
    if (this.#job === undefined) {
      this.#early.push(event);
      return;
    }
    const { job, lines } = applyEvent(this.#job, event);
    this.#job = job;
    for (const line of lines) this.#print(`  • ${line}`);
  }
}
