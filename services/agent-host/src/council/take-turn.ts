/** One turn of a member with its coding agent. The result is not submitted yet. */
import { councils } from '@whoosh/contracts';
import { type Documents, type Problem, withTriedTests } from '@whoosh/repository-rules/plans';
import { AgentUnusable } from '../coding-agent/coding-agent.ts';
import { unjudgedVersions } from './domain/assignment.ts';
import { draftsFor, mayDraft } from './domain/drafts.ts';
import { affectedKinds, type ArtifactKind } from './domain/documents.ts';
import {
  fitText,
  type MemberAnswer,
  memberMistakes,
  mergeAnswers,
  type PhaseResult,
  readMemberAnswer,
  type Vote,
} from './domain/member-answer.ts';
import { owedReviewItems, withAnswers } from './domain/review-items.ts';
import { doubtsAboutForm, findProblems, type PlanContext, sizeProblem } from './domain/problems.ts';
import { type CouncilPrompt, followUpPrompt, isWriting, listOf } from './domain/prompts.ts';
import { noResult } from '../results/no-result.ts';
import { readWrittenPlan, writePlan } from './plan-folder.ts';
import { type Input } from './planning-input.ts';
import { type MemberSession, type MemberWorkplace } from './member-session.ts';

/** Further prompts for one author. What is still wrong afterwards gets a vote against it. */
const REPAIRS_MAX = 2;
const MISSING = `It is missing, empty, a link, or larger than ${councils.ARTIFACT_BYTES_MAX / 1024} KiB.`;

export interface Turn extends Pick<CouncilPrompt, 'assignment' | 'council' | 'role' | 'answers'> {
  readonly input: Input;
  /** The newest version of each artifact of this council. */
  readonly artifacts: Documents;
}

export interface TurnResult extends PhaseResult {
  readonly documents: Documents;
}

interface Opened extends CouncilPrompt {
  readonly workplace: MemberWorkplace;
  readonly session: MemberSession;
  readonly context: PlanContext;
  /** What the checkout has at the beginning of the turn, apart from the drafts. */
  readonly newest: Documents;
  /** The points that need an answer in this turn. */
  readonly owed: readonly number[];
}

export async function takeTurn(
  workplace: MemberWorkplace,
  session: MemberSession,
  turn: Turn,
): Promise<TurnResult> {
  const { assignment, council, role, input, answers, artifacts } = turn;
  const { folder, steps } = input;
  const present =
    input.plan_number > 1
      ? (await readWrittenPlan(workplace.isolation.files, workplace.checkout, folder)).documents
      : {};
  const newest = { ...present, ...artifacts };
  const drafts = isWriting(assignment) ? draftsFor(role, answers) : {};
  await writePlan(workplace.isolation.files, workplace.checkout, folder, { ...newest, ...drafts });
  const context = { folder, present, steps };
  const points = withAnswers(input.points, answers);
  const votesToo = isWriting(assignment) && (input.plan_number > 1 || assignment.phase === 'revise');
  const ofOthers = unjudgedVersions(council, role)
    .map(({ kind }) => kind)
    .filter((kind) => !assignment.kinds.includes(kind));
  const opened: Opened = {
    ...turn,
    workplace,
    session,
    toJudge: votesToo ? ofOthers : undefined,
    context,
    newest,
    drafts,
    points,
    owed: assignment.phase === 'vote' ? [] : owedReviewItems(points, answers, { role, folder }),
    problems: findProblems(newest, context),
    changed: councils.ARTIFACT_KINDS.filter((kind) => newest[kind] !== present[kind]),
    files: workplace.files,
    guides: workplace.guides,
    rules: workplace.rules,
    checks: workplace.checks,
    hasRulesFile: workplace.rulesFile !== undefined,
    isListOnly: input.isMissing === true,
  };
  if (!isWriting(assignment)) return { ...(await judge(opened)), documents: {} };
  if (!mayKeep(opened)) return await write(opened);
  const documents = Object.fromEntries(assignment.kinds.map((kind) => [kind, newest[kind]]));
  return { text: 'No point concerns my documents, so they stay.', votes: [], points: [], documents };
}

/** An author of a further council needs its agent only for a point, a problem, a request of another author, or a change that it builds on. */
function mayKeep({ assignment, answers, owed, problems, context, newest }: Opened): boolean {
  const { phase, round, kinds } = assignment;
  const isFine = (kind: ArtifactKind) =>
    context.present[kind] !== undefined && !problems.some((problem) => problem.kind === kind);
  if (phase !== 'propose' || round > 1 || !kinds.every(isFine)) return false;
  const asked = answers.flatMap(({ objects_to: named = [] }) => named);
  const concerned = [...asked, ...affectedKinds(context.present, newest)];
  return owed.length === 0 && !kinds.some((kind) => concerned.includes(kind));
}

async function write(turn: Opened): Promise<TurnResult> {
  const { workplace, session, context, assignment, toJudge } = turn;
  const { kinds } = assignment;
  let message = await session.begin(workplace, turn, { ...turn.newest, ...turn.drafts });
  let answer = readMemberAnswer(message);
  const told = new Set<string>();
  for (let repairs = 0; ; repairs += 1) {
    const { documents, leftOut, unusable } = await readOwn(turn);
    const all = { ...turn.newest, ...documents };
    const found = findProblems(all, context).filter(({ kind }) => kinds.includes(kind));
    const problems = [...unusable, ...found];
    const changed = kinds.filter((kind) => documents[kind] !== turn.newest[kind]);
    const doubts = [...leftOut];
    const attempt = problems.length === 0 ? await workplace.tryOut(all, changed) : undefined;
    if (attempt) doubts.push(...(turn.isListOnly ? [] : doubtsAboutForm(all, changed)), ...attempt.doubts);
    const asked = (answer.needsChange ?? []).filter((kind) => !kinds.includes(kind));
    const points = repairs === 0 && asked.length === 0 ? unanswered(turn, answer) : [];
    // An author may end with plain text, unless something is missing.
    const mistakes =
      repairs === 0 && (points.length > 0 || /\{\s*"/.test(message)) ? memberMistakes(message) : [];
    const untold = doubts.filter(({ text }) => !told.has(text));
    const request = followUpPrompt({ problems, points, mistakes, doubts: untold }, context.folder);
    // An agent that writes nothing twice has another problem, such as an error of its model.
    const isSilent = repairs > 0 && unusable.length === kinds.length;
    if (request === undefined || repairs === REPAIRS_MAX || isSilent) {
      if (unusable.length > 0)
        throw new AgentUnusable(workplace.refusal ?? noDocuments(unusable, turn, message));
      const left = [...found, ...doubts];
      const note = left.length === 0 ? '' : `\n\nWHOOSH still finds:\n${listOf(left, context.folder)}`;
      const judged =
        toJudge === undefined ? [] : [...toJudge, ...kinds.filter((kind) => changed.includes(kind))];
      const votes = answer.votes.filter(({ artifact }) => judged.includes(artifact));
      // In the phase propose, the later authors see the changes by themselves.
      const affected = assignment.phase === 'revise' ? affectedKinds(turn.newest, all) : [];
      session.end(workplace, all);
      const draft = await readDraft(turn, all, answer);
      return {
        ...answer,
        ...(draft && { draft }),
        // Only the author says that its document has changed.
        points: answer.points.filter((one) => !draft || changed.length > 0 || one.answer !== 'changed'),
        text: withTriedTests(`${answer.text}${note}`, attempt?.tried),
        votes: withDefects(votes, findProblems(all, context)),
        needsChange: [...asked, ...affected],
        documents,
      };
    }
    for (const { text } of doubts) told.add(text);
    message = await workplace.prompt(request);
    answer = mergeAnswers(answer, readMemberAnswer(message));
  }
}

/** The first document of another author that the member has changed, asked for and voted for. */
async function readDraft(
  turn: Opened,
  all: Documents,
  answer: MemberAnswer,
): Promise<councils.Draft | undefined> {
  const { workplace, context, assignment, input } = turn;
  const kind = answer.needsChange?.find(
    (one) =>
      !assignment.kinds.includes(one) &&
      answer.votes.some(({ artifact, vote }) => artifact === one && vote === 'yes'),
  );
  if (kind === undefined || !mayDraft(assignment, input.plan_number)) return undefined;
  const content = (
    await readWrittenPlan(workplace.isolation.files, workplace.checkout, context.folder, [kind])
  ).documents[kind];
  const isValid = !findProblems({ ...all, [kind]: content }, context).some((one) => one.kind === kind);
  return isValid && content !== all[kind] ? councils.Draft.safeParse({ kind, content }).data : undefined;
}

async function readOwn({ workplace, context, assignment: { kinds } }: Opened) {
  const written = await readWrittenPlan(workplace.isolation.files, workplace.checkout, context.folder, kinds);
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

/** A vote that is still missing is not cast. The phase `vote` asks for it again, as it does after a critique in plain text. */
async function judge(turn: Opened): Promise<PhaseResult> {
  const { workplace, session, assignment, context, problems, newest } = turn;
  const { phase, kinds } = assignment;
  let message = await session.begin(workplace, turn, newest);
  let answer = readMemberAnswer(message);
  const isText = phase === 'critique' && !/\{\s*"/.test(message) && answer.text !== '';
  const lacking = {
    votes: kinds.filter((kind) => !answer.votes.some(({ artifact }) => artifact === kind)),
    // After an objection, the author answers.
    points: answer.votes.some(({ vote }) => vote === 'no') ? [] : unanswered(turn, answer),
    mistakes: memberMistakes(message),
  };
  const request = isText ? undefined : followUpPrompt(lacking, context.folder);
  if (request !== undefined) {
    message = await workplace.prompt(request);
    answer = mergeAnswers(answer, readMemberAnswer(message));
  }
  session.end(workplace, newest);
  const isCritique = phase === 'critique';
  const votes = answer.votes.filter(
    ({ artifact, vote }) => kinds.includes(artifact) || (isCritique && vote === 'no'),
  );
  if (votes.length > 0) return { ...answer, votes: withDefects(votes, problems) };
  if (kinds.length === 0) return { ...answer, votes, isPass: true };
  if (isCritique && workplace.refusal === undefined && answer.text !== '') return { ...answer, votes };
  throw new AgentUnusable(workplace.refusal ?? noResult(message.trim()));
}

/** The council service cannot see every defect that makes a project plan unusable, so the member rejects such a version, and says who found it. */
function withDefects(votes: readonly Vote[], problems: readonly Problem[]): Vote[] {
  return votes.map((own) => {
    const found = problems.filter(({ kind }) => kind === own.artifact).map(({ text }) => text);
    if (own.vote === 'no' || found.length === 0) return own;
    return {
      ...own,
      vote: 'no',
      reason: fitText(`WHOOSH's validation rejects it: ${found.join(' ')}`, 2_000),
    };
  });
}

function unanswered({ owed }: Opened, { points }: MemberAnswer): number[] {
  return owed.filter((number) => !points.some(({ point }) => point === number));
}
