import { type Service } from '../../base/service.ts';
import { type OwnTrigger } from '../../tasks/own-trigger.ts';
import { type PartNeeds, type Parts } from '../parts.ts';
import { runSteps } from './run-steps.ts';
import { StepRun } from './step-run.ts';
import { findStartedStep } from './store.ts';

interface Steps extends Pick<Parts, 'runSteps'> {
  /** WHOOSH's own user starts only the issues that it has written for steps, once their time has come. */
  readonly isOwnTrigger: OwnTrigger;
}

export function wireSteps(service: Service, needs: PartNeeds): Steps {
  const deps = { ...service, ...needs };
  return {
    runSteps: (context, project, planning) => runSteps(new StepRun(deps, context, project), planning),
    isOwnTrigger: async (repositoryId, { kind, author, number }, user) =>
      kind === 'work' &&
      author === user &&
      (await findStartedStep(service.db, repositoryId, number ?? 0)) !== undefined,
  };
}
