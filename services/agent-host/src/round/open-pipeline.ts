import { Pipeline, type PipelineOptions } from '@whoosh/verifier';
import { sharedProfileVariables } from '../coding-agent/domain/variables.ts';
import { openPlanChoices } from '../installs/plan-choices.ts';
import { resultStore } from '../installs/result-store.ts';
import { endOfWork, type Round } from './round.ts';

interface Wanted extends Required<Pick<PipelineOptions, 'rules' | 'timeoutMs' | 'author'>> {
  readonly isExecutor: boolean;
  /** Whether the round runs the commands of the repository. */
  readonly isPrepared: boolean;
}

export function openPipeline(round: Round, { isExecutor, isPrepared, ...wanted }: Wanted): Pipeline {
  const { task, session, git, log } = round;
  const { repository, source, gitConfig } = git;
  return new Pipeline({
    ...round,
    ...wanted,
    repository,
    source,
    gitConfig,
    repositoryKey: git.key,
    folder: round.folder.environment,
    variables: sharedProfileVariables(round.profile),
    choices: openPlanChoices(round),
    store: isExecutor ? resultStore(session.rest, session.taskId, task.attempt > 1) : undefined,
    signal: endOfWork(round),
    onRun: (record) => log.info({ record }, 'checks ran'),
    async findDefaultCommit() {
      const name = task.git?.default_branch;
      if (name === undefined || !isPrepared) return undefined;
      return name === task.base_branch ? wanted.rules.commit : (await repository.fetch([name])).get(name);
    },
  });
}
