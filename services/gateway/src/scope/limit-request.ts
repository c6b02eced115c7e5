import { CallError } from '@whoosh/contracts';
import {
  allowedIds,
  type EntityKind,
  LIMITED_REFUSAL,
  readOnlyRefusal,
  type Repositories,
} from '../domain/limited-access.ts';
import { type RouteOptions } from '../routes/route.ts';
import { type RepositoryFinder } from './repository-finder.ts';

type Input = Readonly<Record<string, unknown>>;

/** An entity of another repository gets the same error as one that does not exist. */
export function notFound(kind: EntityKind): CallError {
  return new CallError('not_found', `This ${kind} does not exist, or you have no access to it.`);
}

/** Returns the request of a caller who is limited to `repositories`, as the service should get it. Throws 403 or 404. */
export async function limitRequest(
  { limited = 'refused', params = {} }: Pick<RouteOptions, 'limited' | 'params'>,
  input: Input,
  repositories: Repositories,
  finder: Pick<RepositoryFinder, 'find'>,
): Promise<Input> {
  if (limited === 'refused') throw new CallError('permission_denied', LIMITED_REFUSAL);
  if (limited === 'open') return input;
  if (limited === 'filtered') {
    const wanted = input['repository_ids'] as string[] | undefined;
    return { ...input, repository_ids: allowedIds(repositories, wanted) };
  }
  const kind = 'read' in limited ? limited.read : limited.write;
  const [field = 'id'] = Object.values(params);
  const right = repositories.get((await finder.find({ kind, id: String(input[field]) })) ?? '');
  if (right === undefined) throw notFound(kind);
  if ('read' in limited) return input;
  const refusal = right.mayWrite ? limited.refuse?.(input as never) : readOnlyRefusal(right);
  if (refusal !== undefined) throw new CallError('permission_denied', refusal);
  return input;
}
