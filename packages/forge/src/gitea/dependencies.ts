import * as z from 'zod';
import { type Blocker } from '../model.ts';
import { type Api, Entries, pagePath } from './http/api.ts';
import { recover } from './http/errors.ts';

/** Beyond it, the remaining dependencies count as hidden. */
const PAGES_MAX = 20;

/** Gitea sends an empty document for an issue that the user may not read. */
const DependencyDocument = z.object({
  number: z.int().min(1),
  state: z.enum(['open', 'closed']),
  repository: z.object({ id: z.number() }),
});

/** The list has no header that tells its end, and old servers ignore `page`. Gitea responds with 404 when dependencies are off. */
export async function readBlockers(api: Api, path: string): Promise<Blocker[]> {
  const blockers: Blocker[] = [];
  let before = '';
  for (let page = 1; page <= PAGES_MAX; page++) {
    const entries = await api.get(pagePath(path, page), Entries).catch(recover([], 'not_found'));
    const issues = entries.map((entry) => DependencyDocument.safeParse(entry).data);
    if (issues.length === 0 || JSON.stringify(issues) === before) return blockers;
    before = JSON.stringify(issues);
    for (const issue of issues) {
      if (issue === undefined) blockers.push('hidden');
      else if (issue.state === 'open')
        blockers.push({ repositoryId: issue.repository.id, number: issue.number });
    }
  }
  return [...blockers, 'hidden'];
}
