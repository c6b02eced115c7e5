export const RUNS_PER_PROCESS_MAX = 50;
/** A waiting agent host needs about a third of this. */
export const KEPT_MEMORY_MIB_MAX = 400;

/** What a process knows after one run of its service. */
export interface RunFacts {
  /** Whether the parent has stopped the run and waits for the process. After a signal it does not. */
  readonly isReleased: boolean;
  /** Whether the service has started completely, and has closed all its resources without an error. */
  readonly isClosed: boolean;
  /** Whether the service has allowed a further run. */
  readonly isAllowed: boolean;
  /** The kinds of the timers, sockets and child processes that are still open. */
  readonly leftOver: readonly string[];
  readonly runs: number;
  readonly memoryMib: number;
}

export type EndReason = 'stopped' | 'not_closed' | 'not_allowed' | 'left_over' | 'runs' | 'memory';

/** Returns why the process must end, or undefined when it may run its service again. */
export function reasonToEnd(facts: RunFacts): EndReason | undefined {
  if (!facts.isReleased) return 'stopped';
  if (!facts.isClosed) return 'not_closed';
  if (!facts.isAllowed) return 'not_allowed';
  if (facts.leftOver.length > 0) return 'left_over';
  if (facts.runs >= RUNS_PER_PROCESS_MAX) return 'runs';
  return facts.memoryMib > KEPT_MEMORY_MIB_MAX ? 'memory' : undefined;
}
