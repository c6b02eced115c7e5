import { CallError, tasks } from '@whoosh/contracts';
import { type Forge } from '@whoosh/forge';

/** Sets a label that starts agents. A repository can write its name in another case. */
export async function setChorusLabel(
  forge: Forge,
  { giteaId, issue, label }: { readonly giteaId: number; readonly issue: number; readonly label: string },
): Promise<void> {
  const remote = forge.repository(giteaId);
  const present = (await remote.labels.list()).find(({ name }) => tasks.hasLabel([name], label));
  const labels = await remote.issues.addLabel(issue, present?.name ?? label);
  if (tasks.hasLabel(labels, label)) return;
  throw new CallError(
    'failed_precondition',
    `The repository has no label ${label}. Create it and try again.`,
  );
}
