/** The processor time of a process and of all that it starts. The time of a process in a sandbox reaches no parent, so /proc alone loses it. */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { dirname, join } from 'node:path';
import { processTree, readProcesses } from '../../counts/processor-time.ts';

export interface TotalTime extends Disposable {
  readonly method: 'cgroup' | 'machine minus other processes';
  /** Only the difference of two readings has a meaning. */
  seconds(): number;
}

export function countTotalTime(root: number): TotalTime {
  const group = createGroup(`whoosh-bench-${root}`);
  return group === undefined ? countByMachine(root) : countByGroup(root, group);
}

/** Returns undefined without cgroup v2, or without the permission to divide the own cgroup. */
function createGroup(name: string): string | undefined {
  const mount = /^\S+ (\S+) cgroup2 /m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1];
  const own = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  if (mount === undefined || own === undefined) return undefined;
  const group = join(mount, own, name);
  try {
    mkdirSync(group);
    return group;
  } catch {
    return undefined;
  }
}

function countByGroup(root: number, group: string): TotalTime {
  const members = () =>
    readFileSync(join(group, 'cgroup.procs'), 'utf8').split('\n').filter(Boolean).map(Number);
  // The second pass finds a process that has started during the first.
  for (let pass = 0; pass < 2; pass += 1) move(processTree(root), group);
  return {
    method: 'cgroup',
    seconds: () =>
      Number(/^usage_usec (\d+)/m.exec(readFileSync(join(group, 'cpu.stat'), 'utf8'))?.[1]) / 1e6,
    [Symbol.dispose]() {
      for (let left = members(); left.length > 0; left = members()) move(left, dirname(group));
      rmdirSync(group);
    },
  };
}

function move(pids: readonly number[], group: string): void {
  for (const pid of pids) {
    try {
      writeFileSync(join(group, 'cgroup.procs'), String(pid));
    } catch (cause) {
      if (existsSync(`/proc/${pid}`)) throw cause;
    }
  }
}

/** This is exact only on a quiet machine, because the sandboxes of others count too. */
function countByMachine(root: number): TotalTime {
  return {
    method: 'machine minus other processes',
    seconds() {
      const all = readProcesses();
      const own = new Set(processTree(root, all));
      // Process 1 can inherit the processes of a sandbox, so the time of its ended children stays in the total.
      const others = all
        .filter(({ pid }) => !own.has(pid))
        .reduce((sum, { pid, seconds, ownSeconds }) => sum + (pid === 1 ? ownSeconds : seconds), 0);
      return cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys, 0) / 1_000 - others;
    },
    [Symbol.dispose]: () => undefined,
  };
}
