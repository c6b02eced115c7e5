import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { type AgentProcess } from './agent-rules.ts';

const NUMBER = /^\d+$/;

/** The processes of the agents whose leases are in this state directory. Reads `/proc`, so it needs Linux. */
export function findAgents(directory: string): readonly AgentProcess[] {
  const folder = `${join(directory, 'agents')}/`;
  const found = readdirSync('/proc')
    .filter((name) => NUMBER.test(name))
    .flatMap((name) => {
      // An agent that began as a spare has no lease in its environment. Each agent writes to the log beside its lease.
      const log = outputOf(name);
      if (!log.startsWith(folder)) return [];
      const [deploymentId = '', generation] = log.slice(folder.length).split('.');
      return { pid: Number(name), parent: parentOf(name), deploymentId, generation: Number(generation) };
    });
  const pids = new Set(found.map(({ pid }) => pid));
  // The programs that an agent starts can inherit its output.
  return found
    .filter(({ parent }) => !pids.has(parent))
    .map(({ pid, deploymentId, generation }) => ({ pid, deploymentId, generation }));
}

function outputOf(pid: string): string {
  try {
    return readlinkSync(`/proc/${pid}/fd/1`);
  } catch {
    return '';
  }
}

function parentOf(pid: string): number {
  return Number(/^PPid:\s+(\d+)/m.exec(read(pid, 'status'))?.[1] ?? 0);
}

/** Empty for a process that has just ended. */
function read(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}
