/** What a person may do in repositories. Every request has the person's own token, so Gitea decides. */
import * as z from 'zod';
import { type Person, type PersonAccess } from '../../sign-in.ts';
import { Flag, orElse, UserDocument } from '../documents.ts';
import { encodePath } from '../domain/address.ts';
import { type Api, Entries, pagePath, parse } from '../http/api.ts';
import { recover } from '../http/errors.ts';

/** Of the repositories whose issues were hidden, one read asks again for this many. */
const RECHECKS_MAX = 20;

const Account = z
  .object({ login: z.string(), is_admin: Flag })
  .transform(({ login, is_admin: isAdmin }): Person => ({ login, isAdmin }));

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

export async function readAccess(
  api: Api,
  ids: readonly number[],
  before?: PersonAccess,
): Promise<PersonAccess> {
  const readable = (await readVisible(api, ids)).filter(
    // An administrator of the repository can turn its issues on again.
    ({ permissions, has_issues: hasIssues, external_tracker: tracker }) =>
      permissions.pull && (permissions.admin || (hasIssues && !tracker)),
  );
  const doubtful = readable.length === 0 ? new Set() : organizationsHidingIssues(await readTeams(api));
  const unsure = readable.filter(({ owner, permissions }) => !permissions.admin && doubtful.has(owner.id));
  const unsureIds = new Set(unsure.map(({ id }) => id));
  const stillHidden = (before?.withoutIssues ?? []).filter((id) => unsureIds.has(id)).slice(RECHECKS_MAX);
  const hidden = new Set(stillHidden);
  await Promise.all(
    unsure
      .filter(({ id }) => !hidden.has(id))
      .map(async ({ id, full_name: name }) => {
        const path = `/repos/${encodePath(name)}/issues/pinned`;
        const response = await api.send('GET', path).catch(recover(undefined, 'forbidden', 'not_found'));
        if (response === undefined) hidden.add(id);
      }),
  );
  const open = readable.filter(({ id }) => !hidden.has(id));
  return {
    mayPush: new Map(open.map(({ id, permissions, archived }) => [id, permissions.push && !archived])),
    withoutIssues: [...hidden],
  };
}

/** Lists what the person sees, or asks for each repository, whichever is less work for Gitea. */
async function readVisible(api: Api, ids: readonly number[]): Promise<Visible[]> {
  const readEach = async () => {
    const found = ids.map((id) =>
      api.get(`/repositories/${id}`, Visible).catch(recover(undefined, 'forbidden', 'not_found')),
    );
    return (await Promise.all(found)).filter((each) => each !== undefined);
  };
  if (ids.length <= SINGLE_READS_MAX) return readEach();
  const readPage = async (page: number) => {
    const response = await api.send('GET', pagePath('/repos/search', page, { sort: 'id', order: 'asc' }));
    const { data } = parse(z.object({ data: Entries }), response);
    return { data, total: Number(response.headers['x-total-count']) };
  };
  const first = await readPage(1);
  if (first.data.length === 0) return [];
  if (!(first.total <= ids.length * LISTED_PER_SINGLE_READ)) return readEach();
  const length = Math.ceil(first.total / first.data.length) - 1;
  const others = await Promise.all(Array.from({ length }, (_, index) => readPage(index + 2)));
  const wanted = new Set(ids);
  const entries = [first, ...others].flatMap(({ data }) => data);
  return api.readable('/repos/search', entries, Visible).filter(({ id }) => wanted.has(id));
}

const SINGLE_READS_MAX = 10;
/** A request for one repository costs about as much as this many entries of a list. */
const LISTED_PER_SINGLE_READ = 4;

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
