/** Imports the sample of an earlier release into a new Gitea, so that WHOOSH's database fits it. The old files are only read. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ADMINISTRATOR, DEVELOPER } from '../accounts.ts';
import { insertToken } from '../tokens.ts';
import { importAccounts } from './import-accounts.ts';
import { ImportContext, type ImportTarget } from './import-context.ts';
import { importRepositories } from './import-repositories.ts';
import { insertIssues } from './insert-issues.ts';
import { insertTimeline } from './insert-timeline.ts';
import { importError, type OldFile, parseOldState } from './old-state.ts';

const MERGE_CHECK_TIMEOUT_MS = 30_000;
const MERGE_CHECK_INTERVAL_MS = 200;

/** The old counter of ids for each of Gitea's tables. */
const COUNTERS = {
  repository: 'repository',
  issue: 'issue',
  pull_request: 'pull',
  comment: 'comment',
  review: 'review',
  label: 'label',
  webhook: 'hook',
};

/** `markComplete` runs in the transaction that writes the issues. Everything before it can be repeated after an interruption. */
export async function importOldSample(
  file: OldFile,
  target: ImportTarget,
  markComplete: () => void,
): Promise<void> {
  const { api, database, print } = target;
  try {
    const old = parseOldState(file);
    const context = new ImportContext(old, target);
    print(`Importing the earlier sample from ${file.path}`);
    await importAccounts(context);
    await importRepositories(context, `${file.path}.repositories`);
    database.transaction(() => {
      // WHOOSH can remember an object that was deleted, so no new one may get its id.
      for (const [table, counter] of Object.entries(COUNTERS))
        database.setLastId(table, old.counters[counter] ?? 0);
      insertIssues(context);
      insertTimeline(context);
      insertTokensAndFormerNames(context);
      markComplete();
    });
    nameOmissions(context);
    await checkOpenPulls(context);
    await context.unlessRejected('the index of the keyword search', () =>
      api.send('POST', '/admin/cron/rebuild_issue_indexer'),
    );
    const pulls = old.issues.filter(({ pull }) => pull).length;
    print(
      `Imported repositories: ${old.repositories.length}, issues: ${old.issues.length - pulls}, pull requests: ${pulls}. The old files are kept.`,
    );
  } catch (cause) {
    throw importError(file.path, cause);
  }
}

function insertTokensAndFormerNames(context: ImportContext): void {
  const { database } = context.target;
  for (const { userId, name, text, scopes } of context.old.tokens) {
    // The old server gave these names to the tokens from the secrets. The present secrets take their place.
    const isFromSecret =
      name === `token-${text.slice(-8)}` && [ADMINISTRATOR, DEVELOPER].includes(context.login(userId));
    const uid = database.findUserId(context.login(userId));
    if (!isFromSecret && uid !== undefined) insertToken(database, { uid, name, text, scope: scopes.join() });
  }
  for (const { ownerId, name, repositoryId } of context.old.formerNames)
    database.insert('repo_redirect', {
      owner_id: context.userId(ownerId),
      lower_name: name.toLowerCase(),
      redirect_repo_id: repositoryId,
    });
}

function nameOmissions(context: ImportContext): void {
  const { old } = context;
  for (const { name } of old.attachments) context.leaveOut(`the attachment ${name}`);
  for (const { id, branches, defaultBranch } of old.repositories)
    for (const branch of Object.keys(branches))
      if (branch !== defaultBranch)
        context.leaveOut(`the branch ${branch} of ${context.fullName(id)}, which had no files`);
  for (const { id, repositoryId, number, pinOrder, pull } of old.issues) {
    const issue = `${context.fullName(repositoryId)}#${number}`;
    if (pinOrder > 0) context.leaveOut(`the pin of ${issue}`);
    if (pull?.scheduled && !pull.merged) context.leaveOut(`the scheduled merge of ${issue}`);
    if (old.timeline.some(({ issueId, type }) => issueId === id && type.endsWith('_deadline')))
      context.leaveOut(`the history of the due date of ${issue}`);
  }
}

/** Gitea checks a pull request when somebody reads it. Until then it is not mergeable, which WHOOSH could take for a conflict. */
async function checkOpenPulls(context: ImportContext): Promise<void> {
  const { api, database } = context.target;
  const deadline = AbortSignal.timeout(MERGE_CHECK_TIMEOUT_MS);
  const unchecked = () =>
    database.all<{ repo_id: number; index: number }>(
      'select repo_id, issue."index" from pull_request join issue on issue.id = issue_id where status = 1 and not is_closed',
    );
  for (const { repo_id, index } of unchecked())
    // A pull request that cannot be read stays unchecked, which is reported below.
    await api.exists(`/repos/${context.fullName(repo_id)}/pulls/${index}`).catch(() => false);
  while (unchecked().length > 0 && !deadline.aborted) await sleep(MERGE_CHECK_INTERVAL_MS);
  if (unchecked().length > 0)
    context.target.print('  ! Gitea has not yet checked whether all imported pull requests can be merged.');
}
