import { CONSUMERS } from '@whoosh/contracts';
import { supervise } from '@whoosh/lifecycle';
import { type Inbox } from '@whoosh/outbox';
import { AssignmentBroker, type AssignmentBrokerOptions } from './assignment-broker.ts';
import { isUnfinishedTask, onTask } from './on-task.ts';
import { serveAssignments, type ServeAssignmentsOptions } from './serve-assignments.ts';

export interface AssignmentsOptions
  extends AssignmentBrokerOptions, Omit<ServeAssignmentsOptions, 'onChanged'> {
  readonly inbox: Inbox;
  readonly hasRuntime: boolean;
}

/** Gives tasks to agents that run already. Without a runtime, it only cancels the assignments of tasks that have ended. */
export async function startAssignments(
  options: AssignmentsOptions,
  resources: AsyncDisposableStack,
): Promise<void> {
  await options.inbox.consume(CONSUMERS['orchestrator-tasks'], onTask(options), {
    ignores: isUnfinishedTask,
  });
  if (!options.hasRuntime) return;
  const broker = new AssignmentBroker(options);
  serveAssignments({ ...options, onChanged: () => broker.wake() });
  resources.use(supervise('assignments', (signal) => broker.run(signal), options));
}
