/** Only a maintainer's line `@whoosh allow PATH…` lets a change weaken a test, so each question about that offers it. */
import { allowLine } from '@whoosh/contracts/consent';
import { type ExecutorAnswer } from './answer.ts';

/** One question names this many findings. The pull request has all. */
const NAMED_MAX = 20;

/** The weakened tests that no consent covers. */
export interface Unallowed {
  readonly weakened: readonly string[];
  /** The changed files that can have caused them. */
  readonly paths: readonly string[];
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
