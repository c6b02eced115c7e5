/** Keeps the work of an executor for a restarted host, and for people after a failure. */
import { workRules } from '@whoosh/contracts/work-kinds';
import { UNFINISHED } from '../../branch/domain/messages.ts';
import { sanitizeCommitText } from '../../branch/domain/sanitize-commit-text.ts';
import { type Prepared } from '../../round/prepare.ts';
import { type Round } from '../../round/round.ts';

/** Pushes unfinished work, and returns its commit. Never rejects, because the work goes on without it. */
export async function pushUnfinished(
  { task, folderFull, log }: Round,
  { branch, publisher, start }: Prepared,
  save: () => Promise<void>,
): Promise<string | undefined> {
  // Only finished work is known to keep the update and the tests.
  if (workRules(task).evidence.keepsUpdate) return undefined;
  try {
    // A commit would copy the files that have filled the folder.
    const draft = folderFull.aborted
      ? branch.head
      : await branch.draft(`Work in progress: ${sanitizeCommitText(task.title)}\n\n${UNFINISHED}\n`);
    if (draft === start) return undefined;
    const pushed = await publisher.pushDraft(draft, () => save().catch(() => undefined));
    await save().catch(() => undefined);
    return pushed;
  } catch (cause) {
    log.warn({ err: cause }, 'unfinished work not pushed');
    return undefined;
  }
}

/** @param session that of the coding agent */
export async function saveProgress(
  { folder, number }: Round,
  { branch, publisher, baseBranch, start }: Prepared,
  session: string | undefined,
): Promise<void> {
  if (branch.isMerging) return;
  const { head, baseline } = branch;
  const progress = {
    round: number,
    start,
    head,
    baseline,
    pushed: publisher.pushed,
    bases: [...baseBranch.seen],
  };
  await folder.saveProgress({ ...progress, ...(session !== undefined && { session }) });
}
