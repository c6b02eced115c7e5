import { type HandlerOf } from '@whoosh/bus';
import { CallError, councils, principalName } from '@whoosh/contracts';
import { assert } from '@whoosh/stdx';
import { type InputOf } from '../domain/input.ts';
import { type Parts } from '../parts.ts';
import { artifactView } from '../store/view.ts';
import { applyCall } from './apply-call.ts';

export function castVote(deps: Parts): HandlerOf<typeof councils.castVote> {
  return async (request, ctx) => {
    const { principal } = ctx;
    if (principal?.kind !== 'agent') throw new CallError('permission_denied', 'Only agents may vote.');
    const { council_id: councilId, artifact_id: artifactId, vote, reason = null } = request;
    const input: InputOf<'vote'> = {
      kind: 'vote',
      at: deps.clock.now(),
      by: principalName(ctx),
      artifactId,
      agentId: principal.id,
      vote,
      reason,
      beat: deps.beats.now().barFrom,
    };
    const call = { contract: councils.castVote, request, ctx };
    return await applyCall(deps, call, { councilId, input }, (council) => {
      const artifact = council.artifacts.find(({ id }) => id === artifactId);
      assert(artifact !== undefined, 'the rules accept votes on existing artifacts only');
      return artifactView(council, artifact);
    });
  };
}
