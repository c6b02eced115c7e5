import { type CallContext, type HandlerOf } from '@whoosh/bus';
import { CallError, councils, principalName } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { assert, sha256Hex } from '@whoosh/stdx';
import { type Transaction } from 'kysely';
import { sameArtifact } from '../domain/artifacts.ts';
import { type InputOf } from '../domain/input.ts';
import { problemsOf } from '../domain/problems.ts';
import { noteNewQuestion } from '../jobs/question.ts';
import { type Parts } from '../parts.ts';
import * as councilStore from '../store/councils.ts';
import { artifactView } from '../store/view.ts';
import { applyCall } from './apply-call.ts';
import { checkedBytes } from './checked-bytes.ts';

/** The path of an artifact whose author gives none. */
const DEFAULT_PATHS = {
  kickoff_manifest: 'council/kickoff-manifest',
  seminal_decision_record: 'council/seminal-decision-record',
  scaffold_plan: 'council/scaffold-plan',
  gate_tests: 'council/gate-tests',
} as const;

export function addArtifact(deps: Parts): HandlerOf<typeof councils.addArtifact> {
  return async (request, ctx) => {
    const { council_id: councilId, kind, content } = request;
    const input: InputOf<'artifact'> = {
      kind: 'artifact',
      at: deps.clock.now(),
      by: principalName(ctx),
      id: deps.newId(),
      artifactKind: kind,
      mediaType: request.media_type,
      sha256: sha256Hex(content),
      bytes: checkedBytes(content),
      path: request.path ?? DEFAULT_PATHS[kind],
      content,
      agentId: authorOf(ctx),
      beat: deps.beats.now().barFrom,
    };
    if (kind === 'kickoff_manifest') await noteNewQuestion(deps, councilId);
    // Without the lock, two authors could each be validated against the other's earlier version.
    const complete = async (trx: Transaction<DB>) => {
      await councilStore.lock(trx, councilId);
      const others = await councilStore.newestContents(trx, councilId);
      const carriedVotes = await councilStore.findCarriedVotes(trx, councilId, kind, content);
      return { ...input, carriedVotes, problems: problemsOf({ ...others, [kind]: content }) };
    };
    const call = { contract: councils.addArtifact, request, ctx };
    return await applyCall(deps, call, { councilId, input, complete }, (council) => {
      const artifact = sameArtifact(council, input);
      assert(artifact !== undefined, 'the council has the artifact that it accepted');
      return artifactView(council, artifact);
    });
  };
}

/** The agent's id. Null for an administrator, who adds the artifact for the responsible seat. */
function authorOf({ principal }: CallContext): string | null {
  if (principal?.kind === 'agent') return principal.id;
  if (principal?.role === 'admin') return null;
  throw new CallError('permission_denied', 'Only members of the council and administrators add artifacts.');
}
