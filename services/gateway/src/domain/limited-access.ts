import { type RepositoryRight } from './rights.ts';

/** The entities that belong to one repository and that a path can name. */
export type EntityKind = 'repository' | 'task' | 'council' | 'team' | 'agent' | 'deployment' | 'run';

/**
 * What a route allows a caller who is limited to repositories.
 *
 * - `refused`: 403.
 * - `open`: the reply tells nothing about other repositories.
 * - `filtered`: the request has the fields of `RepositoryFilter`, and the gateway sets them.
 * - `read`: the first path parameter names an entity of this kind. An entity of another repository gets 404. A brief is a task.
 * - `write`: the same, and 403 without write access. The role that the route needs otherwise does not count.
 */
export type LimitedAccess =
  | 'refused'
  | 'open'
  | 'filtered'
  | { readonly read: EntityKind }
  | {
      readonly write: EntityKind;
      /** Returns why only an administrator may make this request, or undefined. */
      readonly refuse?: (request: never) => string | undefined;
    };

export type Repositories = ReadonlyMap<string, RepositoryRight>;

export const LIMITED_REFUSAL =
  'Your access is limited to your repositories, and does not include this request. Ask an administrator.';

export function readOnlyRefusal({ name }: RepositoryRight): string {
  return `You may only read ${name}. You need write access to start, stop or retry its work, or to reply to its agents.`;
}

/** The ids for the field `repository_ids`: the caller's repositories, or those of them that it has asked for. */
export function allowedIds(repositories: Repositories, wanted: readonly string[] | undefined): string[] {
  return wanted?.filter((id) => repositories.has(id)) ?? [...repositories.keys()];
}

export function isSameAccess(before: Repositories, after: Repositories): boolean {
  if (before === after) return true;
  return (
    before.size === after.size &&
    [...before.values()].every(({ id, mayWrite }) => after.get(id)?.mayWrite === mayWrite)
  );
}

/** The sentence for the API description. */
export function describeLimitedAccess(access: LimitedAccess = 'refused'): string {
  const caller = 'A caller who is limited to repositories';
  if (access === 'refused') return `${caller} gets 403.`;
  if (access === 'open') return `${caller} may use it.`;
  if (access === 'filtered') return `${caller} gets only what belongs to them.`;
  if ('read' in access) return `${caller} gets 404 for what does not belong to them.`;
  return `${caller} may use it with write access to the repository. It gets 403 with read access, and 404 without access.`;
}
