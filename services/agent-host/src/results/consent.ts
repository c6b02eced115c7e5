/** Only a maintainer's line `@whoosh allow PATH…` lets a change weaken a test, so each question about that offers it. */
import { type work } from '@whoosh/contracts';
import { allowLine, keepsExpectations } from '@whoosh/contracts/consent';
import { type ExecutorAnswer } from './answer.ts';

/** One question names this many findings. The pull request has all. */
const NAMED_MAX = 20;

/** The weakened tests that no consent covers. */
export interface Unallowed {
  readonly weakened: readonly string[];
  /** The changed files that can have caused them. */
  readonly paths: readonly string[];
}

export type ConsentTask = Pick<
  work.TaskWork,
  'request' | 'project' | 'takes_candidate' | 'takes_expectations'
>;

/** A monitor of an earlier release would show changed expectations to nobody. */
export function needsConsentForExpectations(task: ConsentTask): boolean {
  const hasReviewer = task.takes_candidate === true && task.takes_expectations === true;
  return keepsExpectations(task, { isStep: task.project !== undefined, hasReviewer });
}

/** Groups the files by the commit of the last result that has named them as weakened. */
export function groupByNamingCommit(
  files: readonly string[],
  rounds: readonly work.RoundRecord[],
): [commit: string, files: string[]][] {
  const groups = Map.groupBy(
    files,
    (path) =>
      rounds.findLast(({ head, proof }) => head !== null && proof?.weakened_files?.includes(path))?.head,
  );
  return [...groups].flatMap(([commit, paths]) => (commit ? [[commit, paths]] : []));
}

/** Turns the agent's answer into the question that offers the line. */
export function askForConsent(answer: ExecutorAnswer, { weakened, paths }: Unallowed): ExecutorAnswer {
  const isOwn = answer.outcome === 'question';
  const summary = [
    isOwn ? answer.summary : 'May this update change its tests?',
    `To allow the change of these tests, write this line in a comment in Gitea:\n\n\`\`\`\n${allowLine(paths)}\n\`\`\``,
    weakened
      .slice(0, NAMED_MAX)
      .map((line) => `- ${line}`)
      .join('\n'),
    !isOwn && `The agent says: ${answer.changed_tests ?? answer.summary}`,
  ];
  return {
    ...answer,
    outcome: 'question',
    allow: [...paths],
    summary: summary.filter(Boolean).join('\n\n'),
    answers: answer.answers.filter((one) => isOwn || one.answer !== 'fixed'),
  };
}
