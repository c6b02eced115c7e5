/**
 * Stops the child processes of a parent that was killed with SIGKILL. The parent sends one JSON line for each process
 * that it starts (`{add}`) or that has ended (`{remove}`). When standard input closes, the parent has ended. Then the
 * reaper stops the remaining processes: first with their own signal, after 10 s with SIGKILL.
 */
import { createInterface } from 'node:readline';
import { stopProcessGroup } from './stop-process-group.ts';
import { type ReaperMessage, type ReapedProcess } from './stop-when-orphaned.ts';
import { stopOrphanedAgents } from './orphaned-agents.ts';

const guarded = new Map<number, ReapedProcess>();
const agentDirectories = new Set<string>();

// Ctrl-C in a terminal also reaches this process. It must stay alive until the parent has ended.
process.on('SIGINT', () => {});
process.on('SIGTERM', () => {});
process.on('SIGHUP', () => {});

for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line) as ReaperMessage;
  if ('add' in message) guarded.set(message.add.pid, message.add);
  else if ('agents' in message) agentDirectories.add(message.agents);
  else guarded.delete(message.remove);
}
const wasKilled = guarded.size > 0;
await Promise.all([...guarded.values()].map((target) => stopProcessGroup(target, target.signal)));
// After an orderly stop the list is empty, and the parent has stopped the agents itself.
if (wasKilled) await Promise.all([...agentDirectories].map(stopOrphanedAgents));
