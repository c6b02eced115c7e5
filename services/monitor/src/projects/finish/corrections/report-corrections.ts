/** Answers feedback where it was given, and hands a request that changes a criterion to the council. */
import { FILE_NAMES } from '@whoosh/repository-rules/plans';
import { code } from '../../../base/domain/markdown.ts';
import { type Shared } from '../../../tasks/shared.ts';
import * as workStore from '../../../tasks/work-store.ts';
import { type BriefContext } from '../../parts.ts';
import { addReviewItem } from '../../planning/add-review-item.ts';
import { type JudgedStep } from '../../progress/domain/progress.ts';
import { readWholeRequest } from '../../progress/read-results.ts';
import { saveMarks } from '../../steps/store.ts';
import { correctionReply, councilRequest } from './domain/replies.ts';

type Deps = Pick<Shared, 'db' | 'clock' | 'comments'>;

/**
 * Returns whether the council has got a new request.
 *
 * @param folder has the plan
 */
export async function reportCorrections(
  deps: Deps,
  { due }: BriefContext,
  steps: readonly JudgedStep[],
  folder: string,
): Promise<boolean> {
  const { db, clock, comments } = deps;
  let hasAsked = false;
  for (const step of steps) {
    const { correction, toldResult } = step.marks;
    const topic = correctionReply(step, due.issue)?.topic;
    if (correction === undefined || topic === undefined || topic === toldResult) continue;
    const summary = await readSummary(deps, step);
    const criteria = step.work?.result?.changes_criteria;
    // Only a person's request may start a council, because such councils have no limit.
    if (criteria !== undefined && correction.by != null) {
      const body = councilRequest(
        // The point names its author.
        (await readWholeRequest(db, step)).replace(`${code(correction.by)} writes:\n\n`, ''),
        criteria,
        step.work?.result?.reason ?? '',
      );
      // With the file of the criteria, their author gets the point first.
      const place = { path: `${folder}/${FILE_NAMES.kickoff_manifest[0]}`, number: correction.pull };
      const point = { key: topic, kind: 'comment', author: correction.by, body, ...place } as const;
      if (await addReviewItem(db, due, point, clock.now())) hasAsked = true;
    }
    const reply = correctionReply(step, due.issue, summary);
    if (reply !== undefined) await comments.ensure(due, { ...reply, pullRequest: correction.pull });
    await saveMarks(db, step, { toldResult: topic });
  }
  return hasAsked;
}

/** The summary of a later round tells only what that round has changed. */
async function readSummary({ db }: Deps, { task, work, merged, status }: JudgedStep): Promise<string> {
  const attempt = (status === 'merged' ? merged : work)?.attempt;
  if (task === undefined || attempt === undefined) return '';
  const results = await workStore.results(db, { taskId: task.id, attempt });
  if (status !== 'merged') return results.at(-1)?.summary ?? '';
  const done = results.filter(({ outcome }) => outcome === 'done');
  return done.findLast(({ description }) => description)?.description ?? done[0]?.summary ?? '';
}
