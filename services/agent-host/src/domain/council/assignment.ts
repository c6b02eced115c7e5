import { councils } from '@whoosh/contracts';
import { type ArtifactKind, AUTHORS } from './documents.ts';

/** What a member of a council does in the present phase. */
export interface Assignment {
  readonly phase: councils.RoundView['phase'];
  readonly round: number;
  /** The artifacts that it writes or votes on. */
  readonly kinds: readonly ArtifactKind[];
}

/** Undefined while the member waits for others. Optional members write and vote nothing, but they answer the critique. */
export function nextAssignment(council: councils.CouncilView, role: string): Assignment | undefined {
  if (council.status !== 'active' || council.round === null) return undefined;
  if (council.turn?.includes(role) === false) return undefined;
  const { phase, number: round } = council.round;
  const kinds = kindsOf(council, role, phase);
  return kinds.length > 0 || phase === 'critique' ? { phase, round, kinds } : undefined;
}

function kindsOf(council: councils.CouncilView, role: string, phase: Assignment['phase']): ArtifactKind[] {
  const { artifacts, core_agents: voters } = council;
  const open = artifacts.filter(({ ratified }) => !ratified);
  if (phase === 'critique') return open.map(({ kind }) => kind);
  if (phase === 'vote') {
    const lacksVote = ({ votes_yes: yes, votes_no: no, voted, problems = [] }: councils.ArtifactView) =>
      problems.length === 0 && (voted === undefined ? yes + no < voters.length : !voted.includes(role));
    return isVoter(council, role) ? open.filter(lacksVote).map(({ kind }) => kind) : [];
  }
  const own = AUTHORS.get(role) ?? [];
  const find = (kind: ArtifactKind) => artifacts.find((artifact) => artifact.kind === kind);
  // A council service of an earlier version names no turn, so the authors keep their order by themselves.
  const earlier = councils.ARTIFACT_KINDS.slice(
    0,
    councils.ARTIFACT_KINDS.indexOf(own[0] ?? 'kickoff_manifest'),
  );
  if (council.turn === undefined && phase === 'propose' && !earlier.every(find)) return [];
  return own.filter((kind) => find(kind)?.ratified !== true);
}

export function isVoter({ core_agents: voters }: councils.CouncilView, role: string): boolean {
  return voters.some((seat) => seat.role === role);
}

export function holdsSeat(council: councils.CouncilView, role: string, agentId: string): boolean {
  return [...council.core_agents, ...council.optional_agents].some(
    (seat) => seat.role === role && seat.agent_id === agentId && seat.status === 'claimed',
  );
}
