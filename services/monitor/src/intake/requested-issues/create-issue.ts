import { type Forge } from '@whoosh/forge';
import { type Repository } from '../../repositories/domain/repository.ts';
import { ensureLabels } from '../../repositories/ensure-labels.ts';
import { findOwnIssues } from '../../repositories/issues/find-own-issues.ts';
import { setChorusLabel } from '../../repositories/issues/set-chorus-label.ts';
import { type Shared } from '../../tasks/shared.ts';
import { issueMarker, issueText, labelOf } from './domain/requested-issue.ts';
import * as requestedIssueStore from './store.ts';

export type CreateIssueDeps = Pick<Shared, 'db' | 'forge' | 'clock'>;

export interface CreatedIssue {
  readonly number: number;
  readonly url: string;
}

/**
 * Creates the issue of a request, and then sets its label. Every step is stored, so a repeated request continues where the first one
 * stopped. The number is stored before the label, because the trigger check accepts the label only with it.
 *
 * @param isFirst nobody has tried before, so the issue cannot exist yet
 */
export async function createIssue(
  { db, forge, clock }: CreateIssueDeps,
  repository: Repository,
  request: requestedIssueStore.StoredRequest,
  isFirst: boolean,
): Promise<CreatedIssue> {
  const { id, kind } = request;
  const known = isFirst ? undefined : await createdBefore(forge, repository.giteaId, request);
  const issue = known ?? (await createNew(forge, repository.giteaId, request));
  if (request.number === null) await requestedIssueStore.created(db, id, issue);
  if (!request.isLabelled) {
    await ensureLabels(forge, repository);
    await setChorusLabel(forge, { giteaId: repository.giteaId, issue: issue.number, label: labelOf(kind) });
    await requestedIssueStore.labelled(db, id, clock.now());
  }
  return issue;
}

function createNew(
  forge: Forge,
  giteaId: number,
  request: requestedIssueStore.StoredRequest,
): Promise<CreatedIssue> {
  return forge.repository(giteaId).issues.create({ ...issueText(request), ref: '' });
}

async function createdBefore(
  forge: Forge,
  giteaId: number,
  { id, createdAt, number, url }: requestedIssueStore.StoredRequest,
): Promise<CreatedIssue | undefined> {
  if (number !== null) return { number, url: url ?? '' };
  const marker = issueMarker(id);
  const found = (await findOwnIssues(forge, giteaId, { since: createdAt, markers: [marker] })).get(marker);
  return found && { number: found.number, url: found.url ?? '' };
}
