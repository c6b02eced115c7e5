import { CallError, tasks } from '@whoosh/contracts';
import { type GiteaClient } from '../../gitea/client.ts';

/** Sets a label that starts agents. A repository can write its name in another case. */
export async function setChorusLabel(
  gitea: GiteaClient,
  { giteaId, issue, label }: { readonly giteaId: number; readonly issue: number; readonly label: string },
): Promise<void> {
  const present = (await gitea.labels(giteaId)).find(({ name }) => tasks.hasLabel([name], label));
  const labels = await gitea.addLabel(giteaId, issue, present?.name ?? label);
  if (tasks.hasLabel(labels, label)) return;
  throw new CallError(
    'failed_precondition',
    `The repository has no label ${label}. Create it and try again.`,
  );
}
