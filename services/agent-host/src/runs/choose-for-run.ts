import { type EnvironmentPlan } from '@whoosh/repository-rules';
import { choosePlan, type CommitRun, recallPlan } from '@whoosh/verifier';
import { readCommitRules } from '@whoosh/workspace';
import { type WorkRepository } from '../git/work-repository.ts';
import { resultStore } from '../installs/result-store.ts';
import { trustedInstalls } from '../installs/trusted-installs.ts';
import { type OpenRun } from './open-run.ts';

/** A setup run decides anew. `tried` is the run of the chosen plan on the base, if the decision has needed one. */
export async function chooseForRun(
  run: OpenRun,
  repository: WorkRepository,
): Promise<OpenRun & { readonly tried: CommitRun | undefined }> {
  const { rules, run: tried } = await choosePlan(run.rules, {
    choices: run.choices,
    decidesAnew: run.work.head === undefined,
    optionsFor: (plan) => verifierOptions(run, repository, plan),
  });
  return { ...run, rules, options: { ...run.options, plan: rules.plan }, tried };
}

/** The install is a run of its own on the default branch, so this process never has a secret. */
export async function verifierOptions(run: OpenRun, repository: WorkRepository, plan: EnvironmentPlan) {
  const { work, session, options } = run;
  const isTrusted = work.head?.pull?.is_trusted !== false;
  return {
    ...options,
    plan,
    repository,
    store: isTrusted ? resultStore(session.rest, work.id) : undefined,
    // The install of the default branch can contain what only the secrets of the repository give access to.
    defaultBranch: isTrusted ? await readDefaultBranch(run, repository, plan) : undefined,
    installs: trustedInstalls({ session, signal: options.signal, log: options.log }),
  };
}

async function readDefaultBranch(run: OpenRun, repository: WorkRepository, plan: EnvironmentPlan) {
  const commit = repository.branches.get(run.work.git.default_branch);
  if (commit === undefined) return undefined;
  if (commit === run.commit) return { commit, plan };
  const read = await readCommitRules(repository, commit);
  return typeof read === 'string' ? undefined : { commit, plan: (await recallPlan(read, run.choices)).plan };
}
