import { type HandlerOf } from '@whoosh/bus';
import { CallError, type councils } from '@whoosh/contracts';
import { type Parts } from '../parts.ts';
import * as councilStore from '../store/councils.ts';
import * as queries from '../store/queries.ts';
import { artifactView } from '../store/view.ts';

/** One version of an artifact with its content. */
export function getArtifact({ db }: Parts): HandlerOf<typeof councils.getArtifact> {
  return async (request) => {
    const council = await councilStore.read(db, request.council_id);
    const artifact = council.artifacts.find(({ id }) => id === request.artifact_id);
    const content = artifact && (await queries.content(db, artifact.id));
    if (artifact === undefined || content === undefined) {
      throw new CallError('not_found', `Council ${council.id} has no artifact ${request.artifact_id}.`);
    }
    return { ...artifactView(council, artifact), content };
  };
}
