/** Reads the issue again, and makes the checks that a trigger event in Gitea gets. */
import { CallError, type tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type ForgeRepository, type Issue } from '@whoosh/forge';
import { pullNotes } from '../../intake/trigger-events/domain/trigger-event-text.ts';
import {
  checkRepository,
  type ReaderDeps,
  readOnce,
  type RepositoryReader,
} from '../../intake/triggers/check-repository.ts';
import * as issueTextStore from '../../intake/issue-text-store.ts';
import { isMonitored, type Repository } from '../../repositories/domain/repository.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { waitingText } from '../../tasks/domain/blockers.ts';
import { type Content } from '../../tasks/domain/content.ts';
import { type Requester } from '../../tasks/domain/requester.ts';
import { plainReason } from '../../tasks/domain/task-reading.ts';
import { type Task } from '../../tasks/domain/task.ts';
import { describeObstacle } from '../../tasks/domain/trigger-text.ts';
import { type Trigger } from '../../tasks/domain/trigger.ts';
import { type IssueReading, toReading } from '../../tasks/issue-content.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as workStore from '../../tasks/work-store.ts';
import {
  BRIEF_WITHOUT_LABEL,
  isSameOrder,
  ISSUE_CLOSED,
  repeatedRequest,
  TEXT_CHANGED,
} from './domain/retry.ts';
import { withEarlierResults } from '../../tasks/earlier-results.ts';

export type PrepareDeps = ReaderDeps & Shared;

export interface PreparedRetry {
  readonly content: Content;
  readonly trigger: Trigger;
}

export function refused(reason: string): CallError {
  return new CallError('failed_precondition', `No new attempt starts. ${reason}`);
}

/** Rejects with `failed_precondition` when no attempt may start. */
export async function prepareRetry(
  deps: PrepareDeps,
  task: Task,
  requester: Requester,
): Promise<PreparedRetry> {
  const repository = await repositoryStore.get(deps.db, task.repositoryId ?? '');
  const accepted = await readAccepted(deps, repository, task.number ?? 0, task);
  return prepareTrigger(deps, accepted, task, repeatedRequest(task, accepted.content, requester), requester);
}

export function asResult(error: unknown): CallError {
  if (error instanceof CallError) return error;
  throw error;
}

/** An open issue whose text agents may get. */
interface Accepted extends IssueReading {
  readonly repository: Repository;
  readonly read: RepositoryReader;
  readonly issue: Issue;
  readonly kind: 'brief' | 'work';
  readonly isAuthorTrusted: boolean;
}

export async function readAccepted(
  deps: PrepareDeps,
  repository: Repository,
  number: number,
  task: Task | undefined,
): Promise<Accepted> {
  if (!isMonitored(repository))
    throw refused(`WHOOSH does not monitor ${repository.fullName}. An administrator can enable it.`);
  const read = readOnce(deps, repository.giteaId);
  const issue = await read.remote.issues.find(number);
  if (issue === undefined)
    throw refused(task ? 'Its issue was deleted. Open a new one.' : `There is no issue ${number}.`);
  if (issue.state === 'closed') throw refused(ISSUE_CLOSED);
  const reading = toReading(issue, repository);
  const { needsCouncil } = workRules(task);
  const kind = needsCouncil ? 'brief' : 'work';
  if (workRules(reading.content).needsCouncil !== needsCouncil)
    throw refused(needsCouncil ? BRIEF_WITHOUT_LABEL : 'Its issue is a Design Brief now.');
  const isAuthorTrusted = await isTrusted(deps, repository, issue);
  if (!isAuthorTrusted && !(await hasSameText(deps, repository, task, reading))) throw refused(TEXT_CHANGED);
  return { ...reading, repository, read, issue, kind, isAuthorTrusted };
}

export async function prepareTrigger(
  deps: PrepareDeps,
  { repository, read, issue, kind, content, text, isAuthorTrusted }: Accepted,
  task: Task | undefined,
  request: tasks.TaskRequest,
  requester: Requester,
): Promise<PreparedRetry> {
  const { remote } = read;
  const timeline = await remote.issues.getTimeline(issue.number);
  // Earlier labels and comments belong to this attempt, and start no further one.
  const entry = Math.max(timeline.newestEntry, task?.triggerEntry ?? 0);
  const given = { label: '', entry, at: deps.clock.now() };
  const trigger: Trigger = { kind, refused: null, given, text, request, requester };
  if (request.pull !== undefined) return onPull(remote, { content, trigger }, request, isAuthorTrusted);
  const asked = { taskId: task?.id, isStep: task?.step !== undefined, at: given.at };
  if (!workRules(request).opensPullRequest)
    return { content, trigger: await withEarlierResults(deps.db, trigger, asked) };
  const blockers = timeline.hasDependencies ? await remote.issues.listBlockers(issue.number) : [];
  if (blockers.length > 0)
    throw refused(
      `${plainReason(waitingText(blockers, repository.giteaId)).split('. ')[0]}. Close each blocker first.`,
    );
  const checked = await checkRepository(read, trigger, content, timeline.closedBy);
  if (checked.kind !== 'other')
    return { content, trigger: await withEarlierResults(deps.db, checked, asked) };
  throw refused(
    describeObstacle(checked) ??
      `#${checked.otherPullRequest} already closes this issue. Close that pull request first.`,
  );
}

/** Only users with write access and the author can edit an issue. */
async function isTrusted(
  { access }: PrepareDeps,
  { giteaId }: Repository,
  { author }: Issue,
): Promise<boolean> {
  const refusal = author === null ? undefined : await access.refusalOf(giteaId, author.login);
  return refusal === undefined || refusal === 'own_user';
}

/** Whether agents would get the text that a user with write access has accepted for the last attempt. */
async function hasSameText(
  { db }: PrepareDeps,
  repository: Repository,
  task: Task | undefined,
  { content, text }: IssueReading,
): Promise<boolean> {
  const known = await issueTextStore.get(db, repository.id, content.number ?? 0);
  const isEdited = await issueTextStore.isEdited(db, {
    repositoryId: repository.id,
    number: content.number ?? 0,
  });
  if (known?.sha256 === text.sha256 && !isEdited) return true;
  const order = task && (await workStore.instructions(db, { taskId: task.id, attempt: task.attempt }));
  if (task === undefined || order === undefined) return false;
  const { files = [], baseBranch = repository.defaultBranch, request } = task.work ?? {};
  // A pull request has a base of its own, and the attempt of a brief stores neither files nor a branch.
  const before = { ...order, files, baseBranch: request?.pull ? content.baseBranch : baseBranch };
  return isSameOrder(before, { ...content, files: text.files });
}

/** Nobody has accepted the later commits of an author without write access, so the agent gets the same commit again. */
async function onPull(
  remote: ForgeRepository,
  { content, trigger }: PreparedRetry,
  request: tasks.TaskRequest,
  isAuthorTrusted: boolean,
): Promise<PreparedRetry> {
  const pull = await remote.pulls.find(content.number ?? 0);
  if (pull === undefined || request.pull === undefined) throw refused('Its pull request was deleted.');
  const isTrustedCode = request.pull.is_trusted && isAuthorTrusted;
  const willPush = workRules(request).pushesTo === 'persons_branch';
  if (willPush && (!isTrustedCode || pull.headBranch === null))
    throw refused(
      'WHOOSH may no longer push to this pull request. Mention WHOOSH there to get a suggestion.',
    );
  const head = isTrustedCode ? pull.headCommit : request.pull.head_commit;
  const warning = pullNotes({ withoutText: false, olderHead: head === pull.headCommit ? undefined : head });
  return {
    content: { ...content, baseBranch: pull.baseBranch },
    trigger: {
      ...trigger,
      request: { ...request, pull: { head_commit: head, is_trusted: isTrustedCode } },
      ...(warning !== undefined && { warning }),
      ...(willPush && pull.headBranch !== null && { branch: pull.headBranch }),
    },
  };
}
