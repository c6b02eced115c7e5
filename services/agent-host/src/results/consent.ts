/** The repair of an update may weaken a test only with a line `@whoosh allow PATH…` of a maintainer. */
import { type work } from '@whoosh/contracts';
import { type ExecutorAnswer } from './answer.ts';

/** One question offers this many files, and names this many findings. A further question has the rest. */
const NAMED_MAX = 20;

/** The weakened tests that no consent covers. */
export interface Unallowed {
  readonly weakened: readonly string[];
  /** The changed files that can have caused them. */
  readonly paths: readonly string[];
}

/** Turns the agent's answer into the question that offers the line. */
export function askForConsent(answer: ExecutorAnswer, { weakened, paths }: Unallowed): ExecutorAnswer {
  const words = paths.slice(0, NAMED_MAX).map((path) => (/[\s,]/.test(path) ? `"${path}"` : path));
  const summary = [
    `May this update change its tests? To agree, write this line in a comment in Gitea:\n\n\`\`\`\n@whoosh allow ${words.join(' ')}\n\`\`\``,
    weakened
      .slice(0, NAMED_MAX)
      .map((line) => `- ${line}`)
      .join('\n'),
    `The agent says: ${answer.outcome === 'question' ? answer.summary : (answer.changed_tests ?? answer.summary)}`,
  ].join('\n\n');
  return {
    ...answer,
    outcome: 'question',
    summary,
    answers: answer.answers.filter((one) => one.answer !== 'fixed'),
  };
}

/** Says who has allowed which of the changed files. */
export function consentNotices(consents: readonly work.Consent[], changed: readonly string[]): string[] {
  return consents.flatMap(({ by, paths }) =>
    paths
      .filter((path) => changed.includes(path))
      .map((path) => `\`${by}\` has allowed the change of \`${path}\`.`),
  );
}
