/** The parts of a reconciliation, in their order. Each looks before it acts, so it can be repeated after a crash at any point. */
import { type Forge, type ForgeRepository } from '@whoosh/forge';
import { type WriteAccess } from '../repositories/access/write-access.ts';
import { type StatusComments } from '../tasks/comments/status-comments.ts';
import { type Task } from '../tasks/domain/task.ts';
import { type TaskType } from '../tasks/entity.ts';
import {
  type BriefFacts,
  type BuildFacts,
  type CriteriaFacts,
  type FinishFacts,
  type MergedPlan,
  type PlanningFacts,
  type Project,
  type StepsFacts,
  type Target,
} from './domain/facts.ts';
import { type DueBrief } from './store.ts';

/** What the wiring of every part gets. */
export interface PartNeeds {
  readonly forge: Forge;
  readonly access: WriteAccess;
  readonly comments: StatusComments;
  readonly taskType: TaskType;
  /** The tokens of this installation. They must never be in a file. */
  readonly tokens: () => readonly string[];
  /** Off by `WHOOSH_COUNCIL_CREATE_ISSUES=false`. */
  readonly createsIssues: boolean;
  /** Reads an issue, and brings its task up to date. */
  readonly recordIssue: (repositoryId: string, number: number) => Promise<void>;
  /** Starts the job, after a brief was made due. */
  readonly reconcileNow: () => void;
}

export interface BriefContext {
  readonly due: DueBrief;
  /** Its attempt can be newer than that of `due`. */
  readonly task: Task;
  readonly remote: ForgeRepository;
}

export interface Parts {
  readonly plan: (context: BriefContext) => Promise<PlanningFacts>;
  /** Stores who has set or removed the label for a project branch. */
  readonly followLabel: (context: BriefContext) => Promise<void>;
  readonly describeLabel: (context: BriefContext) => Promise<string | undefined>;
  readonly findTarget: (context: BriefContext, merged: MergedPlan) => Promise<Target>;
  readonly runSteps: (
    context: BriefContext,
    project: Project,
    planning: PlanningFacts,
  ) => Promise<StepsFacts>;
  readonly testCriteria: (
    context: BriefContext,
    project: Project,
    steps: StepsFacts,
  ) => Promise<CriteriaFacts>;
  readonly finish: (
    context: BriefContext,
    facts: Omit<BuildFacts, 'finish'>,
    planning: PlanningFacts,
  ) => Promise<FinishFacts>;
  /** Stores the stage, and writes the comments. Returns whether anything is left to watch. */
  readonly show: (context: BriefContext, facts: BriefFacts) => Promise<boolean>;
}
