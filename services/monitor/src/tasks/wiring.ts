import {
  claimedWork,
  CONSUMERS,
  git,
  taskDetails,
  tasks as contract,
  work as workContract,
} from '@whoosh/contracts';
import { type Forge } from '@whoosh/forge';
import { type Inbox } from '@whoosh/outbox';
import { listFeedback } from '../feedback/calls/list-feedback.ts';
import { replyToTask } from '../feedback/calls/reply-to-task.ts';
import { IssueTextStore } from '../intake/triggers/issue-text-store.ts';
import { type WriteAccess } from '../intake/triggers/write-access.ts';
import { RepositoryStore } from '../repositories/store.ts';
import { getPushRefusal } from '../requests/get-push-refusal.ts';
import { retryTask } from '../retries/retry-task.ts';
import { listOverlaps } from '../rounds/list-overlaps.ts';
import { type Service } from '../shared/service.ts';
import { getDetails } from '../task-details/get-details.ts';
import { getDiff } from '../task-details/get-diff.ts';
import { getBaseResult, storeBaseResult } from './calls/base-results.ts';
import { cancelTask } from './calls/cancel-task.ts';
import { getPreferredProfile } from './calls/get-preferred-profile.ts';
import { getTask } from './calls/get-task.ts';
import { getWork } from './calls/get-work.ts';
import { ingestTask } from './calls/ingest-task.ts';
import { listTasks } from './calls/list-tasks.ts';
import { submitResult, submitReview } from './calls/submit-work.ts';
import { ignoresProgress } from './domain/ignored-events.ts';
import { taskType } from './entity.ts';
import { type ProgressDeps, onProgress } from './progress-consumer.ts';
import { TaskStore } from './store.ts';
import { WorkStore } from './work-store.ts';

interface Needs extends Pick<ProgressDeps, 'comments' | 'councilChanged' | 'publicUrl'> {
  readonly inbox: Inbox;
  readonly forge: Forge;
  readonly access: WriteAccess;
  readonly filesMax: number;
  readonly branchPrefix: string;
  /** Starts the job that creates and updates pull requests. */
  readonly reconcileNow: () => void;
}

export async function wireTasks(service: Service, needs: Needs): Promise<void> {
  const { bus, db, writer, clock, newId } = service;
  const { inbox, forge, access, comments, reconcileNow, councilChanged, publicUrl } = needs;
  const tasks = new TaskStore();
  const work = new WorkStore();
  const reading = { bus, db, tasks, work, repositories: new RepositoryStore() };
  const writing = { bus, writer, clock, newId, taskType: taskType(tasks) };
  bus.serve(contract.listTasks, listTasks(db, tasks));
  bus.serve(contract.getTask, getTask(reading));
  bus.serve(contract.cancelTask, cancelTask(reading));
  bus.serve(taskDetails.getDetails, getDetails({ ...reading, clock }));
  bus.serve(taskDetails.getDiff, getDiff({ ...reading, forge }));
  bus.serve(
    taskDetails.retryTask,
    retryTask({ ...reading, ...writing, ...needs, issueTexts: new IssueTextStore() }),
  );
  bus.serve(contract.ingestTask, ingestTask(writing));
  bus.serve(
    workContract.getWork,
    getWork({ ...reading, clock, forge, access, comments, filesMax: needs.filesMax }),
  );
  bus.serve(workContract.getPreferredProfile, getPreferredProfile({ ...reading, forge }));
  bus.serve(workContract.listFeedback, listFeedback(reading));
  bus.serve(claimedWork.listOverlaps, listOverlaps(reading));
  bus.serve(workContract.replyToTask, replyToTask({ ...writing, work, comments, reconcileNow }));
  bus.serve(git.getPushRefusal, getPushRefusal({ ...reading, forge }));
  bus.serve(workContract.getBaseResult, getBaseResult({ ...reading, clock }));
  bus.serve(workContract.storeBaseResult, storeBaseResult({ ...reading, clock }));
  bus.serve(workContract.submitResult, submitResult({ ...writing, work, comments, reconcileNow }));
  bus.serve(workContract.submitReview, submitReview({ ...writing, work, comments, reconcileNow }));
  await inbox.consume(
    CONSUMERS['monitor-milestones'],
    onProgress({ ...writing, tasks, work, reconcileNow, comments, councilChanged, publicUrl }),
    { ignores: ignoresProgress },
  );
}
