/** The rule that decides whether the guess or the translation of the workflows runs. */
import { type planChoices } from '@whoosh/contracts';
import { type EnvironmentPlan } from '../plan/plan.ts';
import { type Candidates, digestOfPlans } from './candidates.ts';

type Choice = planChoices.PlanChoice;

/** What the checks of one plan have shown on a base commit. Linters do not count. */
export interface Score {
  /** The number of passed tests. A check that reports no numbers counts as one. */
  readonly passed: number;
  /** Whether a check has passed without numbers, so that `passed` is only a lower bound. */
  readonly isUncounted: boolean;
  /** The number of failed tests, checks and steps. */
  readonly failed: number;
  /** Whether a check has no verdict, so that each pull request would stay a draft. */
  readonly isBlocked: boolean;
  readonly hasSkipped: boolean;
  /** The number of projects that no check covers. */
  readonly uncovered: number;
  /** These sentences tell people the first problem, or else the numbers. */
  readonly finding: string;
}

/** Returns the reason `undecided` when only runs can tell. */
export function chooseWithoutRuns({ guess, translation }: Candidates, isIsolated: boolean): Choice {
  if (translation === undefined) return { uses: 'guess', reason: 'no_translation' };
  if (digestOfPlans(guess) === digestOfPlans(translation)) return { uses: 'guess', reason: 'same' };
  return { uses: 'guess', reason: isIsolated ? 'undecided' : 'not_isolated' };
}

export function chosenPlan({ guess, translation = guess }: Candidates, { uses }: Choice): EnvironmentPlan {
  return uses === 'workflow' ? translation : guess;
}

/** Whether people are offered the translation as a file, although the guess runs. */
export function isOnlyProposed({ reason }: Pick<Choice, 'reason'>): boolean {
  return reason === 'not_isolated' || reason === 'guess_passes';
}

/** A further check or server suggests tests that the guess does not even find. */
export function mayMissTests({ guess, translation = guess }: Candidates, score: Score): boolean {
  const size = ({ checks, services }: EnvironmentPlan) =>
    checks.filter(({ isLinter }) => !isLinter).length + services.length;
  return !isGreen(score) || score.hasSkipped || score.uncovered > 0 || size(translation) > size(guess);
}

/**
 * A choice that is not final counts only for this commit, because a broken base or an outage can be its cause.
 *
 * @param translation is undefined when the guess misses no tests
 * @param before the choice so far, perhaps between earlier plans
 * @param hasExtras whether the translation checks more than its tests show, so that it wins a tie
 */
export function chooseByRuns(
  guess: Score,
  translation: Score | undefined,
  before: Choice | undefined,
  hasExtras: boolean = false,
): { readonly choice: Choice; readonly isFinal: boolean } {
  if (translation === undefined) return { choice: { uses: 'guess', reason: 'guess_passes' }, isFinal: true };
  const isAsGood = translation.passed > 0 && !translation.isBlocked && translation.failed === guess.failed;
  if (hasExtras && isAsGood && !isBetter(guess, translation)) {
    const finding = 'A build or further tests of the workflow do not run.';
    return { choice: { uses: 'workflow', reason: 'guess_incomplete', finding }, isFinal: true };
  }
  const found = compare(guess, translation);
  const isFinal = guess.passed + translation.passed > 0;
  if (before === undefined || isGreen(translation)) {
    // A translation that only leaves out the red tests repairs nothing.
    const isKept =
      before?.reason === 'guess_passes' &&
      !guess.isBlocked &&
      guess.failed > 0 &&
      !translation.isUncounted &&
      translation.passed <= guess.passed;
    return { choice: isKept ? before : found, isFinal };
  }
  if (before.uses === 'workflow')
    return isBetter(guess, translation) ? { choice: found, isFinal: false } : { choice: before, isFinal };
  const isRed =
    guess.failed > 0 && guess.failed <= translation.failed && guess.isBlocked === translation.isBlocked;
  return { choice: before.reason === 'guess_passes' && isRed ? before : found, isFinal };
}

function compare(guess: Score, translation: Score): Choice {
  // A translation with a failure never replaces a guess without one.
  if (isBetter(translation, guess) && (isGreen(translation) || !isGreen(guess)))
    return { uses: 'workflow', reason: 'guess_incomplete', finding: guess.finding };
  const { finding } = translation;
  if (!isGreen(translation)) return { uses: 'guess', reason: 'translation_fails', finding };
  return isGreen(guess) && guess.uncovered === 0 && translation.passed >= guess.passed
    ? { uses: 'guess', reason: 'guess_passes' }
    : { uses: 'guess', reason: 'translation_not_better', finding };
}

function isBetter(one: Score, other: Score): boolean {
  if (one.passed === 0 || other.passed === 0) return one.passed > 0;
  if (one.isBlocked !== other.isBlocked) return other.isBlocked;
  const more = one.isUncounted || other.isUncounted ? 0 : one.passed - other.passed;
  return (more || other.failed - one.failed || other.uncovered - one.uncovered) > 0;
}

function isGreen({ passed, failed, isBlocked }: Score): boolean {
  return passed > 0 && failed === 0 && !isBlocked;
}
