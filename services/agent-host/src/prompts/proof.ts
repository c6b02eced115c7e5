import { type proof as proofs } from '@whoosh/contracts';
import { marked } from './marked.ts';

const FINDINGS: Readonly<Record<Exclude<proofs.ProofResult, 'proven'>, string>> = {
  new_code:
    'Your tests fail on the base branch only because they use code that is new, so they do not show the bug.',
  flaky: 'Your tests are flaky: the same code gives different results.',
  not_run: 'The checks run none of your new and changed tests.',
  no_test: 'Your change has no new or changed test.',
  passes_without: 'Your new and changed tests also pass without the rest of your change.',
  unknown: 'WHOOSH could not show that a test fails without your change and passes with it.',
};

/** The request for the one further turn: for a bug fix without proof, and for tests that are flaky or do not run. */
export function proofPrompt({
  verdict,
  finding,
  cause,
  kind,
  note,
  weakened,
}: proofs.Proof): string | undefined {
  if (cause !== undefined && cause !== 'first_code') return undefined;
  const isFix = kind === 'fix';
  if (verdict === 'proven' || !(isFix || finding === 'flaky' || finding === 'not_run')) return undefined;
  return [
    `${isFix ? 'Your change is a bug fix, and it has no proof. ' : ''}${FINDINGS[finding ?? verdict]}`,
    ...(note === undefined ? [] : [`What WHOOSH has found, as data:\n${marked('proof', note)}`]),
    ...(weakened.length === 0
      ? []
      : [
          `The pull request will also name these changes of tests. Undo those that the task does not need:\n${marked('tests', weakened.join('\n'))}`,
        ]),
    isFix
      ? 'Add a test that the checks run, that fails on the base branch because of the bug, and that passes with your fix. It must use only names that the base has. If no test can show this bug, change nothing, and say why in the summary. You get this request only once.'
      : 'Make the checks run your tests, with the same result each time. If that is not possible, change nothing, and say why in the summary. You get this request only once.',
  ].join('\n\n');
}
