/** What agents have said about a person's pull request so far, and what people have resolved of it. */
import { upkeep, type work } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { type ForgeRepository } from '@whoosh/forge';
import { sql } from 'kysely';
import { hasMarker } from '../../base/domain/marker.ts';
import { type Task } from '../../tasks/domain/task.ts';

const FINDING_CHARACTERS_MAX = 1_000;

export interface EarlierReview {
  readonly head: string;
  readonly findings: readonly work.Finding[];
}

/** Oldest first. The review of a fix covers only the commits of an agent, so it does not count. */
export async function listReviews(db: Connection, task: Task | undefined): Promise<EarlierReview[]> {
  if (task === undefined) return [];
  const { rows } = await sql<EarlierReview>`
    select result.head, result.findings
    from task_results as result join task_attempts as attempt using (task_id, attempt)
    where task_id = ${task.id} and attempt.request ->> 'goal' = 'review'
      and outcome in ('approved', 'changes_requested') and result.head is not null
    order by result.id desc limit ${upkeep.EARLIER_FINDINGS_MAX}`.execute(db);
  return rows.toReversed();
}

export async function earlierFindings(
  { pulls }: ForgeRepository,
  number: number,
  reviews: readonly EarlierReview[],
): Promise<upkeep.EarlierFinding[]> {
  const all = reviews.flatMap(({ head, findings }) =>
    findings.map((finding) => ({ ...finding, commit: head })),
  );
  if (all.length === 0) return [];
  const resolved = new Set<string>();
  for (const { id, body, lineComments, commit } of await pulls.listReviews(number)) {
    if (lineComments === 0 || !hasMarker(body)) continue;
    for (const { path, line, isResolved } of await pulls.listLineComments(number, id))
      if (isResolved) resolved.add(`${commit} ${line} ${path}`);
  }
  return all.slice(-upkeep.EARLIER_FINDINGS_MAX).map((finding) => ({
    ...finding,
    text: finding.text.slice(0, FINDING_CHARACTERS_MAX).toWellFormed(),
    is_resolved: resolved.has(`${finding.commit} ${finding.line} ${finding.path}`),
  }));
}
