import { ForgeError, isUnavailableAfter, type ForgeRepository } from '@whoosh/forge';
import { type Repository } from './domain/repository.ts';
import { NO_RUNNER, ownChecksWarning } from './domain/warnings.ts';
import { ensureLabels } from './ensure-labels.ts';
import { ensureWebhook, type WebhookDeps } from './ensure-webhook.ts';
import { storeProblem } from './store-problem.ts';

/**
 * Creates the labels and the webhook of a repository. What Gitea rejects is stored with the repository, which is read nevertheless.
 * Throws when Gitea or the database is unavailable.
 */
export async function prepareRepository(deps: WebhookDeps, repository: Repository): Promise<void> {
  await prepareLabels(deps, repository);
  await ensureWebhook(deps, repository);
  await storeWarnings(deps, repository, deps.forge.repository(repository.giteaId), { withRunner: true });
}

/** `whoosh doctor` shows them. The search for workflows takes several requests. */
export async function storeWarnings(
  deps: WebhookDeps,
  repository: Repository,
  { ci, branches }: ForgeRepository,
  { withRunner }: { readonly withRunner: boolean },
): Promise<void> {
  const { defaultBranch: branch, fullName } = repository;
  try {
    await storeProblem(
      deps,
      repository,
      'protection',
      ownChecksWarning(branch, await branches.getRequirements(branch)),
    );
    if (withRunner)
      await storeProblem(deps, repository, 'runner', (await ci.lacksRunner()) ? NO_RUNNER : undefined);
  } catch (error) {
    if (!(error instanceof ForgeError) || (await isUnavailableAfter(deps.forge, error))) throw error;
    deps.log.warn({ err: error, repository: fullName }, 'protection and runners not checked');
  }
}

export async function prepareLabels(deps: WebhookDeps, repository: Repository): Promise<void> {
  const { forge, log } = deps;
  let text: string | undefined;
  try {
    await ensureLabels(forge, repository, deps.labelSet);
  } catch (error) {
    if (!(error instanceof ForgeError) || (await isUnavailableAfter(forge, error))) throw error;
    log.warn({ err: error, repository: repository.fullName }, 'labels not created');
    text = `The labels cannot be created. ${error.message}`;
  }
  await storeProblem(deps, repository, 'labels', text);
}
