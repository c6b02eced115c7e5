/** What must be true after a run with faults. Each rule compares what people and clients got with what WHOOSH has stored and done. */
import { type BeatRecord, judgeBeats } from './beat-rules.ts';

export interface SuiteRecord {
  /** What the gateway has accepted. */
  readonly accepted: {
    /** External ids of tasks. */
    readonly tasks: readonly string[];
    /** Ids of webhook deliveries, each about a comment. */
    readonly deliveries: readonly string[];
  };
  readonly issues: readonly GiteaIssue[];
  /** One entry per row of the database. */
  readonly tasks: readonly StoredTask[];
  /** Each change of an entity that the database has. */
  readonly changes: readonly string[];
  readonly events: readonly StoredEvent[];
  readonly recoveries: readonly Recovery[];
  /** Multiplies the limits of recoveries, for a machine that does other work too. */
  readonly patience: number;
  /** What is wrong by itself: failed requests, dead letters, unaccounted agents and unfinished work. */
  readonly problems: readonly string[];
  readonly beats: BeatRecord;
}

export interface GiteaIssue {
  readonly number: number;
  readonly kind: 'task' | 'brief';
  readonly pullRequests: readonly { readonly number: number; readonly isMerged: boolean }[];
  /** Ids of the reviews that request changes. */
  readonly reviews: readonly number[];
  /** Those of its pull requests too. */
  readonly comments: readonly string[];
}

export interface StoredTask {
  /** The external id of a task without an issue. */
  readonly externalId: string;
  readonly issue: number | null;
  readonly status: string;
  /** Status of each council of a brief. */
  readonly councils: readonly string[];
  /** Ids of the reviews that the monitor has stored. */
  readonly reviews: readonly number[];
}

export interface StoredEvent {
  /** Undefined for an event without an entity. */
  readonly change: string | undefined;
  readonly deliveryId: string | undefined;
}

export interface Recovery {
  readonly fault: string;
  /** From the end of the fault until all services were ready. */
  readonly readyMs: number;
  /** From the end of the fault until each agent was accounted for. */
  readonly accountedMs: number;
  /** What was missing last. */
  readonly missing: string;
}

export const READY_WITHIN_MS = 30_000;
export const ACCOUNTED_WITHIN_MS = 60_000;

/** All violations, as text. */
export function judgeSuite(record: SuiteRecord): readonly string[] {
  return [
    ...record.problems,
    ...acceptedRequests(record),
    ...issues(record),
    ...judgeEvents(record),
    ...recoveries(record),
    ...judgeBeats(record.beats),
  ];
}

function* acceptedRequests({ accepted, tasks, events: published }: SuiteRecord): Generator<string> {
  const stored = countsOf(tasks.map(({ externalId }) => externalId));
  for (const id of accepted.tasks) {
    const count = stored.get(id) ?? 0;
    if (count !== 1) yield `the accepted task ${id} is stored ${count} times`;
  }
  const delivered = countsOf(published.flatMap(({ deliveryId }) => deliveryId ?? []));
  for (const id of accepted.deliveries) {
    const count = delivered.get(id) ?? 0;
    if (count !== 1) yield `the accepted delivery ${id} has ${count} events`;
  }
}

function* issues({ issues: all, tasks }: SuiteRecord): Generator<string> {
  for (const { number, kind, pullRequests, reviews, comments } of all) {
    const [task, ...others] = tasks.filter(({ issue }) => issue === number);
    if (task === undefined) {
      yield `#${number} has no task`;
      continue;
    }
    if (others.length > 0) yield `#${number} has ${others.length + 1} tasks`;
    if (pullRequests.length !== 1) yield `the ${kind} #${number} has ${pullRequests.length} pull requests`;
    if (kind === 'brief') {
      if (task.councils.length !== 1 || task.councils[0] !== 'completed')
        yield `the councils of #${number} are: ${task.councils.join(', ') || 'none'}`;
    } else {
      if (pullRequests.some(({ isMerged }) => isMerged) && task.status !== 'completed')
        yield `the work on #${number} is merged, its task is ${task.status}`;
      if (pullRequests.some(({ isMerged }) => !isMerged)) yield `the work on #${number} did not end`;
    }
    for (const id of reviews.filter((review) => !task.reviews.includes(review)))
      yield `the review ${id} of #${number} is lost`;
    const markers = countsOf(comments.flatMap((body) => MARKER.exec(body.trimEnd())?.[0] ?? []));
    for (const [marker, count] of markers) if (count > 1) yield `#${number} has ${count} comments ${marker}`;
  }
}

/** The last line of each comment of WHOOSH. It names installation, attempt and milestone. */
const MARKER = /<!-- whoosh:[^\n]*$/;

/** Each change of an entity has one event. */
export function* judgeEvents({
  changes,
  events: all,
}: Pick<SuiteRecord, 'changes' | 'events'>): Generator<string> {
  const published = countsOf(all.flatMap(({ change }) => change ?? []));
  for (const change of changes) {
    const count = published.get(change) ?? 0;
    if (count !== 1) yield `${change} has ${count} events`;
  }
  const stored = new Set(changes);
  for (const change of published.keys())
    if (!stored.has(change)) yield `${change} has an event, but the database has lost it`;
}

function* recoveries({ recoveries: all, patience }: SuiteRecord): Generator<string> {
  for (const { fault, readyMs, accountedMs, missing } of all) {
    const after = (ms: number) => `${Math.round(ms / 1_000)} s after ${fault}`;
    if (readyMs > READY_WITHIN_MS * patience) yield `services were not ready ${after(readyMs)}: ${missing}`;
    else if (accountedMs > ACCOUNTED_WITHIN_MS * patience)
      yield `agents were not accounted for ${after(accountedMs)}: ${missing}`;
  }
}

function countsOf<Key>(all: readonly Key[]): Map<Key, number> {
  const counts = new Map<Key, number>();
  for (const key of all) counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts;
}
