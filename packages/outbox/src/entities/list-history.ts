import { type history, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { type OutboxService, readHistory } from '../index.ts';

type Call = typeof history.listMonitorHistory;

export interface ListHistoryOptions {
  readonly db: Connection;
  readonly service: OutboxService;
  /** Finds the entity with this id and the entities that belong to it, each with a name for people. With `repositoryIds`, only those of these repositories. */
  readonly findEntities: (
    id: string,
    repositoryIds: readonly string[] | undefined,
  ) => Promise<readonly { readonly id: string; readonly name: string }[]>;
}

/** Serves the stored changes of the entities of one service. */
export function listHistory({ db, service, findEntities }: ListHistoryOptions) {
  return async ({
    id,
    limit,
    cursor,
    repository_ids: repositoryIds,
  }: RequestOf<Call>): Promise<ReplyOf<Call>> => {
    const names = new Map((await findEntities(id, repositoryIds)).map((entity) => [entity.id, entity.name]));
    const rows = await readHistory(db, service, [...names.keys()], { limit: limit + 1, before: cursor });
    const items = rows.slice(0, limit).map(({ entityType, entityId, at, input, ...row }) => ({
      ...row,
      input: (input as { type?: string } | null)?.type,
      entity: entityType,
      id: entityId,
      name: names.get(entityId) ?? entityId,
      at: at.toISOString(),
    }));
    return { items, next_cursor: rows.length > limit ? (items.at(-1)?.hlc ?? null) : null };
  };
}
