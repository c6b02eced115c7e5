import { type Change, type EventContract, type tasks } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type Trigger } from '../../intake/triggers/domain/trigger.ts';
import { type Content } from './content.ts';
import { type Work } from './work.ts';

export type TaskStatus = tasks.TaskView['status'];

export interface Task extends Content {
  readonly id: string;
  readonly status: TaskStatus;
  readonly attempt: number;
  /** The entry of the issue's timeline that triggered this attempt. Null without one. */
  readonly triggerEntry: number | null;
  /** Fixed when the attempt begins. Undefined: the default. */
  readonly branchPrefix?: string | undefined;
  readonly councilId: string | null;
  readonly assignedTeamId: string | null;
  /** Why its label starts no work, as Markdown. The comment on the issue has the same text. */
  readonly notStarted: string | null;
  /** Why its pull request or the steps of its plan cannot go on. Null while they can, and after the work has ended. */
  readonly stuck: string | null;
  /** Set while the agent of the current round waits for a free slot. */
  readonly queued?: tasks.Queued | undefined;
  /** Why its agents wait for their model provider. Null while none does, and after the work has ended. */
  readonly providerWait: tasks.TaskWait | null;
  readonly providerWaitEndedAt: Instant | null;
  /** Of the current attempt. Null while no agent may work on an issue. */
  readonly work: Work | null;
  /** Of a brief: the pull request with the plan of its council. Null before it is open. */
  readonly plan: tasks.PullRequestView | null;
  readonly removedAt: Instant | null;
  readonly revision: number;
  readonly createdAt: Instant;
  readonly updatedAt: Instant;
}

export type TaskInput =
  | {
      readonly type: 'seen';
      readonly content: Content;
      /** Undefined when no check was needed: then only work that already runs goes on. */
      readonly trigger: Trigger | undefined;
      /** `sourceUpdatedAt` of the stored task before Gitea was asked for this issue. Left out when it was read only afterwards. */
      readonly formerUpdatedAt?: Instant | null;
      readonly newId: string;
      readonly chorusLabelsOnly: boolean;
      readonly by: string;
      readonly at: Instant;
    }
  | { readonly type: 'gone'; readonly reason: string; readonly by: string; readonly at: Instant }
  | {
      readonly type: 'council';
      readonly happened: CouncilHappened;
      readonly councilId: string;
      /** The council's revision in this event. */
      readonly revision: number;
      readonly attempt: number;
      readonly reason: string;
      readonly at: Instant;
    }
  | {
      readonly type: 'team';
      readonly happened: TeamHappened;
      readonly teamId: string;
      readonly queued?: tasks.Queued | undefined;
      /** The team's revision in this event. */
      readonly revision: number;
      readonly attempt: number;
      readonly reason: string;
      readonly at: Instant;
    }
  | {
      readonly type: 'plan';
      readonly pullRequest: tasks.PullRequestView;
      readonly attempt: number;
      readonly at: Instant;
    }
  | { readonly type: 'stuck'; readonly attempt: number; readonly reason: string | null; readonly at: Instant }
  | {
      readonly type: 'provider_wait';
      readonly attempt: number;
      readonly wait: tasks.TaskWait | null;
      readonly at: Instant;
    }
  /** The end of work that opens no pull request. */
  | {
      readonly type: 'finished';
      readonly attempt: number;
      readonly status: 'completed' | 'cancelled';
      readonly reason: string;
      readonly at: Instant;
    }
  | WorkInput;

/** Results of agents, and what the monitor reads from the pull request. */
export type WorkInput = { readonly attempt: number; readonly by: string; readonly at: Instant } & (
  | { readonly type: 'result'; readonly result: tasks.RoundResult; readonly head: string | null }
  | {
      readonly type: 'pull_request';
      readonly pullRequest: tasks.PullRequestView;
      /** The branch into which it will be merged. People can choose another one. Missing in old histories. */
      readonly baseBranch?: string;
    }
  | { readonly type: 'feedback'; readonly feedback: number }
);

export type CouncilHappened = 'forming' | 'active' | 'completed' | 'failed' | 'cancelled';
export type TeamHappened =
  'waiting' | 'composed' | 'deployed' | 'working' | 'in_review' | 'completed' | 'failed' | 'cancelled';

export interface TaskStep {
  readonly task: Task;
  readonly event: EventContract<tasks.TaskView & { change: Change }>;
  readonly change: Change;
}

/** Whether nobody waits for the work any more. The council of a brief can be completed before that. */
export function hasEnded({ status, issueState, work }: Task): boolean {
  return status === 'cancelled' || issueState === 'closed' || work?.pullRequest?.state === 'merged';
}

export function changeTask(
  before: Task,
  patch: Partial<Task>,
  event: TaskStep['event'],
  reason: string,
  { by, at }: { readonly by: string; readonly at: Instant },
): TaskStep {
  const changed = { ...before, ...patch, revision: before.revision + 1, updatedAt: at };
  const task = hasEnded(changed)
    ? { ...changed, stuck: null, providerWait: null, queued: undefined }
    : changed;
  return { task, event, change: { from: before.status, to: task.status, reason, by } };
}
