import { type Forge, ForgeError, type Webhook } from '@whoosh/forge';
import { sha256Hex } from '@whoosh/stdx';
import { type Service } from '../base/service.ts';
import { type MonitorSettings } from '../config.ts';
import { type LabelSet } from './domain/labels.ts';
import { type Repository, type RepositoryInput } from './domain/repository.ts';
import { repositoryType } from './entity.ts';

export interface WebhookDeps extends Pick<Service, 'writer' | 'clock' | 'log'> {
  readonly labelSet?: LabelSet | undefined;
  readonly forge: Forge;
  readonly webhook: MonitorSettings['webhook'];
}

type WebhookState = Omit<Extract<RepositoryInput, { type: 'hook' }>, 'type' | 'at'>;
const OFF: WebhookState = { webhook: 'off', webhookId: null, secretSha256: null };

/**
 * Creates or repairs the webhook of a repository, and stores the result. Gitea can neither show nor change a secret. So a webhook that
 * is not known to have the present secret is replaced: first the new one is created, then the old ones are deleted.
 */
export async function ensureWebhook(deps: WebhookDeps, repository: Repository): Promise<void> {
  const { webhook, log } = deps;
  if (webhook === undefined) {
    await removeWebhook(deps, repository);
    return;
  }
  const { webhooks } = deps.forge.repository(repository.giteaId);
  const secret = webhook.secret.reveal();
  const secretSha256 = sha256Hex(secret);
  try {
    const ours = (await webhooks.list()).filter(
      ({ id, url }) => id === repository.webhookId || url === webhook.url,
    );
    const isCorrect = (hook: Webhook): boolean =>
      hook.id === repository.webhookId &&
      repository.webhookSecretSha256 === secretSha256 &&
      hook.url === webhook.url &&
      hook.isComplete;
    const correct = ours.find(isCorrect)?.id;
    const webhookId = correct ?? (await webhooks.create(webhook.url, secret));
    await save(deps, repository, { webhook: 'installed', webhookId, secretSha256 });
    if (correct === undefined) log.info({ repository: repository.fullName }, 'webhook created');
    for (const { id } of ours) if (id !== webhookId) await webhooks.delete(id);
  } catch (error) {
    if (!isRejection(error)) throw error;
    // Only administrators of a repository may manage webhooks. For any other bot, polling is the normal mode.
    const isNormal = error.kind === 'forbidden';
    if (repository.webhook !== 'refused' && !isNormal)
      log.warn({ err: error, repository: repository.fullName }, 'webhook rejected, the repository is polled');
    await save(deps, repository, { ...OFF, webhook: 'refused', error: isNormal ? undefined : error.message });
  }
}

/** Whether the settings have changed since the webhook was created. The answer needs no request. */
export function hasOutdatedSecret({ webhook }: WebhookDeps, repository: Repository): boolean {
  if (webhook === undefined) return repository.webhook !== 'off';
  return (
    repository.webhook !== 'refused' && repository.webhookSecretSha256 !== sha256Hex(webhook.secret.reveal())
  );
}

/** Deletes our webhook. When Gitea does not allow it, stores the reason and does not try again. */
export async function removeWebhook(deps: WebhookDeps, repository: Repository): Promise<void> {
  const { giteaId, webhookId, fullName } = repository;
  if (repository.webhook === 'off' && webhookId === null) return;
  try {
    if (webhookId !== null) await deps.forge.repository(giteaId).webhooks.delete(webhookId);
  } catch (error) {
    if (!isRejection(error)) throw error;
    // A repository that no longer exists has no webhook either.
    if (error.kind !== 'not_found')
      deps.log.warn(
        { err: error, repository: fullName, webhookId },
        'webhook not deleted, delete it in gitea',
      );
  }
  await save(deps, repository, OFF);
}

/** Gitea responded, and the same request would be rejected again. */
function isRejection(error: unknown): error is ForgeError {
  return (
    error instanceof ForgeError &&
    error.kind !== 'unreachable' &&
    error.failure.class !== 'dependency_unavailable'
  );
}

async function save(deps: WebhookDeps, { id }: Repository, webhook: WebhookState): Promise<void> {
  const input = { type: 'hook', ...webhook, at: deps.clock.now() } as const;
  await deps.writer.transaction((unit) =>
    unit.change(repositoryType, { id }, () => input, { by: 'monitor' }),
  );
}
