import * as z from 'zod';
import { Id } from '@whoosh/contracts';
import { type EntityKind } from '../../domain/limited-access.ts';

/** An entity whose repository decides who may see something. A `seat` is the deployment or assignment in the token of an agent. */
export interface Owner {
  readonly kind: EntityKind | 'seat';
  readonly id: string;
}

/** For each noun of an event: the field of its data that leads to the repository. Other events belong to no repository. */
const OWNER_FIELDS = new Map<string, readonly [field: string, kind: Owner['kind']]>([
  ['repository', ['id', 'repository']],
  ['issue', ['repository_id', 'repository']],
  ['pull_request', ['repository_id', 'repository']],
  ['task', ['repository_id', 'repository']],
  ['brief', ['repository_id', 'repository']],
  ['council', ['task_id', 'task']],
  ['team', ['task_id', 'task']],
  ['assignment', ['task_id', 'task']],
  ['deployment', ['id', 'deployment']],
  ['agent', ['deployment_id', 'deployment']],
]);

const Event = z.object({ type: z.string(), data: z.record(z.string(), z.unknown()) });

/** Returns undefined for an event that belongs to no repository, or that this version does not know. */
export function eventOwner(body: unknown): Owner | undefined {
  const { data: event } = Event.safeParse(body);
  const [, noun = ''] = event?.type.split('.') ?? [];
  const rule = OWNER_FIELDS.get(noun);
  if (event === undefined || rule === undefined) return undefined;
  const [field, kind] = rule;
  // The event `pushed` has no view of the repository.
  const { data: id } = Id.safeParse(event.data[field] ?? event.data['repository_id']);
  return id === undefined ? undefined : { kind, id };
}
