import { type CallContext } from '@whoosh/bus';
import { CallError, councils, principalName, type RequestOf } from '@whoosh/contracts';
import { assert, type Clock } from '@whoosh/stdx';
import { type BeatSource } from '../backbeat/beat-source.ts';
import { type InputOf } from '../domain/input.ts';
import { artifactView } from '../store/view.ts';
import { applyCall, type CouncilCallDependencies } from './apply-call.ts';

interface VoteDependencies extends CouncilCallDependencies {
  readonly beats: BeatSource;
  readonly clock: Clock;
}

type Request = RequestOf<typeof councils.castVote>;

export function castVote(deps: VoteDependencies) {
  return async (request: Request, ctx: CallContext): Promise<councils.ArtifactView> => {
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
