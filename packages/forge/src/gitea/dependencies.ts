import * as z from 'zod';
import { isForgeError } from '../errors.ts';
import { type Blocker } from '../model.ts';
import { type Api, Entries, pagePath } from './http/api.ts';
import { recover } from './http/errors.ts';
import { type RepositoryScope } from './scope.ts';

/** Beyond it, the remaining dependencies count as hidden. */
const PAGES_MAX = 20;

/** Gitea sends an empty document for an issue that the user may not read. */
const DependencyDocument = z.object({
  number: z.int().min(1),
  state: z.enum(['open', 'closed']),
  repository: z.object({ id: z.number() }),
});

type Dependency = z.infer<typeof DependencyDocument> | 'hidden';

export async function readBlockers(api: Api, path: string): Promise<Blocker[]> {
  return (await readDependencies(api, path)).flatMap((issue): Blocker[] => {
    if (issue === 'hidden') return [issue];
    return issue.state === 'open' ? [{ repositoryId: issue.repository.id, number: issue.number }] : [];
  });
}

/** Gitea responds with 500 to a dependency that exists already, to the removal of a missing one, and to two issues that block each other. */
export async function setDependency(
  scope: RepositoryScope,
  { number, blocker }: { readonly number: number; readonly blocker: number },
  isWanted: boolean,
): Promise<void> {
  const [path, { owner, name }] = [await scope.path(`issues/${number}/dependencies`), await scope.get()];
  try {
    await scope.api
      .with({ retriesMax: 0 })
      .send(isWanted ? 'POST' : 'DELETE', path, { owner, repo: name, index: blocker });
  } catch (error) {
    if (isForgeError(error, 'not_found')) return;
    if (!isForgeError(error, 'server_error')) throw error;
    const exists = (await readDependencies(scope.api, path)).some(
      (issue) => issue !== 'hidden' && issue.number === blocker && issue.repository.id === scope.id,
    );
    if (exists !== isWanted) throw error;
  }
}

/** The list has no header that tells its end, and old servers ignore `page`. Gitea responds with 404 when dependencies are off. */
async function readDependencies(api: Api, path: string): Promise<Dependency[]> {
  const all: Dependency[] = [];
  let before = '';
  for (let page = 1; page <= PAGES_MAX; page++) {
    const entries = await api.get(pagePath(path, page), Entries).catch(recover([], 'not_found'));
    const issues = entries.map((entry) => DependencyDocument.safeParse(entry).data ?? 'hidden');
    if (issues.length === 0 || JSON.stringify(issues) === before) return all;
    before = JSON.stringify(issues);
    all.push(...issues);
  }
  return [...all, 'hidden'];
}
