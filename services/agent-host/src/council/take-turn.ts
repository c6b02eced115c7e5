/** One turn of a member with its coding agent. The result is not submitted yet. */
import { councils } from '@whoosh/contracts';
import { type Documents, type Problem } from '@whoosh/repository-rules/plans';
import { AgentUnusable } from '../coding-agent/coding-agent.ts';
import { type ArtifactKind } from '../domain/council/documents.ts';
import {
  fitText,
  type MemberAnswer,
  mergeAnswers,
  readMemberAnswer,
} from '../domain/council/member-answer.ts';
import { isConcerned, owedReviewItems, withAnswers } from '../domain/council/review-items.ts';
import { doubtsAboutForm, findProblems, type PlanContext, sizeProblem } from '../domain/council/problems.ts';
import {
  councilPrompt,
  type CouncilPrompt,
  followUpPrompt,
  isWriting,
  listOf,
} from '../domain/council/prompts.ts';
import { noResult } from '../domain/no-result.ts';
import { readWrittenPlan, writePlan } from './plan-folder.ts';
import { type Input } from './planning-input.ts';
import { type Workplace } from './workplace.ts';

/** Further prompts for one author. What is still wrong afterwards gets a vote against it. */
const REPAIRS_MAX = 2;
const MISSING = `It is missing, empty, a link, or larger than ${councils.ARTIFACT_BYTES_MAX / 1024} KiB.`;

export interface Turn extends Pick<CouncilPrompt, 'assignment' | 'council' | 'role' | 'answers'> {
  readonly input: Input;
  /** The newest version of each artifact of this council. */
  readonly artifacts: Documents;
}

export interface TurnResult extends MemberAnswer {
  readonly documents: Documents;
}

interface Opened extends CouncilPrompt {
  readonly place: Workplace;
  readonly context: PlanContext;
  /** What the checkout has at the beginning of the turn. */
  readonly newest: Documents;
  /** The points that need an answer in this turn. */
  readonly owed: readonly number[];
}

export async function takeTurn(place: Workplace, turn: Turn): Promise<TurnResult> {
  const { assignment, role, input, answers, artifacts } = turn;
  const { folder, steps } = input;
  const present = input.plan_number > 1 ? (await readWrittenPlan(place.checkout, folder)).documents : {};
  const newest = { ...present, ...artifacts };
  await writePlan(place.checkout, folder, newest);
  const context = { folder, present, steps };
  const points = withAnswers(input.points, answers);
  const opened: Opened = {
    ...turn,
    place,
    context,
    newest,
    points,
    owed: owedReviewItems(points, { role, folder, phase: assignment.phase }),
    problems: findProblems(newest, context),
    changed: councils.ARTIFACT_KINDS.filter((kind) => newest[kind] !== present[kind]),
    files: place.files,
    hasRulesFile: place.rulesFile !== undefined,
    isListOnly: input.isMissing === true,
  };
  if (!isWriting(assignment)) return { ...(await judge(opened)), documents: {} };
  if (!mayKeep(opened)) return await write(opened);
  const documents = Object.fromEntries(assignment.kinds.map((kind) => [kind, newest[kind]]));
  return { text: 'No point concerns my documents, so they stay.', votes: [], points: [], documents };
}

function mayKeep({ assignment, role, points, problems, context, newest }: Opened): boolean {
  const { phase, round, kinds } = assignment;
  const isFine = (kind: ArtifactKind) =>
    context.present[kind] !== undefined && !problems.some((problem) => problem.kind === kind);
  if (phase !== 'propose' || round > 1 || !kinds.every(isFine)) return false;
  return !isConcerned(role, points, { ...context, newest });
}

async function write(turn: Opened): Promise<TurnResult> {
  const { place, context, assignment } = turn;
  const { kinds } = assignment;
  let message = await place.prompt(councilPrompt(turn));
  let answer = readMemberAnswer(message);
  const told = new Set<string>();
  for (let repairs = 0; ; repairs += 1) {
    const { documents, leftOut, unusable } = await readOwn(turn);
    const all = { ...turn.newest, ...documents };
    const found = findProblems(all, context).filter(({ kind }) => kinds.includes(kind));
    const problems = [...unusable, ...found];
    const changed = kinds.filter((kind) => documents[kind] !== turn.newest[kind]);
    const doubts = [...leftOut];
    if (problems.length === 0)
      doubts.push(
        ...(turn.isListOnly ? [] : doubtsAboutForm(all, changed)),
        ...(await place.tryOut(all, changed)),
      );
    const points = repairs === 0 ? unanswered(turn, answer) : [];
    const untold = doubts.filter(({ text }) => !told.has(text));
    const request = followUpPrompt({ problems, points, doubts: untold }, context.folder);
    // An agent that writes nothing twice has another problem, such as an error of its model.
    const isSilent = repairs > 0 && unusable.length === kinds.length;
    if (request === undefined || repairs === REPAIRS_MAX || isSilent) {
      if (unusable.length > 0) throw new AgentUnusable(place.refusal ?? noDocuments(unusable, turn, message));
      const left = [...found, ...doubts];
      const note = left.length === 0 ? '' : `\n\nWHOOSH still finds:\n${listOf(left, context.folder)}`;
      // An author agrees with its own revision, which saves its turn in the vote.
      const agreed = assignment.phase === 'revise' && found.length === 0 ? changed : [];
      const votes = agreed.map((artifact) => ({
        artifact,
        vote: 'yes' as const,
        reason: 'Its author has revised it.',
      }));
      return { ...answer, text: `${answer.text}${note}`, votes, documents };
    }
    for (const { text } of doubts) told.add(text);
    message = await place.prompt(request);
    answer = mergeAnswers(answer, readMemberAnswer(message));
  }
}

async function readOwn({ place, context, assignment: { kinds } }: Opened) {
  const written = await readWrittenPlan(place.checkout, context.folder, kinds);
  const unusable = kinds.flatMap((kind): Problem[] => {
    const content = written.documents[kind];
    const text = content === undefined ? MISSING : sizeProblem(content);
    return text === undefined ? [] : [{ kind, text }];
  });
  return { ...written, unusable };
}

function noDocuments(unusable: readonly Problem[], { context }: Opened, message: string): string {
  const last = message.trim() === '' ? noResult('') : `Its last message:\n\n${fitText(message, 1_000)}`;
  return `The agent did not write its part of the plan.\n\n${listOf(unusable, context.folder)}\n\n${last}`;
}

/** A critique in plain text has no votes. They follow in the phase `vote`. */
async function judge(turn: Opened): Promise<MemberAnswer> {
  const { place, assignment, context, problems } = turn;
  const { phase, kinds } = assignment;
  let message = await place.prompt(councilPrompt(turn));
  let answer = readMemberAnswer(message);
  const isText = phase === 'critique' && answer.votes.length === 0 && answer.text !== '';
  const request = followUpPrompt(
    {
      votes: isText ? [] : kinds.filter((kind) => !answer.votes.some(({ artifact }) => artifact === kind)),
      // After an objection, the author answers.
      points: isText || answer.votes.some(({ vote }) => vote === 'no') ? [] : unanswered(turn, answer),
    },
    context.folder,
  );
  if (request !== undefined) {
    message = await place.prompt(request);
    answer = mergeAnswers(answer, readMemberAnswer(message));
  }
  if (answer.votes.length === 0) {
    if (phase === 'critique' && place.refusal === undefined && answer.text !== '') return answer;
    throw new AgentUnusable(place.refusal ?? noResult(message.trim()));
  }
  const votes = kinds.map((artifact) => {
    const own = answer.votes.find((vote) => vote.artifact === artifact);
    const found = problems.filter(({ kind }) => kind === artifact).map(({ text }) => text);
    if (own !== undefined && (own.vote === 'no' || found.length === 0)) return own;
    return {
      artifact,
      vote: 'no' as const,
      reason: fitText(found.join(' '), 2_000) || 'The agent gave no valid vote.',
    };
  });
  return { ...answer, votes };
}

function unanswered({ owed }: Opened, { points }: MemberAnswer): number[] {
  return owed.filter((number) => !points.some(({ point }) => point === number));
}
