import { type HandlerOf } from '@whoosh/bus';
import { type councils } from '@whoosh/contracts';
import { type Parts } from '../parts.ts';
import * as councilStore from '../store/councils.ts';
import * as queries from '../store/queries.ts';
import { artifactView } from '../store/view.ts';

export function listArtifacts({ db }: Parts): HandlerOf<typeof councils.listArtifacts> {
  return async (request) => {
    const council = await councilStore.read(db, request.council_id);
    const { items: page, nextCursor } = await queries.artifactIds(db, council.id, request);
    const items = page.flatMap(({ id }) => {
      const artifact = council.artifacts.find((one) => one.id === id);
      return artifact === undefined ? [] : [artifactView(council, artifact)];
    });
    return { items, next_cursor: nextCursor };
  };
}
