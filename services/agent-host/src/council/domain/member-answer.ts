/** The end of the last message of a member. Each key is optional, and a message without the object is only text. */
import { briefs, councils } from '@whoosh/contracts';
import { excerpt, publishable } from '@whoosh/stdx';
import * as z from 'zod';
import { findMistakes, lastObject } from '../../results/answer.ts';
import { type ArtifactKind } from './documents.ts';

/** Leaves room for the note of `limited`. */
const NOTE_CHARACTERS_MAX = 100;
const REASON_CHARACTERS_MAX = 2_000;

/** Makes a text of an agent fit a limit of the contract. */
export function fitText(text: string, charactersMax: number): string {
  return excerpt(publishable(text).trim(), charactersMax - NOTE_CHARACTERS_MAX).toWellFormed();
}

const fitted = (max: number) => z.string().transform((text) => fitText(text, max));
/** One invalid entry does not take the others with it. The member is asked again for what is missing. */
const validOf = <Item>(item: z.ZodType<Item>) =>
  z.array(z.unknown()).transform((items) => items.flatMap((one) => item.safeParse(one).data ?? []));

/** Models also name a document by its file. */
const Kind = z
  .string()
  .transform((name) =>
    name
      .toLowerCase()
      .replaceAll(/^.*\/|\.\w+$/g, '')
      .replaceAll(/[ -]/g, '_'),
  )
  .pipe(z.enum(councils.ARTIFACT_KINDS));

const Vote = z.object({
  artifact: Kind,
  vote: z.enum(['yes', 'no']),
  reason: fitted(REASON_CHARACTERS_MAX).catch(''),
});
export type Vote = z.infer<typeof Vote>;

const QuestionText = fitted(briefs.QUESTION_CHARACTERS_MAX).pipe(z.string().min(1));

const Question = z.object({ text: QuestionText, proposal: QuestionText });
const Point = councils.PointAnswer.extend({ text: fitted(REASON_CHARACTERS_MAX) });

const StrictAnswer = z.object({
  votes: z.array(Vote).nullish(),
  points: z.array(Point).nullish(),
  needs_change: z.array(Kind).nullish(),
  question: Question.nullish(),
});

const Answer = z
  .object({
    summary: z.string().optional().catch(undefined),
    votes: validOf(Vote).optional().catch(undefined),
    points: validOf(Point).optional().catch(undefined),
    needs_change: validOf(Kind).optional().catch(undefined),
    question: Question.optional().catch(undefined),
  })
  .refine((answer) => Object.values(answer).some((value) => value !== undefined));

export interface MemberAnswer {
  /** The other members read this text. */
  readonly text: string;
  readonly votes: readonly Vote[];
  readonly points: readonly councils.PointAnswer[];
  /** The documents whose authors must have a turn. */
  readonly needsChange?: readonly ArtifactKind[];
  readonly question?: { readonly text: string; readonly proposal: string } | undefined;
}

export function readMemberAnswer(message: string): MemberAnswer {
  const read = lastObject(message, Answer);
  const { summary, votes = [], points = [], needs_change: needsChange = [], question } = read ?? {};
  const prose = read === undefined ? message : (message.split(/```(?:json)?\s*\{|(?:^|\n)\{/, 1)[0] ?? '');
  return { text: (summary ?? prose).trim(), votes, points, needsChange, question };
}

/** Returns the mistakes of an answer, including the entries that {@link readMemberAnswer} leaves out. */
export function memberMistakes(message: string): string[] {
  return findMistakes(message, StrictAnswer);
}

/** What a further message of the same turn adds or corrects. */
export function mergeAnswers(earlier: MemberAnswer, later: MemberAnswer): MemberAnswer {
  const newest = <Item>(items: readonly Item[], key: (item: Item) => unknown) => [
    ...new Map(items.map((item) => [key(item), item])).values(),
  ];
  return {
    text: [...new Set([earlier.text, later.text])].filter(Boolean).join('\n\n'),
    votes: newest([...earlier.votes, ...later.votes], ({ artifact }) => artifact),
    points: newest([...earlier.points, ...later.points], ({ point }) => point),
    needsChange: [...new Set([...(earlier.needsChange ?? []), ...(later.needsChange ?? [])])],
    question: later.question ?? earlier.question,
  };
}

const NO_OBJECTION = 'No objection.';

export interface PhaseResult extends MemberAnswer {
  /** The member has not read the project plan in this phase, so it has nothing against it. */
  readonly isPass?: true;
  readonly draft?: councils.Draft;
}

/** The fields of `council.answer`. A critique without votes objects to all documents, because nobody knows what its text says. */
export function phaseAnswer(
  phase: councils.Answer['phase'],
  { text, votes, points, needsChange = [], isPass, draft }: PhaseResult,
  known: readonly Pick<briefs.Point, 'point'>[],
) {
  const answered = points.filter(({ point }) => known.some((one) => one.point === point));
  const common = answered.length === 0 ? {} : { points: answered.slice(0, councils.POINTS_MAX) };
  const fit = (whole: string) => fitText(whole, councils.ANSWER_CHARACTERS_MAX) || 'No points.';
  if (phase !== 'critique') {
    const asks = needsChange.length > 0;
    return {
      ...common,
      text: fit(text),
      has_objection: asks,
      ...(asks && { objects_to: [...new Set(needsChange)] }),
      ...(draft && { draft }),
    };
  }
  if (votes.length === 0) return { ...common, text: fit(text), has_objection: isPass !== true };
  const against = votes.filter(({ vote }) => vote === 'no');
  if (against.length === 0) return { ...common, text: NO_OBJECTION, has_objection: false };
  const reasons = against.map(({ artifact, reason }) => `- ${artifact}: ${reason || text}`);
  const objectsTo = against.map(({ artifact }) => artifact);
  return { ...common, text: fit(reasons.join('\n')), has_objection: true, objects_to: objectsTo };
}
