/** A source of upkeep in one repository, and what holds it back. */
import { type upkeep } from '@whoosh/contracts';
import { type UpkeepRules, watchingSources } from '@whoosh/repository-rules';
import { type Instant } from '@whoosh/stdx';

export interface Memory {
  /** Names the issue of a schedule, and when the search for it begins. */
  readonly key: string;
  readonly since: Instant;
  readonly issue?: number | undefined;
  /** The expression and the time zone from which `nextAt` follows. */
  readonly timing?: string;
  /** What is probably a mistake in that timing. */
  readonly notices?: readonly string[];
  readonly nextAt?: Instant | undefined;
  /** The tip of the default branch when the source was turned on. It starts no work. */
  readonly oldCommit?: string;
  readonly goodCommit?: string;
  readonly tip?: SeenCommit;
  /** CI can still fail on these commits before the tip, and WHOOSH has checked neither them nor a later one. */
  readonly earlier?: readonly EarlierCommit[];
  /** Changes of pull requests are noted for this source. `listed`: those that were open before it are known. */
  readonly pulls?: 'noted' | 'listed';
  /** The runs of the last day for authors without write access. */
  readonly outsiders?: readonly OutsiderRun[];
}

export interface SeenCommit {
  readonly commit: string;
  readonly since: Instant;
}

export interface EarlierCommit extends SeenCommit {
  /** When to read its CI again. Null means that CI has failed. */
  readonly dueAt: Instant | null;
}

export interface OutsiderRun {
  readonly author: number;
  readonly cause: string;
  readonly at: Instant;
}

export type Wait =
  | 'isolation'
  | 'untrusted_code'
  | 'orchestrator'
  | 'budget'
  | 'queue'
  | 'pull_requests'
  | 'last_run'
  | 'other_work';

export type Pause = 'person' | 'failures' | 'issue_closed';

export interface Source {
  readonly repositoryId: string;
  readonly name: string;
  /** Null while `.whoosh.yaml` does not name it. */
  readonly memory: Memory | null;
  readonly wait: Wait | null;
  readonly pause: Pause | null;
  readonly pausedBy: string | null;
  readonly resumedAt: Instant | null;
  /** A person has asked for one run now. */
  readonly isRequested: boolean;
  /** A person has resumed a schedule whose issue is closed. */
  readonly mayReopen: boolean;
}

export function sourceNames(rules: UpkeepRules | null): string[] {
  if (rules === null) return [];
  return [...watchingSources(rules), ...rules.schedules.map(({ name }) => name)];
}

export interface Conditions {
  /** Undefined when the orchestrator does not answer. */
  readonly installation: { is_isolated: boolean; budget: NonNullable<upkeep.Overview['budget']> } | undefined;
  readonly allowsUnisolated: boolean;
}

/** Why no code of the repository may run. */
export function waitOfCode({ installation, allowsUnisolated }: Conditions): Wait | undefined {
  if (installation === undefined) return 'orchestrator';
  return installation.is_isolated || allowsUnisolated ? undefined : 'isolation';
}

export interface Load {
  /** The pull requests of upkeep that are open or in work. */
  readonly working: number;
  readonly workingMax: number;
  /** Whether any task waits for a free slot. */
  readonly hasQueue: boolean;
}

/** Why no agent may start. */
export function waitOfAgent(conditions: Conditions, load: Load): Wait | undefined {
  const { spent_usd: spent = 0, limit_usd: limit } = conditions.installation?.budget ?? {};
  const wait = waitOfCode(conditions);
  if (wait !== undefined) return wait;
  if (spent >= (limit ?? Infinity)) return 'budget';
  if (load.working >= load.workingMax) return 'pull_requests';
  return load.hasQueue ? 'queue' : undefined;
}
