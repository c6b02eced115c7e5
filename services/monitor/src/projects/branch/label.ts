/** The label that asks for a project branch. It counts only when a user with write access has set it. */
import { briefs, tasks } from '@whoosh/contracts';
import { type Connection, transaction } from '@whoosh/db';
import { ForgeError, type ForgeRepository, type Issue } from '@whoosh/forge';
import { canonicalJson } from '@whoosh/stdx';
import { type WriteAccess } from '../../repositories/access/write-access.ts';
import { missingLabels } from '../../repositories/domain/labels.ts';
import { labelEvents } from '../../repositories/issues/domain/label-events.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as workStore from '../../tasks/work-store.ts';
import { type BriefContext } from '../parts.ts';
import { labelSentence, refusalComment } from './domain/branch-text.ts';
import { type ProjectLabel } from './domain/project-branch.ts';
import { readBranch, saveLabel } from './store.ts';

export type LabelDeps = Pick<Shared, 'db' | 'clock' | 'log' | 'access' | 'comments'>;

/** Asks Gitea. Also returns the issue of the brief as it is now. */
export async function readLabel(
  access: WriteAccess,
  { issues }: ForgeRepository,
  brief: { readonly giteaId: number; readonly issue: number },
): Promise<{ readonly label: ProjectLabel; readonly issue: Issue | undefined }> {
  const [issue, { events }] = await Promise.all([issues.find(brief.issue), issues.getTimeline(brief.issue)]);
  const name = issue?.labels.find((label) => tasks.hasLabel([label], briefs.PROJECT_BRANCH_LABEL));
  const [set] = name === undefined ? [] : labelEvents(name, events);
  const wasRemoved = events.some((event) => event.type === 'label_removed' && event.label === name);
  if (name === undefined || (set === undefined && wasRemoved)) return { label: { state: 'removed' }, issue };
  const { user: by = null, entry = 0 } = set ?? {};
  if (by === null) return { label: { state: 'refused', by, entry, reason: 'unknown_user' }, issue };
  const reason = await access.refusalOf(brief.giteaId, by);
  return {
    label: reason === undefined ? { state: 'granted', by, entry } : { state: 'refused', by, entry, reason },
    issue,
  };
}

/** Stores and answers a change of the label, also before the plan is merged. */
export async function followLabel(deps: LabelDeps, { due, task, remote }: BriefContext): Promise<void> {
  const { db, access, comments, clock } = deps;
  if (task.brief === undefined && task.attempt === due.attempt) await offerLabel(deps, remote);
  const { label: stored, branch } = await readBranch(db, due);
  const isSet = task.attempt === due.attempt && tasks.hasLabel(task.labels, briefs.PROJECT_BRANCH_LABEL);
  if (isSet ? stored?.state === 'granted' : stored === null) return;
  const label: ProjectLabel = isSet ? (await readLabel(access, remote, due)).label : { state: 'removed' };
  // Rights that a user gets later do not make an earlier trigger event count.
  const isRefused = stored?.state === 'refused' && label.state !== 'removed' && label.entry === stored.entry;
  if (isRefused || canonicalJson(label) === canonicalJson(stored)) return;
  if (label.state === 'refused') await comments.ensure(due, refusalComment(label));
  await transaction(db, async (trx) => {
    // A change of a step locks its attempt before its brief.
    if (branch !== null) await workStore.pullRequestsDue(trx, due.repositoryId, branch.name, clock.now());
    await saveLabel(trx, due, label);
  });
}

/** A repository that an earlier release has added lacks the label. Its first brief brings it. */
async function offerLabel({ log }: LabelDeps, { labels }: ForgeRepository): Promise<void> {
  const findMissing = (present: readonly { readonly name: string }[]) =>
    missingLabels(present.map(({ name }) => name)).find(({ name }) => name === briefs.PROJECT_BRANCH_LABEL);
  try {
    const missing = findMissing(await labels.list()) && findMissing(await labels.listInherited());
    if (missing !== undefined) await labels.create(missing);
  } catch (error) {
    if (!(error instanceof ForgeError)) throw error;
    log.warn({ err: error }, 'label for a project branch not created');
  }
}

/** Says who merges the steps. Undefined for a brief that never had the label. */
export async function describeLabel(db: Connection, { due }: BriefContext): Promise<string | undefined> {
  const { label, branch } = await readBranch(db, due);
  return label === null ? undefined : labelSentence(label, branch);
}
