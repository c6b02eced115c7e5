import { type project } from '@whoosh/contracts';
import { type ForgeRepository, type PullRequest } from '@whoosh/forge';
import { type Task } from '../tasks/domain/task.ts';
import { type Demands } from './domain/step-criteria.ts';

/** What a project hands down for the pull request of one of its steps. For any other task, the base stays as it is. */
export interface StepRules {
  /** The branch into which the work goes now. */
  readonly findBase: (task: Pick<Task, 'step'>, planned: string) => Promise<string>;
  /** The branch that the open project branch goes into. */
  readonly findProjectBase: (step: Task['step']) => Promise<string | undefined>;
  /** Moves an open pull request to that branch, and returns it as it is afterwards. */
  readonly followBase: (
    context: { readonly task: Pick<Task, 'step'>; readonly remote: ForgeRepository },
    pull: PullRequest,
  ) => Promise<PullRequest>;
  /** Returns undefined when no acceptance test applies. */
  readonly readDemands: (step: project.StepLink) => Promise<Demands | undefined>;
}
