import { claimedWork, taskSummary } from '@whoosh/contracts';
import { type Claim, OWN_AGENT } from './reference-promises.ts';

interface Span {
  readonly task: string | undefined;
  /** Each is a repository with a path. */
  readonly files: ReadonlySet<string>;
  readonly fromMs: number;
  readonly untilMs: number;
}

const isWorking = ({ body }: Claim) => !['idle', 'completed', 'failed'].includes(body.state);
const workOf = ({ body }: Claim) => claimedWork.readWorkMetadata(body.metadata) ?? {};
const hasFiles = (claim: Claim) => isWorking(claim) && workOf(claim).files !== undefined;
const isLate = (claim: Claim) => claim.body.beat_index > (workOf(claim).due_beat ?? Infinity);
const isQuiet = (claim: Claim) => (workOf(claim).quiet_seconds ?? 0) >= claimedWork.QUIET_AFTER_SECONDS;

export function lastClaims(members: readonly Claim[]): Claim[] {
  return [...new Map(members.map((claim) => [claim.body.agent_id, claim])).values()];
}

/** Returns the issues about tasks, from the last summary of the window. */
export function referenceTasks(members: readonly Claim[]): [category: string, count: number][] {
  const summary = members
    .filter(({ body }) => body.agent_id === OWN_AGENT)
    .map(({ body }) => taskSummary.readTaskSummary(body.metadata))
    .findLast(Boolean);
  if (summary === undefined) return [];
  const last = lastClaims(members).filter(isWorking);
  const countWith = (has: (claim: Claim) => boolean): number =>
    summary.working.filter(({ id }) => last.some((claim) => claim.body.task_id === id && has(claim))).length;
  const counts: Record<string, number> = {
    ...summary.counts,
    late: countWith(isLate),
    quiet: countWith(isQuiet),
  };
  return ['working', 'failed', 'needs_you', 'late', 'quiet', 'in_review', 'done']
    .filter((name) => name === 'working' || Boolean(counts[name]))
    .map((name) => [`tasks_${name}`, counts[name] ?? 0]);
}

/** Counts the agents that overlap, are late or are quiet. It compares all pairs, and has none of reverb's limits. */
export function referenceWork(members: readonly Claim[]): [category: string, count: number][] {
  const byAgent = [...Map.groupBy(members, ({ body }) => body.agent_id).values()];
  const last = lastClaims(members).filter(isWorking);
  const spans = byAgent.flatMap(spanOf);
  const overlapping = spans.filter((a) =>
    spans.some(
      (b) =>
        a !== b &&
        (a.task === undefined || a.task !== b.task) &&
        Math.max(a.fromMs, b.fromMs) < Math.min(a.untilMs, b.untilMs) &&
        !a.files.isDisjointFrom(b.files),
    ),
  );
  return [
    ['overlapping_work', overlapping.length],
    ['late_agents', last.filter(isLate).length],
    ['quiet_agents', last.filter(isQuiet).length],
  ];
}

/** The newest list of an agent, from its first list of that work to the claim that ended the work. */
function spanOf(claims: readonly Claim[]): Span[] {
  const index = claims.findLastIndex(hasFiles);
  const newest = claims[index];
  if (newest === undefined) return [];
  const task = newest.body.task_id;
  const isOther = (claim: Claim) => !isWorking(claim) || claim.body.task_id !== task;
  const before = claims.slice(0, index);
  const first = before.slice(before.findLastIndex(isOther) + 1).find(hasFiles) ?? newest;
  const { repository, files = [] } = workOf(newest);
  return [
    {
      task,
      files: new Set(files.map((path) => JSON.stringify([repository, path]))),
      fromMs: first.message.storedAtMs,
      untilMs: claims.slice(index).find(isOther)?.message.storedAtMs ?? Infinity,
    },
  ];
}
