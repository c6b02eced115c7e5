/** What the council service knows about the councils of a brief. */
import { councils } from '@whoosh/contracts';
import { type Documents, readTriedTests, type TriedTests } from '@whoosh/repository-rules/plans';
import { maskSecrets, secretsIn } from '@whoosh/stdx';
import { type Objection } from './domain/planning.ts';
import { type OpenReviewItem } from './domain/review-item.ts';
import { answersText, lastAnswers, type Outcome } from './domain/replies.ts';
import { followedReviewItems } from './domain/accepted-comments.ts';
import { replyForCouncil, type Run } from './run.ts';
import { listOpenReviewItems, saveAnswer } from './store.ts';

/** Newer councils than the wanted one belong to later attempts, and then it is not needed. */
const COUNCILS_LISTED = 20;

export interface CouncilResult {
  readonly documents: Documents;
  readonly objections: readonly Objection[];
  /** The kinds of secrets in the documents. */
  readonly secrets: readonly string[];
  /** Undefined when the council has kept its tests, or their author has no host. */
  readonly tried: TriedTests | undefined;
}

export async function findCouncil(
  { bus, due }: Run,
  planNumber: number,
): Promise<councils.CouncilView | undefined> {
  const { items } = await bus.call(councils.listCouncils, { task_id: due.taskId, limit: COUNCILS_LISTED });
  return items.find(
    ({ attempt, plan_number: number = 1 }) => attempt === due.attempt && number === planNumber,
  );
}

/** Reads the ratified artifacts. */
export async function readResult({ bus, tokens }: Run, councilId: string): Promise<CouncilResult> {
  const council = await bus.call(councils.getCouncil, { id: councilId });
  const ratified = council.artifacts.filter((artifact) => artifact.ratified);
  const texts = await Promise.all(
    ratified.map(async ({ id, kind }) => {
      const { content } = await bus.call(councils.getArtifact, { council_id: councilId, artifact_id: id });
      return [kind, content] as const;
    }),
  );
  const objections = [
    ...ratified.flatMap(({ kind, objections: votes = [] }) =>
      votes.map(({ role, reason }) => ({ role, reason, documents: [kind], isVote: true })),
    ),
    ...(council.open_objections ?? []).map(({ role, artifacts, text }) => ({
      role,
      reason: text,
      documents: artifacts,
      isVote: false,
    })),
  ];
  const { items: answers } = await bus.call(councils.listAnswers, { council_id: councilId });
  const written = answers.filter(({ role, phase }) => role === 'qa-lead' && phase !== 'critique');
  return {
    tried: written.map(({ text }) => readTriedTests(text)).findLast((each) => each !== undefined),
    documents: Object.fromEntries(texts),
    objections: objections.map((each) => ({ ...each, reason: maskSecrets(each.reason, tokens()) })),
    secrets: secretsIn(texts.map(([, content]) => content).join('\n'), tokens()),
  };
}

/**
 * Writes the answers of a council, and returns the answered points and those that it has followed. A point that came while the council worked and has no answer is left
 * out, because it starts the next council.
 *
 * @param number the pull request that gets the comment. Null stands for the brief
 */
export async function writeAnswers(
  run: Run,
  councilId: string,
  number: number | null,
  outcome: Outcome,
): Promise<{ answered: OpenReviewItem[]; followed: number[] }> {
  const { bus, db, due, record, tokens } = run;
  const open = await listOpenReviewItems(db, due);
  if (open.length === 0) return { answered: [], followed: [] };
  const answers = lastAnswers((await bus.call(councils.listAnswers, { council_id: councilId })).items);
  const answered = open.filter(({ point }) => answers.some((answer) => answer.point === point));
  for (const [point, own] of Map.groupBy(answers, (answer) => answer.point)) {
    const texts = own.map(({ role, text }) => `${role}: ${text}`);
    await saveAnswer(db, due, point, maskSecrets(texts.join('\n\n'), tokens()));
  }
  const { lastPoint } = record.state;
  const shown = open.filter((point) => answered.includes(point) || point.point <= lastPoint);
  if (shown.length > 0)
    await replyForCouncil(run, number, maskSecrets(answersText(outcome, shown, answers), tokens()));
  return { answered, followed: followedReviewItems(answers) };
}
