/** What a person may do in repositories. Every request has the person's own token, so Gitea decides. */
import * as z from 'zod';
import { type Person, type PersonAccess } from '../../sign-in.ts';
import { Flag, orElse, UserDocument } from '../documents.ts';
import { encodePath } from '../domain/address.ts';
import { type Api, Entries, pagePath, parse } from '../http/api.ts';
import { recover } from '../http/errors.ts';

/** One read asks again for this many repositories that needed a request of their own and were hidden. The others wait for their turn. */
const RECHECKS_MAX = 50;
const SINGLE_READS_MAX = 10;
/** A request for one repository costs about as much as this many entries of a list. */
const LISTED_PER_SINGLE_READ = 4;

const Account = z
  .object({ login: z.string(), is_admin: Flag, restricted: Flag })
  .transform(({ login, is_admin: isAdmin, restricted: isRestricted }): Person => ({
    login,
    isAdmin,
    isRestricted,
  }));

const Visible = z.object({
  id: z.number(),
  full_name: z.string(),
  owner: UserDocument,
  archived: Flag,
  has_issues: Flag,
  external_tracker: z.unknown().optional(),
  /** `pull` and `push` are about the code. Gitea does not tell the rights for issues. */
  permissions: z.object({ admin: Flag, push: Flag, pull: Flag }),
});
type Visible = z.infer<typeof Visible>;

const Team = z.object({
  organization: z.object({ id: z.number() }),
  includes_all_repositories: Flag,
  units_map: orElse(z.record(z.string(), z.string()), {}),
});
type Team = z.infer<typeof Team>;

/** Gitea answers 403 for an account that is disabled, not activated, or must change its password. */
export function readPerson(api: Api): Promise<Person | undefined> {
  return api.get('/user', Account).catch(recover(undefined, 'forbidden'));
}

/** Gitea also finds a user by a former name, which is free again. */
export async function findUnknownLogins(api: Api, logins: readonly string[]): Promise<string[]> {
  const find = (login: string) =>
    api.get(`/users/${encodeURIComponent(login)}`, Account).catch(recover(undefined, 'not_found'));
  const found = await Promise.all(logins.map(find));
  return logins.filter((login, index) => found[index]?.login.toLowerCase() !== login.toLowerCase());
}

export async function readAccess(
  api: Api,
  person: Person,
  ids: readonly number[],
  before?: PersonAccess,
): Promise<PersonAccess> {
  const skipped = new Set(before?.hidden.slice(RECHECKS_MAX));
  const hidden = new Set<number>();
  const probe = async <T>(id: number, request: () => Promise<T>): Promise<T | undefined> => {
    const found = skipped.has(id)
      ? undefined
      : await request().catch(recover(undefined, 'forbidden', 'not_found'));
    if (found === undefined) hidden.add(id);
    return found;
  };
  const listed = await listVisible(api, ids);
  // The list of a restricted user lacks public repositories, although some versions of Gitea let this user read them.
  const unlisted = listed === undefined || person.isRestricted ? ids.filter((id) => !listed?.has(id)) : [];
  const single = await Promise.all(
    unlisted.map((id) => probe(id, () => api.get(`/repositories/${id}`, Visible))),
  );
  const readable = [...(listed?.values() ?? []), ...single.filter((each) => each !== undefined)].filter(
    showsCodeAndHasIssues,
  );

  const doubtful = readable.length === 0 ? new Set() : organizationsHidingIssues(await readTeams(api));
  await Promise.all(
    readable
      .filter(({ owner, permissions }) => !permissions.admin && doubtful.has(owner.id))
      .map(({ id, full_name: name }) =>
        probe(id, () => api.send('GET', `/repos/${encodePath(name)}/issues/pinned`)),
      ),
  );
  const open = readable.filter(({ id }) => !hidden.has(id));
  return {
    mayPush: new Map(open.map(({ id, permissions, archived }) => [id, permissions.push && !archived])),
    hidden: [...[...skipped].filter((id) => hidden.has(id)), ...hidden.difference(skipped)],
  };
}

/** An administrator of the repository can turn its issues on again. */
function showsCodeAndHasIssues({
  permissions,
  has_issues: hasIssues,
  external_tracker: tracker,
}: Visible): boolean {
  return permissions.pull && (permissions.admin || (hasIssues && !tracker));
}

/** Reads the list of all repositories that the person sees. Undefined when a request for each id is less work for Gitea. */
async function listVisible(api: Api, ids: readonly number[]): Promise<Map<number, Visible> | undefined> {
  if (ids.length <= SINGLE_READS_MAX) return undefined;
  const readPage = async (page: number) => {
    const response = await api.send('GET', pagePath('/repos/search', page, { sort: 'id', order: 'asc' }));
    const { data } = parse(z.object({ data: Entries }), response);
    return { data, total: Number(response.headers['x-total-count']) };
  };
  const first = await readPage(1);
  if (first.data.length === 0) return new Map();
  if (!(first.total <= ids.length * LISTED_PER_SINGLE_READ)) return undefined;
  const length = Math.ceil(first.total / first.data.length) - 1;
  const others = await Promise.all(Array.from({ length }, (_, index) => readPage(index + 2)));
  const wanted = new Set(ids);
  const entries = [first, ...others].flatMap(({ data }) => data);
  const visible = api.readable('/repos/search', entries, Visible).filter(({ id }) => wanted.has(id));
  return new Map(visible.map((each) => [each.id, each]));
}

/** A team that cannot be read must fail the whole read, because it may be the one that hides issues. */
async function readTeams(api: Api): Promise<Team[]> {
  const teams: Team[] = [];
  for await (const { response } of api.pages('/user/teams'))
    teams.push(...parse(orElse(z.array(Team), []), response));
  return teams;
}

/** Only a team can give the code of a repository without its issues. */
function organizationsHidingIssues(teams: readonly Team[]): Set<number> {
  const reads = ({ units_map: units }: Team, unit: string) => (units[unit] ?? 'none') !== 'none';
  const ids = (some: readonly Team[]) => new Set(some.map(({ organization }) => organization.id));
  const hiding = teams.filter((team) => reads(team, 'repo.code') && !reads(team, 'repo.issues'));
  const showing = teams.filter((team) => team.includes_all_repositories && reads(team, 'repo.issues'));
  return ids(hiding).difference(ids(showing));
}
