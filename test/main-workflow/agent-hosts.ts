/** Reads from the logs of the agents which process has served each of them. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';

export interface EndedAgent {
  readonly log: string;
  readonly pid: number;
  /** The number of this agent among those of its process. */
  readonly runs: number;
  /** Whether its process has waited for another agent. */
  readonly waits: boolean;
}

const WAITS = '"msg":"process waits for its next run"';
const ENDS = '"msg":"process ends"';

/** Returns the agents that have ended in a spare host, oldest first. */
export async function endedAgents(directory: string): Promise<EndedAgent[]> {
  const folder = join(directory, 'agents');
  const names = (await readdir(folder)).filter((name) => name.endsWith('.log')).toSorted();
  const logs = await Promise.all(names.map((name) => readFile(join(folder, name), 'utf8').catch(() => '')));
  return logs.flatMap((log) => {
    const last = log.split('\n').find((line) => line.includes(WAITS) || line.includes(ENDS));
    if (last === undefined) return [];
    const { pid, runs } = JSON.parse(last) as Pick<EndedAgent, 'pid' | 'runs'>;
    return { log, pid, runs, waits: last.includes(WAITS) };
  });
}
