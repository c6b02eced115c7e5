/** `@whoosh brief`: gives an issue the title of a Design Brief. The job for requested issues then sets its label. */
import { type DB } from '@whoosh/db';
import { type Issue } from '@whoosh/forge';
import { type Transaction } from 'kysely';
import { type Repository } from '../../repositories/domain/repository.ts';
import { type Requester } from '../../tasks/domain/requester.ts';
import { toReading, toReadTexts } from '../../tasks/issue-content.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as issueTextStore from '../issue-text-store.ts';
import { briefTitle } from './domain/requested-issue.ts';
import * as requestedIssueStore from './store.ts';

/** The text of an outsider counts only when the monitor has read it in an earlier second than that of the label. */
const LABEL_AFTER_MS = 1_500;

/**
 * Returns what stores the request. A repetition after a crash changes nothing more.
 *
 * @param issue with the text that the person has accepted. The label starts no council for another one
 */
export async function turnIntoBrief(
  { db, forge, clock, newId }: Pick<Shared, 'db' | 'forge' | 'clock' | 'newId'>,
  repository: Repository,
  issue: Issue,
  requester: Requester,
): Promise<(trx: Transaction<DB>) => Promise<void>> {
  const { issues } = forge.repository(repository.giteaId);
  const title = briefTitle(issue.title);
  if (title !== issue.title) await issues.update(issue.number, { title });
  const renamed = await issues.find(issue.number);
  if (renamed !== undefined) await issueTextStore.save(db, repository.id, toReadTexts([renamed]));
  const { content } = toReading({ ...issue, title }, repository);
  const request = {
    id: newId(),
    repositoryId: repository.id,
    kind: 'brief',
    command: 'brief',
    requester,
  } as const;
  const existing = { title: content.title, body: content.body, number: issue.number, url: content.url };
  return (trx) =>
    requestedIssueStore.add(
      trx,
      { ...request, ...existing },
      { at: clock.now(), dueAt: clock.now() + LABEL_AFTER_MS },
    );
}
