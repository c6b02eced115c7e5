import { ForgeError, isUnavailableAfter } from '@whoosh/forge';
import { type Repository } from './domain/repository.ts';
import { ensureLabels } from './ensure-labels.ts';
import { ensureWebhook, type WebhookDeps } from './ensure-webhook.ts';

/**
 * Creates the labels and the webhook of a repository. What Gitea rejects is stored with the repository, which is read nevertheless.
 * Throws when Gitea or the database is unavailable.
 */
export async function prepareRepository(deps: WebhookDeps, repository: Repository): Promise<void> {
  await prepareLabels(deps, repository);
  await ensureWebhook(deps, repository);
}

export async function prepareLabels(deps: WebhookDeps, repository: Repository): Promise<void> {
  const { forge, writer, repositoryType, clock, log } = deps;
  let text: string | null = null;
  try {
    await ensureLabels(forge, repository);
  } catch (error) {
    if (!(error instanceof ForgeError) || (await isUnavailableAfter(forge, error))) throw error;
    log.warn({ err: error, repository: repository.fullName }, 'labels not created');
    text = `The labels cannot be created. ${error.message}`;
  }
  const input = { type: 'problem', topic: 'labels', text, at: clock.now() } as const;
  await writer.transaction((unit) =>
    unit.change(repositoryType, { id: repository.id }, () => input, { by: 'monitor' }),
  );
}
