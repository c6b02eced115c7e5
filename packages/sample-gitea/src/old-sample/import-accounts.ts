import { ADMINISTRATOR, DEVELOPER, ensureUser } from '../accounts.ts';
import { type ImportContext } from './import-context.ts';
import { type OldState } from './old-state.ts';

/** Gitea's default for `MIN_PASSWORD_LENGTH`. */
const PASSWORD_LENGTH_MIN = 8;

type OldUser = OldState['users'][number];

export async function importAccounts(context: ImportContext): Promise<void> {
  // An organization is newer than its first owner, but not always than its members.
  for (const user of context.old.users)
    if (user.kind === 'person' && ![ADMINISTRATOR, DEVELOPER].includes(user.login))
      await context.unlessRejected(`the user ${user.login}`, () => importPerson(context, user));
  for (const user of context.old.users)
    if (user.kind === 'organization')
      await context.unlessRejected(`the organization ${user.login} or a team of it`, () =>
        importOrganization(context, user),
      );
}

async function importPerson(
  context: ImportContext,
  { login, email, password, isAdmin }: OldUser,
): Promise<void> {
  const { api, password: samplePassword } = context.target;
  const isUsable = password.length >= PASSWORD_LENGTH_MIN;
  await ensureUser(api, login, isUsable ? password : samplePassword, email);
  if (isAdmin)
    await api.send('PATCH', `/admin/users/${login}`, { login_name: login, source_id: 0, admin: true });
  if (!isUsable)
    context.leaveOut(
      `the password of ${login}, which is too short. The user has the password of ${DEVELOPER}.`,
    );
}

async function importOrganization(
  context: ImportContext,
  { id, login, ownerIds, teams }: OldUser,
): Promise<void> {
  const { api, database } = context.target;
  if (!(await api.exists(`/orgs/${login}`)))
    await api.send('POST', `/admin/users/${context.login(ownerIds[0] ?? 0)}/orgs`, { username: login });
  for (const { name, permission, memberIds } of [
    { name: 'Owners', permission: 'owner', memberIds: ownerIds },
    ...teams,
  ]) {
    const [known] = database.all<{ id: number }>(
      'select id from team where org_id = ? and name = ?',
      context.userId(id),
      name,
    );
    const units_map = { 'repo.code': permission, 'repo.issues': permission, 'repo.pulls': permission };
    const team =
      known ??
      (await api.send<{ id: number }>('POST', `/orgs/${login}/teams`, {
        name,
        permission,
        units_map,
        includes_all_repositories: true,
      }));
    for (const member of memberIds)
      await api.send('PUT', `/teams/${team.id}/members/${context.login(member)}`);
  }
}
