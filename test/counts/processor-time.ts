/** The processor time of running programs, from Linux's /proc. */
import { readdirSync, readFileSync } from 'node:fs';

/** USER_HZ, which is the same on all architectures. */
const TICKS_PER_SECOND = 100;

export interface Process {
  readonly pid: number;
  readonly parent: number;
  readonly ownSeconds: number;
  /** With the children that have ended. */
  readonly seconds: number;
}

function readProcess(pid: number): Process[] {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  } catch {
    return [];
  }
  const fields = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .map(Number);
  // proc_pid_stat(5): utime, stime, cutime, cstime.
  const secondsUntil = (end: number) =>
    fields.slice(11, end).reduce((sum, value) => sum + value, 0) / TICKS_PER_SECOND;
  return [{ pid, parent: fields[1] ?? 0, ownSeconds: secondsUntil(13), seconds: secondsUntil(15) }];
}

export function readProcesses(): Process[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => readProcess(Number(name)));
}

/** The pids of a process and of all that it has started. */
export function processTree(root: number, all: readonly Process[] = readProcesses()): number[] {
  const tree = (pid: number): number[] => [
    pid,
    ...all.filter(({ parent }) => parent === pid).flatMap((child) => tree(child.pid)),
  ];
  return tree(root);
}

/** Seconds by name, with all that each process has started. A process with several names counts for the first one. */
export function processorSeconds(pids: Readonly<Record<string, number>>): Map<string, number> {
  const all = readProcesses();
  const named = new Set(Object.values(pids));
  const tree = ({ pid, seconds }: Process): number =>
    all
      .filter((child) => child.parent === pid && !named.has(child.pid))
      .reduce((sum, child) => sum + tree(child), seconds);
  return new Map(
    all.flatMap((found) => {
      const name = Object.keys(pids).find((key) => pids[key] === found.pid);
      return name === undefined ? [] : [[name, tree(found)] as const];
    }),
  );
}
