/** What the agents of a step learn about their project. It needs only the database. */
import { acceptance as limits, type project } from '@whoosh/contracts';
import { STEP_RULES } from '@whoosh/contracts/work-kinds';
import { type Connection } from '@whoosh/db';
import { excerpt } from '@whoosh/stdx';
import { findProjectBase } from '../branch/step-base.ts';
import { readBriefText } from '../brief-text.ts';
import { orderForStep } from '../criteria/order-for-step.ts';
import { readAcceptedComments } from '../planning/read-accepted-comments.ts';
import { type JudgedStep } from '../progress/domain/progress.ts';
import { collectRemarks } from '../progress/domain/remarks.ts';
import { readStepResults, readWholeRequest } from '../progress/read-results.ts';
import { readJudgedSteps } from '../progress/read-steps.ts';
import { type BriefKey, findPlan } from '../store.ts';

/** Together with the texts of the task itself, they fit into one message of the bus. */
const BRIEF_CHARACTERS_MAX = 48_000;
const DECISIONS_CHARACTERS_MAX = 24_000;
const SUMMARY_CHARACTERS_MAX = 1_200;
const DESCRIPTION_CHARACTERS_MAX = 600;
/** The requests on the result share this limit. */
const REQUESTS_CHARACTERS_MAX = 40_000;
const NOTES_CHARACTERS_MAX = 8_000;

export async function readProjectWork(db: Connection, link: project.StepLink): Promise<project.ProjectWork> {
  const key = { taskId: link.brief_id, attempt: link.brief_attempt };
  const [{ plan }, steps, { folder, number }, { title, body }, { question, comments }] = await Promise.all([
    findPlan(db, key),
    readJudgedSteps(db, key),
    readBrief(db, key),
    readBriefText(db, key),
    readAcceptedComments(db, key, 'merged'),
  ]);
  const others = steps.filter(({ step, kind }) => step !== link.step && !STEP_RULES[kind].reportsToProject);
  const [summaries, acceptance] = await Promise.all([
    readSummaries(db, STEP_RULES[link.kind].reportsToProject ? [] : others),
    orderForStep(
      db,
      link,
      steps.map((each) => ({ ...each, criteria: [...each.criteria] })),
    ),
  ]);
  const failures = steps.find(({ step }) => step === link.step)?.marks.correction?.failures;
  const getsRemarks = STEP_RULES[link.kind].reportsToProject || link.corrects === 'request';
  const remarks = getsRemarks ? collectRemarks(await readStepResults(db, steps)) : [];
  const requests = others.filter(({ marks }) => marks.correction?.cause === 'request');
  const asked = new Map<number, string>();
  for (const each of requests) asked.set(each.step, await readWholeRequest(db, each));
  const projectBase = await findProjectBase(db, link);
  return {
    ...link,
    ...(projectBase !== undefined && { project_base: projectBase }),
    ...(failures !== undefined && { failures }),
    ...(remarks.length > 0 && { remarks: remarks.slice(0, limits.REMARKS_MAX) }),
    brief: { number: number ?? 0, title, body: excerpt(body, BRIEF_CHARACTERS_MAX) },
    ...(question && { question }),
    ...(comments.length > 0 && { comments }),
    assumptions: truncateNotes(plan?.assumptions),
    out_of_scope: truncateNotes(plan?.outOfScope),
    folder: folder ?? '',
    decisions: excerpt(plan?.decisions ?? '', DECISIONS_CHARACTERS_MAX),
    criteria: [...(plan?.criteria ?? [])],
    own_criteria: [...(steps.find(({ step }) => step === link.step)?.criteria ?? [])],
    steps: others.map((each) => {
      const summary = summaries.get(each.task?.id ?? '');
      const { step, kind, status, criteria } = each;
      const isParallel = status === 'in_work' || status === 'in_review';
      const isDescribed = STEP_RULES[link.kind].reportsToProject ? kind === 'gap' : isParallel;
      const corrects = each.marks.correction?.cause;
      const max =
        corrects === 'request'
          ? Math.floor(REQUESTS_CHARACTERS_MAX / requests.length)
          : DESCRIPTION_CHARACTERS_MAX;
      const description = isDescribed && excerpt(asked.get(step) ?? each.description, max);
      const texts = { ...(summary && { summary }), ...(description && { description }) };
      return {
        step,
        kind,
        title: each.title,
        status,
        criteria: [...criteria],
        ...texts,
        ...(corrects && { corrects }),
      };
    }),
    ...(acceptance && { acceptance }),
  };
}

function readBrief(db: Connection, { taskId, attempt }: BriefKey) {
  return db
    .selectFrom('briefs as brief')
    .innerJoin('tasks as task', 'task.id', 'brief.task_id')
    .select(['brief.folder', 'task.number'])
    .where('brief.task_id', '=', taskId)
    .where('brief.attempt', '=', attempt)
    .executeTakeFirstOrThrow();
}

/** By task. The summary of a later round only tells what that round has changed, so a description of the whole change has priority. */
async function readSummaries(db: Connection, steps: readonly JudgedStep[]): Promise<Map<string, string>> {
  const attempts = steps.flatMap(({ task, work, merged, status }) => {
    const attempt = (status === 'merged' ? merged : work)?.attempt;
    const isTold = status !== 'skipped' && status !== 'dropped';
    return isTold && task !== undefined && attempt !== undefined ? [{ task_id: task.id, attempt }] : [];
  });
  if (attempts.length === 0) return new Map();
  const rows = await db
    .selectFrom('task_results')
    .select(['task_id', 'outcome', 'summary', 'description'])
    .where((row) => row.or(attempts.map((attempt) => row.and(attempt))))
    .where('outcome', 'in', ['done', 'no_change'])
    .orderBy('round')
    .execute();
  const texts = Map.groupBy(rows, ({ task_id: id }) => id)
    .entries()
    .map(([id, results]) => {
      const first = results.find(({ outcome }) => outcome === 'done') ?? results.at(-1);
      const text = results.findLast(({ description }) => description !== null)?.description ?? first?.summary;
      return [id, excerpt(text ?? '', SUMMARY_CHARACTERS_MAX)] as const;
    });
  return new Map(texts);
}

function truncateNotes(notes: readonly string[] = []): string[] {
  return notes.map((note) => excerpt(note, Math.floor(NOTES_CHARACTERS_MAX / notes.length)));
}
