/**
 * The floor of the conversation: what people say to the agents of a task, and what WHOOSH says about its team. The reconciliation of each
 * attempt runs the `FeedbackReader`.
 */
import { work } from '@whoosh/contracts';
import { type Service } from '../base/service.ts';
import { type Tasks } from '../tasks/index.ts';
import { WorkStore } from '../tasks/work-store.ts';
import { listFeedback } from './calls/list-feedback.ts';
import { replyToTask } from './calls/reply-to-task.ts';

export { FeedbackReader } from './feedback-reader.ts';

interface Needs extends Pick<Tasks, 'taskType' | 'comments'> {
  /** Starts the job that reconciles attempts. */
  readonly reconcileNow: () => void;
}

export function wireConversation(service: Service, needs: Needs): void {
  service.bus.serve(work.listFeedback, listFeedback(service));
  service.bus.serve(work.replyToTask, replyToTask({ ...service, ...needs, work: new WorkStore() }));
}
