/** Who may read the code of a repository. Gitea tells that only to its administrators, so a bot combines what it may read. */
import * as z from 'zod';
import { type ReadAccess } from '../model.ts';
import { Flag, orElse, Text } from './documents.ts';
import { recover } from './http/errors.ts';
import { type RepositoryScope } from './scope.ts';

const Visibility = z.object({ private: z.boolean(), owner: z.object({ visibility: Text }) });
const Login = z.object({ login: z.string() }).transform(({ login }) => login.toLowerCase());
const TeamDocument = z
  .object({ id: z.number(), units_map: orElse(z.record(z.string(), z.string()), {}) })
  .transform(({ id, units_map: units }) => ({ id, canRead: (units['repo.code'] ?? 'none') !== 'none' }));

const hidden = recover(undefined, 'forbidden', 'not_found');

export async function checkReader(scope: RepositoryScope, name: string | null): Promise<ReadAccess> {
  const { api, id } = scope;
  const { private: isPrivate, owner } = await api.get(`/repositories/${id}`, Visibility);
  if (!isPrivate && owner.visibility === 'public') return 'granted';
  if (name === null) return 'denied';
  const login = name.toLowerCase();
  const user = encodeURIComponent(login);
  if ((await scope.get()).owner.toLowerCase() === login) return 'granted';
  // A collaborator reads everything. Gitea rejects the request for a user that does not exist.
  const collaborator = api.send('GET', await scope.path(`collaborators/${user}`));
  if (await collaborator.catch(recover(undefined, 'forbidden', 'not_found', 'rejected'))) return 'granted';
  if (!isPrivate && owner.visibility === 'limited') {
    // Every user sees such a repository, except a restricted one.
    const account = await api.get(`/users/${user}`, z.object({ restricted: z.boolean() })).catch(hidden);
    if (account?.restricted === false) return 'granted';
  }
  return checkTeams(scope, login);
}

async function checkTeams(scope: RepositoryScope, login: string): Promise<ReadAccess> {
  const { api } = scope;
  const user = encodeURIComponent(login);
  const teamsPath = await scope.path('teams');
  const permissionPath = await scope.path(`collaborators/${user}/permission`);
  const [teams, direct] = await Promise.all([
    // Gitea rejects the request when a user owns the repository.
    api.listUnpaged(teamsPath, TeamDocument).catch(recover([], 'rejected')),
    api.get(permissionPath, z.object({ permission: z.string() })).catch(hidden),
  ]);
  if (direct?.permission === 'none') return 'denied';
  if (direct?.permission === 'admin' || direct?.permission === 'owner') return 'granted';
  if (teams.length === 0) return direct === undefined ? 'denied' : 'granted';
  // Both answers also count the members of a team that may only use issues or pull requests.
  if (teams.every(({ canRead }) => canRead)) {
    if (direct !== undefined) return 'granted';
    const assignees = await api.listUnpaged(await scope.path('assignees'), Login).catch(hidden);
    if (assignees?.includes(login)) return 'granted';
  }
  // Members need the scope read:organization, and the token's user must be in the team.
  const members = await Promise.all(
    teams
      .filter(({ canRead }) => canRead)
      .map(({ id }) => api.list(`/teams/${id}/members`, Login).catch(hidden)),
  );
  if (members.some((list) => list?.includes(login))) return 'granted';
  const rights = `/users/${user}/orgs/${encodeURIComponent((await scope.get()).owner)}/permissions`;
  const inherited = await api.get(rights, z.object({ is_owner: Flag })).catch(hidden);
  if (inherited?.is_owner === true) return 'granted';
  return members.includes(undefined) ? 'unknown' : 'denied';
}
