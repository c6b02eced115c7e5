/**
 * The states of a monitored repository: pending → initial_scan → active. A repository in `error` is read again by itself. A person
 * can disable or remove it.
 */
import { repositories, type Change, type EventContract } from '@whoosh/contracts';
import { type Repository as ForgeView } from '@whoosh/forge';
import { unreachable, type Instant } from '@whoosh/stdx';

type View = repositories.RepositoryView;
export type RepositoryStatus = View['sync_status'];

export interface GiteaRepository {
  readonly giteaId: number;
  readonly fullName: string;
  readonly owner: string;
  readonly name: string;
  readonly url: string;
  readonly defaultBranch: string;
}

export function toGiteaRepository({
  id,
  fullName,
  owner,
  name,
  url,
  defaultBranch,
}: ForgeView): GiteaRepository {
  return { giteaId: id, fullName, owner, name, url, defaultBranch };
}

/** What does not work although the repository can be read. The text of `setup` is the code of a cause. */
export type ProblemTopic = 'issues' | 'labels' | 'webhook' | 'work' | 'runner' | 'protection' | 'setup';

/** A request to read all issues, and how far it is. */
export interface Scan {
  readonly requestedAt: Instant | null;
  readonly startedAt: Instant | null;
  readonly issuesRead: number;
  readonly issuesTotal: number | null;
}
export const NO_SCAN: Scan = { requestedAt: null, startedAt: null, issuesRead: 0, issuesTotal: null };

/** The reason when Gitea returns 404 for the id of a repository. */
export const REPOSITORY_MISSING =
  'Gitea cannot find this repository. It was deleted, or the user of the token may not read it any more.';

/**
 * An administrator can hide a repository from WHOOSH for a while, for example by moving its user to another team. Only after this time, the
 * repository counts as deleted, and the work on its issues ends.
 */
export const REPOSITORY_MISSING_WAIT_MS = 60 * 60_000;

export interface Repository extends GiteaRepository {
  readonly id: string;
  readonly monitorIssues: boolean;
  readonly chorusLabelsOnly: boolean;
  readonly syncStatus: RepositoryStatus;
  readonly syncError: string | null;
  readonly syncFailures: number;
  readonly retryAt: Instant | null;
  /** When Gitea first returned 404 for it. Null while Gitea finds it. */
  readonly missingSince: Instant | null;
  readonly problems: Readonly<Partial<Record<ProblemTopic, string>>>;
  readonly scan: Scan;
  readonly webhook: View['webhook'];
  readonly webhookId: number | null;
  readonly webhookSecretSha256: string | null;
  readonly lastIssueSync: Instant | null;
  /** By Gitea's clock. Older assignments and mentions start nothing. Undefined until the monitor reads the repository. */
  readonly triggerEventsSince?: Instant | undefined;
  readonly lastSyncAt: Instant | null;
  readonly lastSweepAt: Instant | null;
  readonly removedAt: Instant | null;
  readonly revision: number;
  readonly createdAt: Instant;
  readonly updatedAt: Instant;
}

export type RepositoryInput =
  | {
      readonly type: 'added';
      readonly gitea: GiteaRepository;
      readonly newId: string;
      readonly monitorIssues: boolean;
      readonly chorusLabelsOnly: boolean;
      readonly by: string;
      readonly at: Instant;
    }
  /** Gitea has found the repository. */
  | { readonly type: 'scan_started'; readonly at: Instant }
  /** `complete`: read to its end; then an empty repository counts as found, too. */
  | {
      readonly type: 'content_seen';
      readonly chorusIssues: number;
      readonly issues: number;
      readonly complete: boolean;
      readonly at: Instant;
    }
  | { readonly type: 'failed'; readonly reason: string; readonly retryInMs: number; readonly at: Instant }
  /** `text` null: the problem is solved. */
  | {
      readonly type: 'problem';
      readonly topic: ProblemTopic;
      readonly text: string | null;
      readonly at: Instant;
    }
  /** The repository, or its default branch, has another name. */
  | { readonly type: 'renamed'; readonly gitea: GiteaRepository; readonly at: Instant }
  | {
      readonly type: 'settings';
      readonly monitorIssues?: boolean | undefined;
      readonly chorusLabelsOnly?: boolean | undefined;
      readonly enabled?: boolean | undefined;
      readonly by: string;
      readonly at: Instant;
    }
  | {
      readonly type: 'hook';
      readonly webhook: View['webhook'];
      readonly webhookId: number | null;
      readonly secretSha256: string | null;
      /** Why Gitea rejected the webhook. */
      readonly error?: string | undefined;
      readonly at: Instant;
    }
  | { readonly type: 'removed'; readonly by: string; readonly at: Instant };

export interface RepositoryStep {
  readonly repository: Repository;
  readonly event: EventContract<View & { change: Change }>;
  readonly change: Change;
}

const SELF = 'monitor';
const PROBLEM_CHARACTERS_MAX = 1_000;

/** Whether WHOOSH reads the issues of this repository, or tries to. */
export function isMonitored({
  removedAt,
  monitorIssues,
  syncStatus,
}: Pick<Repository, 'removedAt' | 'monitorIssues' | 'syncStatus'>): boolean {
  return removedAt === null && monitorIssues && syncStatus !== 'disabled';
}

/** Whether its issues can be read at present. After `pending` and `error`, a scan has to show it first. */
export function isReadable({ syncStatus }: Pick<Repository, 'syncStatus'>): boolean {
  return syncStatus === 'active' || syncStatus === 'initial_scan';
}

/** Whether nobody can work on the issues of this repository any more. */
export function isDeleted({ missingSince }: Pick<Repository, 'missingSince'>, now: Instant): boolean {
  return missingSince !== null && now - missingSince >= REPOSITORY_MISSING_WAIT_MS;
}

/** Whether a repository is still called as the monitor knows it. Work on issues begins at its default branch. */
export function hasSameNames(known: GiteaRepository, { fullName, defaultBranch }: GiteaRepository): boolean {
  return known.fullName === fullName && known.defaultBranch === defaultBranch;
}

export function stepRepository(
  before: Repository | undefined,
  input: RepositoryInput,
): RepositoryStep | undefined {
  if (input.type === 'added') return added(before, input);
  if (before === undefined) return undefined;
  const changed = (
    patch: Partial<Repository>,
    reason: string,
    by = SELF,
    event: RepositoryStep['event'] = repositories.repositoryChanged,
  ): RepositoryStep => {
    const repository = { ...before, ...patch, revision: before.revision + 1, updatedAt: input.at };
    return {
      repository,
      event,
      change: { from: before.syncStatus, to: repository.syncStatus, reason, by },
    };
  };
  switch (input.type) {
    case 'scan_started':
      if (before.syncStatus === 'pending')
        return changed({ syncStatus: 'initial_scan', missingSince: null }, 'the initial scan began');
      return before.missingSince === null ? undefined : changed({ missingSince: null }, 'found again');
    case 'content_seen': {
      const found = input.chorusIssues > 0 || (input.complete && input.issues === 0);
      if (before.syncStatus === 'disabled' || before.syncStatus === 'active') return undefined;
      if (found)
        return changed(
          { syncStatus: 'active', ...HEALTHY },
          input.issues === 0 ? 'scanned to its end: empty' : 'content was found',
        );
      return before.syncStatus === 'error'
        ? changed({ syncStatus: 'initial_scan', ...HEALTHY }, 'it can be read again')
        : undefined;
    }
    case 'failed': {
      if (before.syncStatus === 'disabled') return undefined;
      const patch = {
        syncStatus: 'error' as const,
        syncError: input.reason.slice(0, PROBLEM_CHARACTERS_MAX),
        syncFailures: before.syncFailures + 1,
        retryAt: input.at + input.retryInMs,
        missingSince: before.missingSince ?? (input.reason === REPOSITORY_MISSING ? input.at : null),
      };
      return changed(patch, input.reason, SELF, repositories.repositoryFailed);
    }
    case 'renamed': {
      const { fullName, defaultBranch } = input.gitea;
      if (hasSameNames(before, input.gitea)) return undefined;
      const reason =
        fullName === before.fullName
          ? `the default branch is ${defaultBranch} now`
          : `renamed from ${before.fullName}`;
      return changed({ ...input.gitea }, reason);
    }
    case 'settings':
      return onSettings(before, input, changed);
    case 'problem': {
      const { topic, text } = input;
      if ((before.problems[topic] ?? null) === text) return undefined;
      const problems = withProblem(before, topic, text);
      return changed({ problems }, text === null ? `${topic}: solved` : `${topic}: ${text}`);
    }
    case 'hook': {
      const { webhook, webhookId, secretSha256: webhookSecretSha256, error = null } = input;
      if (
        before.webhook === webhook &&
        before.webhookId === webhookId &&
        before.webhookSecretSha256 === webhookSecretSha256 &&
        (before.problems.webhook ?? null) === error
      )
        return undefined;
      const problems = withProblem(before, 'webhook', error);
      return changed({ webhook, webhookId, webhookSecretSha256, problems }, `webhook ${webhook}`);
    }
    case 'removed':
      return before.removedAt !== null
        ? undefined
        : changed(
            { removedAt: input.at, syncStatus: 'disabled' },
            'removed',
            input.by,
            repositories.repositoryRemoved,
          );
    default:
      return unreachable(input);
  }
}

function withProblem(
  { problems }: Repository,
  topic: ProblemTopic,
  text: string | null,
): Repository['problems'] {
  const { [topic]: _former, ...others } = problems;
  return text === null
    ? others
    : { ...others, [topic]: text.slice(0, PROBLEM_CHARACTERS_MAX).toWellFormed() };
}

const HEALTHY = { syncError: null, syncFailures: 0, retryAt: null, missingSince: null } as const;

function added(
  before: Repository | undefined,
  input: Extract<RepositoryInput, { type: 'added' }>,
): RepositoryStep | undefined {
  // A removed repository that is added again keeps its row, because its tasks refer to it.
  if (before !== undefined && before.removedAt === null) return undefined;
  const repository: Repository = {
    webhook: 'off',
    webhookId: null,
    webhookSecretSha256: null,
    lastIssueSync: null,
    lastSyncAt: null,
    lastSweepAt: null,
    createdAt: input.at,
    id: input.newId,
    ...before,
    ...input.gitea,
    ...HEALTHY,
    problems: {},
    scan: NO_SCAN,
    monitorIssues: input.monitorIssues,
    chorusLabelsOnly: input.chorusLabelsOnly,
    syncStatus: 'pending',
    removedAt: null,
    revision: (before?.revision ?? 0) + 1,
    updatedAt: input.at,
  };
  return {
    repository,
    event: repositories.repositoryAdded,
    change: { from: before?.syncStatus ?? null, to: 'pending', reason: 'added', by: input.by },
  };
}

function onSettings(
  before: Repository,
  input: Extract<RepositoryInput, { type: 'settings' }>,
  changed: (patch: Partial<Repository>, reason: string, by: string) => RepositoryStep,
): RepositoryStep | undefined {
  const monitorIssues = input.monitorIssues ?? before.monitorIssues;
  const chorusLabelsOnly = input.chorusLabelsOnly ?? before.chorusLabelsOnly;
  const wasEnabled = before.syncStatus !== 'disabled';
  const enabled = input.enabled ?? wasEnabled;
  if (
    monitorIssues === before.monitorIssues &&
    chorusLabelsOnly === before.chorusLabelsOnly &&
    enabled === wasEnabled
  )
    return undefined;
  const toggled: Partial<Repository> =
    enabled === wasEnabled
      ? {}
      : enabled
        ? { syncStatus: 'pending', ...HEALTHY }
        : { syncStatus: 'disabled', ...HEALTHY };
  // With the wider filter, a new scan finds the issues that were left out before.
  const widened =
    before.chorusLabelsOnly && !chorusLabelsOnly && enabled ? { syncStatus: 'pending' as const } : {};
  return changed({ monitorIssues, chorusLabelsOnly, ...widened, ...toggled }, 'settings changed', input.by);
}
