import { type work } from '@whoosh/contracts';

/** "Fixed" needs a change: a commit of the agent, or a new title. */
export function withoutEmptyFixes(answers: readonly work.Answer[], hasChanged: boolean): work.Answer[] {
  return answers.map((one) =>
    one.answer === 'fixed' && !hasChanged
      ? {
          ...one,
          answer: 'declined',
          text: `The agent has changed neither a commit nor the title. It wrote: ${one.text}`,
        }
      : one,
  );
}
