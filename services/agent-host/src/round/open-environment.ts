import { type EnvironmentPlan } from '@whoosh/repository-rules';
import { choosePlan, recallPlan } from '@whoosh/verifier';
import {
  type CommitRules,
  createEnvironment,
  type Environment,
  type EnvironmentOptions,
  readCommitRules,
} from '@whoosh/workspace';
import { sharedProfileVariables } from '../coding-agent/domain/variables.ts';
import { type RepositoryRules } from '../rules/repository-rules.ts';
import { endOfWork, type Round } from './round.ts';
import { openPlanChoices } from '../installs/plan-choices.ts';
import { resultStore } from '../installs/result-store.ts';

const MINUTE_MS = 60_000;

/** @param base the commit that the environment plan belongs to, unless it was recognised in the change itself */
export async function openEnvironment(
  round: Round,
  plan: EnvironmentPlan,
  rules: RepositoryRules,
  base: string | undefined,
): Promise<Environment> {
  return createEnvironment(await environmentOptions(round, plan, rules, base));
}

/** A retry decides anew, unless a stopped process has begun this round. A reviewer follows its executor. */
export async function chooseForRound(
  round: Round,
  read: CommitRules,
  rules: RepositoryRules,
  { isResumed, isExecutor }: { readonly isResumed: boolean; readonly isExecutor: boolean },
): Promise<CommitRules> {
  const { task, session, git } = round;
  const isTrusted = task.request?.pull?.is_trusted !== false;
  const chosen = await choosePlan(read, {
    choices: openPlanChoices(round, isTrusted),
    decidesAnew: task.attempt > 1 && task.rounds.length === 0 && isExecutor && !isResumed,
    optionsFor: async (plan) => ({
      ...(await environmentOptions(round, plan, rules, read.commit)),
      repository: git.repository,
      store: isTrusted && isExecutor ? resultStore(session.rest, session.taskId) : undefined,
    }),
  });
  return chosen.rules;
}

export async function environmentOptions(
  round: Round,
  plan: EnvironmentPlan,
  { limits }: RepositoryRules,
  base: string | undefined,
): Promise<EnvironmentOptions> {
  const { git, cache, isolation, installs, profile, run, transcript, report, log } = round;
  // The install of the default branch can contain what only the secrets of the repository give access to.
  const isTrusted = round.task.request?.pull?.is_trusted !== false;
  return {
    plan,
    cache,
    isolation,
    installs,
    variables: sharedProfileVariables(profile),
    run,
    transcript,
    report,
    log,
    repositoryKey: git.key,
    defaultBranch: base === undefined || !isTrusted ? undefined : await defaultBranchOf(round, plan, base),
    source: git.source,
    folder: round.folder.environment,
    gitConfig: git.gitConfig,
    timeoutMs: limits.turnMinutes * MINUTE_MS,
    signal: endOfWork(round),
  };
}

async function defaultBranchOf(
  round: Round,
  plan: EnvironmentPlan,
  base: string,
): Promise<EnvironmentOptions['defaultBranch']> {
  const { task, git } = round;
  const name = task.git?.default_branch;
  if (name === task.base_branch) return { commit: base, plan };
  const commit =
    name === undefined || plan.install === undefined
      ? undefined
      : (await git.repository.fetch([name])).get(name);
  if (commit === undefined) return undefined;
  const read = await readCommitRules(git.repository, commit);
  return typeof read === 'string'
    ? undefined
    : { commit, plan: (await recallPlan(read, openPlanChoices(round))).plan };
}
