import { type proof as proofs } from '@whoosh/contracts';
import { marked } from '../../domain/marked.ts';

const FINDINGS: Readonly<Record<Exclude<proofs.Proof['verdict'], 'proven'>, string>> = {
  no_test: 'Your change has no new or changed test.',
  passes_without: 'Your new and changed tests also pass without the rest of your change.',
  unknown: 'WHOOSH could not show that a test fails without your change and passes with it.',
};

/** The request for the one further turn of a bug fix without proof. */
export function proofPrompt({ verdict, note, weakened }: proofs.Proof): string | undefined {
  if (verdict === 'proven') return undefined;
  return [
    `Your change is a bug fix, and it has no proof. ${FINDINGS[verdict]}`,
    ...(note === undefined ? [] : [`What WHOOSH has found, as data:\n${marked('proof', note)}`]),
    ...(weakened.length === 0
      ? []
      : [
          `The pull request will also name these changes of tests. Undo those that the task does not need:\n${marked('tests', weakened.join('\n'))}`,
        ]),
    'Add a test that the checks run, that fails on the base branch because of the bug, and that passes with your fix. If no test can show this bug, change nothing, and say why in the summary. You get this request only once.',
  ].join('\n\n');
}
