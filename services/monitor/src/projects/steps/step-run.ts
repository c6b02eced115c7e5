/** One reconciliation of the steps of a brief. */
import { isDependencyUnavailable } from '@whoosh/contracts/failures';
import { ForgeError, isForgeError, isUnavailableAfter } from '@whoosh/forge';
import { storedError } from '@whoosh/outbox';
import { settleAll } from '@whoosh/lifecycle';
import { type Instant } from '@whoosh/stdx';
import { isLasting } from '../../base/domain/blocked.ts';
import { retryTime } from '../../base/domain/planned-time.ts';
import { type Service } from '../../base/service.ts';
import { type Need, type Project } from '../domain/facts.ts';
import { type BriefContext, type PartNeeds } from '../parts.ts';
import { type JudgedStep } from '../progress/domain/progress.ts';
import { type Marks, type StepTask } from '../progress/domain/step.ts';
import { readJudgedSteps } from '../progress/read-steps.ts';
import { findEnd } from '../status/domain/judge.ts';
import { type Origin } from './domain/issue-text.ts';
import { stuckNeed } from './domain/needs.ts';
import { saveMarks } from './store.ts';

export type StepDeps = Pick<Service, 'bus' | 'db' | 'writer' | 'clock' | 'newId' | 'log'> & PartNeeds;

export type TrackedStep = JudgedStep & { readonly issue: number; readonly task: StepTask };

/** Whether its issue exists, and has a task. */
export function isTracked(step: JudgedStep): step is TrackedStep {
  return step.issue !== null && step.task?.removedAt === null;
}

export class StepRun {
  readonly deps: StepDeps;
  readonly context: BriefContext;
  readonly project: Project;
  steps: readonly JudgedStep[] = [];
  readonly #errors = new Map<number, unknown>();

  constructor(deps: StepDeps, context: BriefContext, project: Project) {
    this.deps = deps;
    this.context = context;
    this.project = project;
  }

  /** Whether new work may begin. A plan in the form of a list has always gone on without its brief. */
  get isActive(): boolean {
    const { task, due } = this.context;
    return findEnd(task, due.attempt) === undefined || this.project.plan.form === 'list';
  }

  get origin(): Origin {
    return { brief: this.context.due.issue, folder: this.project.merged.folder, plan: this.project.plan };
  }

  get tracked(): TrackedStep[] {
    return this.steps.filter(isTracked);
  }

  async read(): Promise<void> {
    this.steps = await readJudgedSteps(this.deps.db, this.context.due);
  }

  mark(step: JudgedStep, marks: Marks): Promise<void> {
    return saveMarks(this.deps.db, step, marks);
  }

  /** Acts on these steps, and reads all again. A step whose action fails is left alone for the rest of the run, and the others go on. */
  async each<Step extends JudgedStep>(
    steps: readonly Step[],
    act: (step: Step) => Promise<unknown>,
    { atOnce = false } = {},
  ): Promise<void> {
    const sound = steps.filter(({ step }) => !this.#errors.has(step));
    if (sound.length === 0) return;
    const attempt = async (step: Step): Promise<void> => {
      await act(step).catch((error: unknown) => this.#fail(step, error));
    };
    if (atOnce) await settleAll(sound.map(attempt));
    else for (const step of sound) await attempt(step);
    await this.read();
  }

  async #fail({ step, issue }: JudgedStep, error: unknown): Promise<void> {
    const { forge, log, recordIssue } = this.deps;
    const isOutage =
      error instanceof ForgeError ? await isUnavailableAfter(forge, error) : isDependencyUnavailable(error);
    if (isOutage) throw error;
    log.warn({ err: error, task: this.context.task.id, step }, 'step not reconciled, trying again later');
    this.#errors.set(step, error);
    // Without a webhook, only the next sweep would find that its issue is deleted.
    if (issue !== null && isForgeError(error, 'not_found'))
      await recordIssue(this.context.due.repositoryId, issue);
  }

  /** Counts the failures of this run. People learn of those that last. */
  async settleErrors(): Promise<{ readonly needs: Need[]; readonly retryAt: Instant[] }> {
    const settled = { needs: [] as Need[], retryAt: [] as Instant[] };
    for (const step of this.steps) {
      const { failures = 0 } = step.marks;
      const error = this.#errors.get(step.step);
      if (error === undefined) {
        if (failures > 0) await this.mark(step, { failures: 0 });
        continue;
      }
      await this.mark(step, { failures: failures + 1 });
      if (isLasting(error, { failures })) settled.needs.push(stuckNeed(step, storedError(error)));
      settled.retryAt.push(retryTime(this.deps.clock.now(), failures));
    }
    return settled;
  }
}
