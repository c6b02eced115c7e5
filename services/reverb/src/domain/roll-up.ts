import { type backbeat, type taskSummary } from '@whoosh/contracts';
import { type BeatBucket, type KeptClaim } from './beat-bucket.ts';
import { isAheadWithin, type WindowGrid } from './horizon.ts';
import { type PromiseTracker } from './promise-tracker.ts';
import { WindowWork, type WorkSums } from './window-work.ts';
import { WorkSet } from './work-set.ts';

/** The work of one agent in a window, for the API. */
export interface AgentDetail {
  claims: number;
  lastState: backbeat.ClaimState;
  lastBeat: number;
  task: string;
}

export interface RollUp {
  readonly agents: ReadonlyMap<string, AgentDetail>;
  readonly claims: number;
  readonly onTimeReviews: number;
  readonly helpKept: number;
  readonly broken: number;
  readonly ahead: number;
  readonly work: WorkSums;
  /** The last summary of the window. */
  readonly tasks: taskSummary.TaskSummary | undefined;
}

export interface RollUpInput {
  /** The window's beats in order. */
  readonly beats: readonly (readonly [beat: number, bucket: BeatBucket])[];
  readonly grid: WindowGrid | undefined;
  /** Claims that were stored by then are on time. */
  readonly onTimeUntilMs: number;
  readonly toBeat: number;
  readonly promises: PromiseTracker;
  /** The scans and deployments that this agent completes are no reviewed work. */
  readonly ownAgent: string;
}

/** Computes the numbers of a window. It changes the promises and nothing else. */
export function rollUp({ beats, grid, onTimeUntilMs, toBeat, promises, ownAgent }: RollUpInput): RollUp {
  const agents = new Map<string, AgentDetail>();
  const reviewed = new WorkSet();
  const helped = new WorkSet();
  const work = new WindowWork();
  let claims = 0;
  let broken = 0;
  let ahead = 0;
  let tasks: RollUp['tasks'];
  for (const [beat, bucket] of beats) {
    for (const [agent, first] of bucket.byAgent) {
      for (let claim: KeptClaim | undefined = first; claim !== undefined; claim = claim.next) {
        if (isAheadWithin(grid, beat, claim.storedAtMs)) {
          ahead += 1;
          continue;
        }
        claims += 1;
        note(agents, agent, beat, claim);
        work.take(agent, beat, claim);
        if (agent === ownAgent) tasks = claim.work?.tasks ?? tasks;
        else if (isReviewed(claim) && claim.storedAtMs <= onTimeUntilMs) reviewed.add(agent, claim.task);
        const outcome = promises.take(agent, beat, claim);
        broken += outcome.broken;
        if (outcome.helpKept) helped.add(agent, claim.task);
      }
    }
  }
  broken += promises.expire(toBeat);
  return {
    agents,
    claims,
    onTimeReviews: reviewed.size,
    helpKept: helped.size,
    broken,
    ahead,
    work: work.sums(),
    tasks,
  };
}

function isReviewed({ state, isComplete, work }: KeptClaim): boolean {
  if (work?.isUncounted === true) return false;
  return state === 'completed' || (state === 'reviewing' && isComplete);
}

function note(agents: Map<string, AgentDetail>, agent: string, beat: number, claim: KeptClaim): void {
  const detail = agents.get(agent);
  if (detail === undefined) {
    agents.set(agent, { claims: 1, lastState: claim.state, lastBeat: beat, task: claim.task });
    return;
  }
  detail.claims += 1;
  detail.lastState = claim.state;
  detail.lastBeat = beat;
  if (claim.task !== '') detail.task = claim.task;
}
