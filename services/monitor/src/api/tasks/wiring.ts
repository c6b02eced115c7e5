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
import { type Service } from '../../base/service.ts';
import { IssueTextStore } from '../../intake/triggers/issue-text-store.ts';
import { type WriteAccess } from '../../repositories/access/write-access.ts';
import { RepositoryStore } from '../../repositories/store.ts';
import { ignoresProgress } from '../../tasks/domain/ignored-events.ts';
import { listOverlaps } from '../../tasks/rounds/list-overlaps.ts';
import { TaskStore } from '../../tasks/store.ts';
import { WorkStore } from '../../tasks/work-store.ts';
import { retryTask } from '../retries/retry-task.ts';
import { getDetails } from '../task-details/get-details.ts';
import { getDiff } from '../task-details/get-diff.ts';
import { getBaseResult, storeBaseResult } from './base-results.ts';
import { cancelTask } from './cancel-task.ts';
import { getPreferredProfile } from './get-preferred-profile.ts';
import { getPushRefusal } from './get-push-refusal.ts';
import { getTask } from './get-task.ts';
import { getWork } from './get-work.ts';
import { ingestTask } from './ingest-task.ts';
import { listTasks } from './list-tasks.ts';
import { type ProgressDeps, onProgress } from './progress-consumer.ts';
import { submitResult, submitReview } from './submit-work.ts';

export interface TaskCallNeeds extends Pick<
  ProgressDeps,
  'taskType' | 'comments' | 'councilChanged' | 'publicUrl'
> {
  readonly inbox: Inbox;
  readonly forge: Forge;
  readonly access: WriteAccess;
  readonly filesMax: number;
  readonly branchPrefix: string;
  /** Starts the job that creates and updates pull requests. */
  readonly reconcileNow: () => void;
}

export async function serveTasks(service: Service, needs: TaskCallNeeds): Promise<void> {
  const { bus, db, writer, clock, newId } = service;
  const { inbox, forge, access, comments, reconcileNow, councilChanged, publicUrl } = needs;
  const tasks = new TaskStore();
  const work = new WorkStore();
  const reading = { bus, db, tasks, work, repositories: new RepositoryStore() };
  const writing = { bus, writer, clock, newId, taskType: needs.taskType };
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
  bus.serve(claimedWork.listOverlaps, listOverlaps(reading));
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
