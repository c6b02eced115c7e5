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
  const open = artifacts.filter((artifact) => !artifact.ratified);
  if (phase === 'critique') return open.map(({ kind }) => kind);
  if (phase === 'vote') {
    const lacksVote = ({ votes_yes: yes, votes_no: no, voted, problems = [] }: councils.ArtifactView) =>
      problems.length === 0 && (voted === undefined ? yes + no < voters.length : !voted.includes(role));
    return isVoter(council, role)
      ? open.filter((one) => lacksVote(one) && !isSettled(council, one)).map(({ kind }) => kind)
      : [];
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

/** An unchanged document keeps the majority of an earlier council. */
function isSettled({ core_agents: voters }: councils.CouncilView, version: councils.ArtifactView): boolean {
  return version.ratified || (version.is_unchanged === true && version.votes_yes * 2 > voters.length);
}

/** The versions that are new to this member, and need a majority. */
export function unjudgedVersions(council: councils.CouncilView, role: string): councils.ArtifactView[] {
  return council.artifacts.filter((one) => !isSettled(council, one) && one.voted?.includes(role) !== true);
}

/** The member whose own work depends most on a document. */
const CRITICS: Readonly<Record<ArtifactKind, string>> = {
  kickoff_manifest: 'eng-lead',
  seminal_decision_record: 'qa-lead',
  scaffold_plan: 'qa-lead',
  gate_tests: 'eng-lead',
};

/** In a further council, one core member criticises each changed document. An optional member is there because a person has asked for it. */
export function isCritic(
  council: councils.CouncilView,
  role: string,
  kinds: readonly ArtifactKind[],
): boolean {
  return kinds.some((kind) => CRITICS[kind] === role || !isVoter(council, role));
}

export function isVoter({ core_agents: voters }: councils.CouncilView, role: string): boolean {
  return voters.some((seat) => seat.role === role);
}

export function holdsSeat(council: councils.CouncilView, role: string, agentId: string): boolean {
  return [...council.core_agents, ...council.optional_agents].some(
    (seat) => seat.role === role && seat.agent_id === agentId && seat.status === 'claimed',
  );
}
