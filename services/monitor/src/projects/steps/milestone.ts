/** The milestone with the issues of a brief's steps. */
import { type Milestone } from '@whoosh/forge';
import { sanitizeLine } from '@whoosh/pull-request-text';
import { ofAttempt } from '../../base/row-keys.ts';
import { readBriefText } from '../brief-text.ts';
import { findMilestone } from '../progress/milestone.ts';
import { type StepRun } from './step-run.ts';

/** With the number of the brief, it fits into the 50 characters that Gitea's page allows. */
const NAME_CHARACTERS_MAX = 36;

export async function ensureMilestone({
  deps: { db },
  context: { due, remote },
  project,
}: StepRun): Promise<Milestone> {
  const stored = await findMilestone(db, due);
  if (stored !== undefined) return stored;
  const marker = `<!-- whoosh:milestone:${project.merged.councilId} -->`;
  const { title } = await readBriefText(db, due);
  const name = title.replace(/^[^\p{L}\p{N}]*design brief[^\p{L}\p{N}]*/iu, '') || title;
  const milestone =
    (await remote.milestones.list()).find(({ description }) => description.includes(marker)) ??
    (await remote.milestones.create({
      title: `${sanitizeLine(name, NAME_CHARACTERS_MAX)} (#${due.issue}${due.attempt > 1 ? `.${due.attempt}` : ''})`,
      description: `The steps of #${due.issue}.\n\n${marker}`,
    }));
  await db
    .updateTable('briefs')
    .set({ milestone: JSON.stringify(milestone) })
    .where(ofAttempt(due))
    .execute();
  return milestone;
}
