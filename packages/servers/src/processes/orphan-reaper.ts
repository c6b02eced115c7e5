/**
 * Stops the child processes of a parent that was killed with SIGKILL: first with their own signal, after 10 s with SIGKILL.
 * `stop-when-orphaned.ts` starts it with their list.
 */
import { stopProcessGroup } from './stop-process-group.ts';
import { type Orphans } from './stop-when-orphaned.ts';
import { stopOrphanedAgents } from './orphaned-agents.ts';

// The signal that ended the parent can reach this process too.
process.on('SIGINT', () => {});
process.on('SIGTERM', () => {});
process.on('SIGHUP', () => {});

const { processes, agents } = JSON.parse(process.argv[2] ?? '') as Orphans;
await Promise.all(processes.map((target) => stopProcessGroup(target, target.signal)));
await Promise.all(agents.map(stopOrphanedAgents));
