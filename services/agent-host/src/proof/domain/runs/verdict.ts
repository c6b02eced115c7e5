import { type proof as proofs } from '@whoosh/contracts';
import { type Change } from '../change/change.ts';
import { linesOnlyIn } from '../change/changed-file.ts';
import { type Judgement } from './judge-check.ts';

const NAMED_TESTS_MAX = 5;

export interface Verdict {
  readonly verdict: proofs.Proof['verdict'];
  readonly tests: readonly string[];
  readonly notes: readonly string[];
}

export function unknown(...notes: string[]): Verdict {
  return { verdict: 'unknown', tests: [], notes };
}

export function noTest({ product }: Change): Verdict {
  const hasExamples = product.some(({ before, after }) =>
    linesOnlyIn(after, before).some((line) => /^(?:>>> |\/\/[/!] +assert)/.test(line)),
  );
  return {
    verdict: 'no_test',
    tests: [],
    notes: hasExamples ? ['Examples in doc comments are not run on the base.'] : [],
  };
}

/** The verdict of all checks. Returns undefined when they pass, and nothing shows yet that they run the tests of the change. */
export function verdictOf(judgements: readonly Judgement[], change: Change): Verdict | undefined {
  const proven = judgements.filter((each) => each.is === 'proven');
  if (proven.length > 0) {
    const notes = new Set(proven.flatMap(({ note }) => note ?? []));
    return {
      verdict: 'proven',
      tests: [...new Set(proven.flatMap(({ tests }) => tests))],
      notes: [...notes],
    };
  }
  const open = judgements.filter((each) => each.is === 'unknown');
  const related = open.filter(({ isUnrelated }) => !isUnrelated);
  if (related.length > 0) return unknown(...related.map(({ note }) => note));
  const passing = judgements.filter((each) => each.is === 'passing');
  if (passing.some(({ hasRun }) => hasRun)) return { verdict: 'passes_without', tests: [], notes: [] };
  const { tests } = change;
  if (tests.length > 0 && tests.every(({ skips }) => skips > 0))
    return unknown('The new and changed tests are skipped.');
  if (passing.length > 0) return undefined;
  return open.length > 0
    ? unknown(...open.map(({ note }) => note))
    : unknown('The checks do not run the new and changed tests.');
}

export function repairedNote(tests: readonly string[]): string[] {
  if (tests.length === 0) return [];
  const more = tests.length > NAMED_TESTS_MAX ? ` and ${tests.length - NAMED_TESTS_MAX} more` : '';
  return [
    `Existing tests that fail on the base and pass with the change: ${tests.slice(0, NAMED_TESTS_MAX).join(', ')}${more}.`,
  ];
}
