/** Who may add which artifact, and when. */
import { ucxlAddress } from '@whoosh/contracts';
import { drafterVotes } from './carried-votes.ts';
import {
  type Artifact,
  type ArtifactKind,
  type Council,
  newestOf,
  phaseKey,
  type Seat,
  seatHeldBy,
  seatOf,
  VERSIONS_MAX,
  withVotes,
} from './council.ts';
import { type CoreRole } from './core-seats.ts';
import { type InputOf } from './input.ts';
import {
  accepted,
  type CouncilStep,
  rejected,
  type Rejected,
  rejectionIfEnded,
  transition,
  unchanged,
} from './transitions.ts';

/** The seat that writes each artifact. */
export const RESPONSIBLE_ROLE: Readonly<Record<ArtifactKind, CoreRole>> = {
  kickoff_manifest: 'product-manager',
  seminal_decision_record: 'eng-lead',
  scaffold_plan: 'eng-lead',
  gate_tests: 'qa-lead',
};

/** The existing version with the same content. */
export function sameArtifact(
  council: Council,
  { artifactKind, sha256 }: Pick<InputOf<'artifact'>, 'artifactKind' | 'sha256'>,
): Artifact | undefined {
  return council.artifacts.find((known) => known.kind === artifactKind && known.sha256 === sha256);
}

/** Adds a new version. Content that exists already changes nothing. */
export function addArtifact(council: Council, input: InputOf<'artifact'>): CouncilStep {
  const author = authorSeat(council, input);
  if ('rejected' in author) return author;
  if (sameArtifact(council, input)) return unchanged(council);
  const rejection = rejectionIfEnded(council) ?? rejectedByRound(council, input);
  if (rejection) return rejection;
  const { at, artifactKind, id, mediaType, sha256, bytes, path } = input;
  const authorAgentId = author.agentId ?? '';
  const version = (newestOf(council, artifactKind)?.version ?? 0) + 1;
  const artifact: Artifact = {
    id,
    kind: artifactKind,
    version,
    mediaType,
    sha256,
    bytes,
    path,
    ucxlAddress: ucxlAddress({
      agent: authorAgentId,
      role: author.role,
      project: council.projectName,
      task: council.taskId,
      path,
    }),
    authorAgentId,
    authorRole: author.role,
    ratified: false,
    problems: input.problems?.[artifactKind] ?? [],
    addedIn: council.round && phaseKey(council.round),
    createdAt: at,
    ...(input.content !== undefined && { content: input.content }),
  };
  const reason = `${author.role} added ${artifactKind}, version ${version}`;
  const artifacts = [...council.artifacts.map((other) => withProblems(council, other, input)), artifact];
  const carried = (input.carriedVotes ?? []).map((vote) => ({
    ...vote,
    artifactId: id,
    // The clocks of two replicas can differ.
    castAt: Math.min(vote.castAt, council.createdAt - 1),
  }));
  const votes = withVotes(
    { ...council, votes: [...council.votes, ...carried] },
    drafterVotes(council, artifact),
  );
  return accepted(transition(council, 'artifact_added', { artifacts, votes }, { at, reason }));
}

/** A new manifest can break the steps or the tests, or repair them. A ratified version that gets a problem is open again. */
function withProblems(council: Council, other: Artifact, input: InputOf<'artifact'>): Artifact {
  const problems = input.problems?.[other.kind];
  const isCompared = other.kind !== input.artifactKind && other === newestOf(council, other.kind);
  if (!isCompared || problems === undefined || problems.join('\n') === other.problems.join('\n'))
    return other;
  return { ...other, problems, ratified: other.ratified && problems.length === 0 };
}

/** The seat of the author. For an admin this is the seat that is responsible for the artifact. */
function authorSeat(council: Council, { agentId, artifactKind }: InputOf<'artifact'>): Seat | Rejected {
  const role = RESPONSIBLE_ROLE[artifactKind];
  if (agentId === null) {
    const seat = seatOf(council, role);
    if (seat?.agentId !== null && seat !== undefined) return seat;
    return rejected(
      'failed_precondition',
      `${artifactKind} belongs to the seat ${role}, which no agent holds yet.`,
    );
  }
  const seat = council.seats.find((one) => one.agentId === agentId && one.role === role);
  if (seat) return seat;
  const held = seatHeldBy(council, agentId);
  return rejected('permission_denied', `Only the holder of the seat ${role} may add ${artifactKind}.`, {
    role,
    ...(held && { holds: held.role }),
  });
}

/** A ratified version stays. In the phase `vote`, no version can be replaced. */
function rejectedByRound(council: Council, { artifactKind }: InputOf<'artifact'>): Rejected | undefined {
  const newest = newestOf(council, artifactKind);
  if (council.round === null) {
    return rejected('failed_precondition', 'The council is still forming.', { status: council.status });
  }
  if (newest?.ratified) {
    return rejected('failed_precondition', `${artifactKind} is ratified.`, { artifact_id: newest.id });
  }
  if (council.round.phase === 'vote' && newest) {
    return rejected('failed_precondition', `The council is voting on ${artifactKind}.`, { phase: 'vote' });
  }
  if (newest && newest.version >= VERSIONS_MAX) {
    return rejected('failed_precondition', `${artifactKind} has the maximum of ${VERSIONS_MAX} versions.`);
  }
  return undefined;
}
