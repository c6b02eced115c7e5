import { supervise } from '@whoosh/lifecycle';
import { AssignmentBroker, type AssignmentBrokerOptions } from './assignment-broker.ts';
import { serveAssignments, type ServeAssignmentsOptions } from './serve-assignments.ts';

export type AssignmentsOptions = AssignmentBrokerOptions & Omit<ServeAssignmentsOptions, 'onChanged'>;

/** Gives tasks to agents that run already. */
export function startAssignments(options: AssignmentsOptions): AsyncDisposable {
  const broker = new AssignmentBroker(options);
  serveAssignments({ ...options, onChanged: () => broker.wake() });
  return supervise('assignments', (signal) => broker.run(signal), options);
}
