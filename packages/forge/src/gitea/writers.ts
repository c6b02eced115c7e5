/** Who has write access. Gitea tells that only to administrators of a repository, so a bot combines what it may read. */
import * as z from 'zod';
import { type Writers } from '../forge.ts';
import { type WriteAccess } from '../model.ts';
import { Flag, orElse } from './documents.ts';
import { emptyWhenHidden, recover } from './http/errors.ts';
import { RepositoryScope } from './scope.ts';

const WRITING: ReadonlySet<string> = new Set(['write', 'admin', 'owner']);

/** Gitea compares logins without case. */
const Login = z.object({ login: z.string() }).transform(({ login }) => login.toLowerCase());
/** An unreadable team counts as one that only reads. */
const TeamDocument = z
  .object({ id: z.number(), units_map: orElse(z.record(z.string(), z.string()), {}) })
  .transform(({ id, units_map: units }) => ({ id, canWrite: WRITING.has(units['repo.code'] ?? 'none') }))
  .catch({ id: 0, canWrite: false });

/**
 * The list of assignees contains the users with write access, and in an organization also the members of teams that may only read. With
 * such a team, only the members of the other teams are certain.
 */
export async function readWriters(scope: RepositoryScope): Promise<Writers> {
  const { api, session, id } = scope;
  const [assignees, teams] = await Promise.all([
    scope.path('assignees').then((path) => api.listUnpaged(path, Login)),
    // Gitea rejects the request when a user owns the repository.
    scope.path('teams').then((path) => api.listUnpaged(path, TeamDocument).catch(recover([], 'rejected'))),
  ]);
  const writing = teams.filter(({ canWrite }) => canWrite);
  const isExact = writing.length === teams.length;
  // Members need the scope read:organization, and the token's user must be in the team.
  const members = (team: { id: number }): Promise<string[]> =>
    api.list(`/teams/${team.id}/members`, Login).catch(emptyWhenHidden);
  const certain = new Set(isExact ? assignees : (await Promise.all(writing.map(members))).flat());
  const possible = new Set(isExact ? [] : assignees);
  const answers = new Map<string, Promise<WriteAccess>>();
  return {
    async check(name) {
      const login = name.toLowerCase();
      if (certain.has(login)) return 'granted';
      // The caller keeps this object, so the name of the repository is read again.
      return answers.getOrInsertComputed(login, () =>
        ask(new RepositoryScope(api, session, id), login, possible.has(login)).catch((error: unknown) => {
          answers.delete(login);
          throw error;
        }),
      );
    },
  };
}

/** The lists lack owners of organizations, administrators of the server, and users who got their rights a moment ago. */
async function ask(scope: RepositoryScope, login: string, isInOrganization: boolean): Promise<WriteAccess> {
  const user = encodeURIComponent(login);
  const hidden = recover(undefined, 'forbidden', 'not_found');
  const path = await scope.path(`collaborators/${user}/permission`);
  const direct = await scope.api.get(path, z.object({ permission: z.string() })).catch(hidden);
  if (WRITING.has(direct?.permission ?? 'none')) return 'granted';
  if (!isInOrganization) return 'denied';
  const rights = `/users/${user}/orgs/${encodeURIComponent((await scope.get()).owner)}/permissions`;
  const inherited = await scope.api.get(rights, z.object({ is_owner: Flag })).catch(hidden);
  return inherited?.is_owner === true ? 'granted' : 'unknown';
}
