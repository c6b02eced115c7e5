import * as z from 'zod';
import { proof, text, work } from '@whoosh/contracts';
import { fencedBlocks } from '@whoosh/stdx';
import { WrittenPlan } from './written-plan.ts';

/** The end of the last message of an executor: one JSON object in a code block. */
const ExecutorAnswer = z.object({
  outcome: z.enum(['done', 'no_change', 'question', 'answer', 'cannot_reproduce']),
  title: text(200).optional().catch(undefined),
  summary: z.string().min(1),
  description: z.string().trim().min(1).optional().catch(undefined),
  changed_tests: z.string().trim().min(1).optional().catch(undefined),
  plan: WrittenPlan.optional().catch(undefined),
  kind: z.enum(proof.CHANGE_KINDS).optional().catch(undefined),
  answers: z
    .array(
      z.object({
        feedback: z.int().min(1),
        // People read `declined` as "Not changed", which also fits the answer to a question.
        answer: z
          .enum(['fixed', 'declined', 'question', 'answered'])
          .transform((word) => (word === 'answered' ? 'declined' : word)),
        text: z.string(),
      }),
    )
    .max(work.WORK_ITEMS_MAX)
    .default([])
    .catch([]),
});
export type ExecutorAnswer = z.infer<typeof ExecutorAnswer>;

const ReviewerAnswer = z.object({
  outcome: z.enum(['approved', 'changes_requested']),
  summary: z.string().min(1),
  // A finding with an impossible place still counts. `fitReview` shortens what is too long.
  findings: z
    .array(
      z.object({
        path: z.string().min(1).nullable().catch(null),
        line: z.int32().min(1).nullable().catch(null),
        blocking: z.boolean(),
        text: z.string().min(1),
      }),
    )
    .max(work.WORK_ITEMS_MAX)
    .default([]),
});
export type ReviewerAnswer = z.infer<typeof ReviewerAnswer>;

/** Undefined when the executor gave no valid answer. It may have stopped in the middle of its work, for example after an error of the model. */
export function readExecutorAnswer(message: string): ExecutorAnswer | undefined {
  const read = lastObject(message, ExecutorAnswer);
  if (read?.outcome !== 'answer') return read;
  // An agent that answers asks nothing. Its word `question` then describes the point.
  const answers = read.answers.map((one) =>
    one.answer === 'question' ? { ...one, answer: 'declined' as const } : one,
  );
  return { ...read, answers };
}

/** Undefined when the reviewer gave no valid answer. A review without a verdict must not count as one. */
export function readReviewerAnswer(message: string): ReviewerAnswer | undefined {
  return lastObject(message, ReviewerAnswer);
}

/** The last code block that contains a valid object; then the last object without a code block. */
export function lastObject<Schema extends z.ZodType>(
  message: string,
  schema: Schema,
): z.infer<Schema> | undefined {
  const blocks = fencedBlocks(message).map(({ content }) => content);
  // Models also open a block in the middle of a line, where Markdown sees none.
  const [bare = ''] = message.slice(Math.max(0, message.lastIndexOf('\n{'))).split('\n```', 1);
  const candidates = [...blocks.toReversed(), bare];
  for (const candidate of candidates) {
    const read = schema.safeParse(parsed(candidate));
    if (read.success) return read.data;
  }
  return undefined;
}

function parsed(candidate: string): unknown {
  try {
    return JSON.parse(candidate);
  } catch {
    return undefined;
  }
}
