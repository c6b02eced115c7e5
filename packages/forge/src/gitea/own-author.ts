/** The name and address with which Gitea's own editor would write a commit of the token's user. */
import * as z from 'zod';
import { type Author } from '../model.ts';
import { Flag, Text } from './documents.ts';
import { Entries, pagePath } from './http/api.ts';
import { recover } from './http/errors.ts';
import { type RepositoryScope } from './scope.ts';

const Account = z.object({ id: z.number(), login: z.string(), full_name: Text, email: Text, active: Flag });
type Account = z.infer<typeof Account>;

export async function findOwnAuthor(scope: RepositoryScope, issue?: number): Promise<Author | undefined> {
  const { api } = scope;
  const withoutScope = recover(undefined, 'forbidden');
  const [own, settings] = await Promise.all([
    api.get('/user', Account).catch(withoutScope),
    api.get('/user/settings', z.object({ hide_email: Flag })).catch(withoutScope),
  ]);
  const account = own ?? (await findAmongAssignees(scope));
  if (account === undefined) return undefined;
  const name = account.full_name.replaceAll(/[<>\p{Cc}]/gu, '').trim() || account.login;
  if (settings?.hide_email === false) return { name, email: account.email };
  // The address is hidden, or may be. Gitea also links `login@<NO_REPLY_ADDRESS>` to the account.
  const domain = issue === undefined ? undefined : await findNoReplyDomain(scope, issue);
  return domain === undefined ? undefined : { name, email: `${account.login.toLowerCase()}@${domain}` };
}

/** Gitea sets `active` only in the document of the asking user, unless that user administers the server. */
async function findAmongAssignees(scope: RepositoryScope): Promise<Account | undefined> {
  const { api, session } = scope;
  const assignees = await api.listUnpaged(await scope.path('assignees'), Account);
  const known = assignees.find(({ id }) => id === session.ownUser?.id);
  if (known !== undefined) return known;
  const [first, ...others] = assignees.filter(({ active }) => active);
  const isAdministrator = (await scope.get()).canAdminister && assignees.every(({ active }) => active);
  return others.length > 0 || isAdministrator ? undefined : first;
}

/** No request returns this setting, but a timeline shows every user with such an address. */
async function findNoReplyDomain(scope: RepositoryScope, issue: number): Promise<string | undefined> {
  const path = pagePath(await scope.path(`issues/${issue}/timeline`), 1);
  const Entry = z.object({ user: z.object({ email: z.string().includes('@') }) });
  const entries = await scope.api.get(path, Entries);
  const email = entries.map((entry) => Entry.safeParse(entry).data?.user.email).find(Boolean);
  return email?.slice(email.lastIndexOf('@') + 1);
}
