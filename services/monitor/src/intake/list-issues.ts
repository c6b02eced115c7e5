/** Which issues a scan reads from the forge. */
import { type Forge, type IssuePage, isUnavailableAfter } from '@whoosh/forge';
import { isChorusLabel } from '../repositories/domain/labels.ts';
import { type Repository } from '../repositories/domain/repository.ts';

/**
 * All issues, or with the eager filter those with a CHORUS label: one list per label, with the label's name as Gitea has it, because
 * the filter is case-sensitive and ignores unknown names. When Gitea cannot list the labels, all issues are read.
 */
export async function* listIssues(
  { forge, eagerFilter }: { forge: Forge; eagerFilter: boolean },
  repository: Repository,
): AsyncGenerator<IssuePage> {
  const remote = forge.repository(repository.giteaId);
  if (listsAllIssues(eagerFilter, repository)) {
    yield* remote.issues.list();
    return;
  }
  const labels = await remote.labels.list().catch(async (error: unknown) => {
    if (await isUnavailableAfter(forge, error)) throw error;
    return undefined;
  });
  if (labels === undefined) {
    yield* remote.issues.list();
    return;
  }
  const shared = await remote.labels.listInherited();
  const names = new Set([...labels, ...shared].map(({ name }) => name).filter(isChorusLabel));
  for (const label of names) yield* remote.issues.list({ label });
}

export function listsAllIssues(eagerFilter: boolean, { chorusLabelsOnly }: Repository): boolean {
  return !eagerFilter || !chorusLabelsOnly;
}
