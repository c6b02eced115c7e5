/** What adding the repositories of a pattern would start. */
import { type HandlerOf } from '@whoosh/bus';
import { organisations, tasks } from '@whoosh/contracts';
import { type Forge, type ForgeRepository, isForgeError, type Issue, type Repository } from '@whoosh/forge';
import { isChorusLabel, type LabelSet, missingLabels } from '../../repositories/domain/labels.ts';
import { findObstacle } from '../../repositories/domain/obstacle.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { type Shared } from '../../tasks/shared.ts';
import { matches } from './domain/pattern.ts';

const REPOSITORIES_MAX = 5_000;
/** Each needs some requests, and a call has only seconds. */
const READ_PER_CALL = 10;

export async function listMatching(forge: Forge, pattern: string): Promise<Repository[]> {
  const found = (await forge.listRepositories(REPOSITORIES_MAX)).filter(({ fullName }) =>
    matches(pattern, fullName),
  );
  return found.toSorted((a, b) => (a.fullName < b.fullName ? -1 : 1));
}

export function previewPattern(
  deps: Shared,
  labelSet: LabelSet | undefined,
): HandlerOf<typeof organisations.listMatching> {
  return async ({ pattern, after = '' }, { signal }) => {
    const forge = deps.forge.within(signal);
    const added = new Set(await repositoryStore.presentGiteaIds(deps.db));
    const rest = (await listMatching(forge, pattern)).filter(({ fullName }) => fullName > after);
    const unread = rest.filter(({ id }) => !added.has(id))[READ_PER_CALL];
    const page = unread === undefined ? rest : rest.slice(0, rest.indexOf(unread));
    const describe = async (repository: Repository): Promise<organisations.Match> => {
      const isAdded = added.has(repository.id);
      let obstacle = findObstacle(repository) ?? null;
      const issues =
        isAdded || obstacle !== null
          ? []
          : await listLabelled(forge.repository(repository.id)).catch((error: unknown) => {
              if (!isForgeError(error, 'forbidden', 'not_found')) throw error;
              obstacle = `Its issues cannot be read. ${(error as Error).message}`;
              return [];
            });
      return {
        full_name: repository.fullName,
        is_added: isAdded,
        obstacle,
        issues: issues
          .slice(0, organisations.PREVIEWED_ISSUES_MAX)
          .map(({ number, title, url }) => ({ number, title, url })),
        issue_count: issues.length,
      };
    };
    return {
      items: await Promise.all(page.map(describe)),
      next: unread === undefined ? null : (page.at(-1)?.fullName ?? null),
      labels: missingLabels([], labelSet).map(({ name }) => name),
    };
  };
}

async function listLabelled({ labels, issues }: ForgeRepository): Promise<Issue[]> {
  const all = (await Promise.all([labels.list(), labels.listInherited()])).flat();
  const found = new Map<number, Issue>();
  for (const label of new Set(all.map(({ name }) => name).filter(isChorusLabel)))
    for await (const page of issues.list({ label, onlyOpen: true }))
      for (const issue of page.issues) if (startsWork(issue)) found.set(issue.number, issue);
  return [...found.values()].toSorted((a, b) => a.number - b.number);
}

function startsWork({ labels, title }: Issue): boolean {
  return (
    tasks.hasLabel(labels, tasks.WORK_LABEL) ||
    (tasks.hasLabel(labels, tasks.BRIEF_LABEL) && tasks.isBriefTitle(title))
  );
}
