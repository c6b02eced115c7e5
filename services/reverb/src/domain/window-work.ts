import { type backbeat } from '@whoosh/contracts';
import { type KeptClaim } from './beat-bucket.ts';
import { readFileList } from './file-lists.ts';

/** An agent is compared with this many earlier agents that name the same file. So a file that all agents name costs linear time. */
const COMPARED_PER_FILE_MAX = 64;

const IDLE_STATES: ReadonlySet<backbeat.ClaimState> = new Set(['idle', 'completed', 'failed']);

/** What the `metadata` of a window's claims says. The lists have agent ids, sorted. */
export interface WorkSums {
  readonly late: readonly string[];
  readonly quiet: readonly string[];
  readonly overlapping: readonly string[];
  readonly sharedFiles: number;
  /** Agents whose files reverb had no room for. */
  readonly uncompared: number;
}

/** The newest list of an agent, and the time in which it had files in work. */
interface Holder {
  readonly agent: string;
  readonly task: string;
  readonly list: string;
  readonly fromMs: number;
  untilMs: number;
}

/** Finds the agents of one window that are late or quiet, or change the same files. */
export class WindowWork {
  readonly #late = new Set<string>();
  readonly #quiet = new Set<string>();
  readonly #uncompared = new Set<string>();
  readonly #holders = new Map<string, Holder>();
  #hasWork = false;

  /** Call it in the order of the beats. The last claim of an agent decides whether it is late or quiet. */
  take(agent: string, beat: number, { work, state, task, storedAtMs }: KeptClaim): void {
    if (work === undefined && !this.#hasWork) return;
    this.#hasWork = true;
    const isWorking = !IDLE_STATES.has(state);
    setMember(this.#late, agent, isWorking && beat > (work?.dueBeat ?? beat));
    setMember(this.#quiet, agent, isWorking && work?.isQuiet === true);
    const known = this.#holders.get(agent);
    const goesOn = isWorking && known?.task === task && known.untilMs === Infinity;
    if (known !== undefined && !goesOn) known.untilMs = Math.min(known.untilMs, storedAtMs);
    if (!isWorking || work?.files === undefined) return;
    if (work.files === null) {
      this.#uncompared.add(agent);
      return;
    }
    const fromMs = goesOn ? known.fromMs : storedAtMs;
    this.#holders.set(agent, { agent, task, list: work.files, fromMs, untilMs: Infinity });
  }

  sums(): WorkSums {
    const overlapping = new Set<string>();
    let sharedFiles = 0;
    // Each list is read twice, so that only the paths of one repository are in memory at once.
    const repositories = Map.groupBy(this.#holders.values(), ({ list }) => readFileList(list).repository);
    for (const holders of repositories.values()) {
      if (holders.length > 1) sharedFiles += countSharedFiles(holders, overlapping);
    }
    return {
      late: [...this.#late].toSorted(),
      quiet: [...this.#quiet].toSorted(),
      overlapping: [...overlapping].toSorted(),
      sharedFiles,
      uncompared: this.#uncompared.size,
    };
  }
}

/** Adds the agents that share a file to `overlapping`. */
function countSharedFiles(holders: readonly Holder[], overlapping: Set<string>): number {
  const byPath = new Map<string, Holder | Holder[]>();
  const shared = new Set<string>();
  for (const holder of holders) {
    for (const path of new Set(readFileList(holder.list).paths)) {
      const known = byPath.get(path);
      // Most files have one agent, and need no array.
      if (known === undefined) {
        byPath.set(path, holder);
        continue;
      }
      const others = Array.isArray(known) ? known : [known];
      for (const other of others) {
        if (!isOverlap(holder, other)) continue;
        shared.add(path);
        overlapping.add(holder.agent).add(other.agent);
      }
      if (others.length < COMPARED_PER_FILE_MAX) byPath.set(path, [...others, holder]);
    }
  }
  return shared.size;
}

/** Agents of one task work together. An agent that began after the other had finished does not disturb it. */
function isOverlap(a: Holder, b: Holder): boolean {
  return (
    (a.task === '' || a.task !== b.task) && Math.max(a.fromMs, b.fromMs) < Math.min(a.untilMs, b.untilMs)
  );
}

function setMember(agents: Set<string>, agent: string, isMember: boolean): void {
  if (isMember) agents.add(agent);
  else agents.delete(agent);
}
