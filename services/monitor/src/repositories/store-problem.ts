import { type Repository, type ProblemTopic } from './domain/repository.ts';
import { type WebhookDeps } from './ensure-webhook.ts';
import { repositoryType } from './entity.ts';

/** @param text undefined when the problem is solved */
export async function storeProblem(
  { writer, clock }: Pick<WebhookDeps, 'writer' | 'clock'>,
  { id, problems }: Repository,
  topic: ProblemTopic,
  text: string | undefined,
): Promise<void> {
  if (problems[topic] === text) return;
  const input = { type: 'problem', topic, text: text ?? null, at: clock.now() } as const;
  await writer.transaction((unit) => unit.change(repositoryType, { id }, () => input, { by: 'monitor' }));
}
