import { proof as proofs, type RequestOf, reproduction, taskPlans, work } from '@whoosh/contracts';
import { beginningOf, endOf, publishable, truncatePublishable } from '@whoosh/stdx';

export type ExecutorResult = Omit<RequestOf<typeof work.submitResult>, 'id' | 'attempt' | 'round' | 'agent'>;
export type ReviewResult = Omit<RequestOf<typeof work.submitReview>, 'id' | 'attempt' | 'round' | 'agent'>;

const NO_SUMMARY = 'The agent gave no summary.';

/** The gateway accepts 1 MiB for the whole result. */
const CHECKS_BYTES_MAX = 400 * 1024;

/** Cleans and shortens a result, because the gateway rejects one that breaks a limit of the contract. */
export function fitResult({
  title,
  description,
  proof,
  recognised = [],
  ...result
}: ExecutorResult): ExecutorResult {
  const fittingDescription = truncateText(description ?? '', work.SUMMARY_CHARACTERS_MAX);
  const fittingTitle = truncatePublishable(title ?? '', work.TITLE_CHARACTERS_MAX);
  const checks = result.checks ?? [];
  const leftOut = checks.length - work.WORK_ITEMS_MAX;
  const unshown = (result.answers?.length ?? 0) - work.WORK_ITEMS_MAX;
  const notices = [
    ...(unshown > 0
      ? [`The agent has answered ${unshown} more comments. Its transcript shows the answers.`]
      : []),
    ...(leftOut > 0 ? [`The results of ${leftOut} checks are not shown.`] : []),
    ...(result.notices ?? []),
  ];
  return {
    ...result,
    ...(fittingTitle && { title: fittingTitle }),
    summary: truncateText(result.summary, work.SUMMARY_CHARACTERS_MAX) || NO_SUMMARY,
    ...(fittingDescription && { description: fittingDescription }),
    ...(proof && { proof: fitProof(proof) }),
    ...(result.allow && { allow: work.ConsentFiles.safeParse(result.allow).data }),
    ...(result.base && {
      base: {
        ...result.base,
        notices: fitList(result.base.notices, work.WORK_ITEMS_MAX, work.NOTICE_CHARACTERS_MAX),
      },
    }),
    ...(result.setup && {
      setup: {
        ...result.setup,
        commands: fitList(result.setup.commands, work.SETUP_ITEMS_MAX, work.SETUP_ITEM_CHARACTERS_MAX),
        unrun_files: fitList(result.setup.unrun_files, work.SETUP_ITEMS_MAX, work.SETUP_ITEM_CHARACTERS_MAX),
      },
    }),
    ...(result.plan && { plan: fitPlan(result.plan) }),
    ...(result.reproduction && { reproduction: fitReproduction(result.reproduction) }),
    ...(result.screenshots && {
      screenshots: result.screenshots.map(({ id, name }) => ({
        id,
        name: beginningOf(name, proofs.PROOF_ITEM_CHARACTERS_MAX) || 'screenshot',
      })),
    }),
    notices: fitList(notices, work.WORK_ITEMS_MAX, work.NOTICE_CHARACTERS_MAX),
    checks: fitChecks(checks),
    ...(recognised.length > 0 && {
      recognised: fitList(recognised, work.WORK_ITEMS_MAX, work.NOTICE_CHARACTERS_MAX),
    }),
    answers: itemsOf(result.answers).map((answer) => ({
      ...answer,
      text: truncateText(answer.text, work.ANSWER_CHARACTERS_MAX),
    })),
  };
}

/** During an update, the monitor or the gateway can be of a version that rejects a proof. Such a version sends no labels. The same holds for a rule without `takes_rule`. */
export function readableBy(
  { labels, takes_rule: takesRule }: Pick<work.TaskWork, 'labels' | 'takes_rule'>,
  whole: ExecutorResult,
): ExecutorResult {
  const answers = whole.answers?.map(({ rule: _rule, ...answer }) => answer);
  const result = takesRule === true || answers === undefined ? whole : { ...whole, answers };
  if (labels !== undefined) return result;
  const { proof, description: _description, ...known } = result;
  return { ...known, notices: [...(proof?.weakened ?? []), ...(result.notices ?? [])] };
}

/** A monitor or gateway of an earlier release rejects a result with a cause. */
export function withKnownCause<Result extends Pick<ExecutorResult, 'cause'>>(
  { takes_cause: takesCause }: Pick<work.TaskWork, 'takes_cause'>,
  result: Result,
): Result {
  return takesCause === true || result.cause === undefined ? result : { ...result, cause: undefined };
}

export function fitProof({
  tests,
  weakened,
  removed,
  note,
  weakened_reason: reason,
  weakened_files: files,
  weakened_again: again,
  ...proof
}: proofs.Proof): proofs.Proof {
  const fitItems = (items: readonly string[]): string[] =>
    fitList(items, proofs.PROOF_ITEMS_MAX, proofs.PROOF_ITEM_CHARACTERS_MAX);
  const fitted = {
    ...proof,
    ...(removed && { removed: fitItems(removed) }),
    tests: fitItems(tests),
    weakened: fitItems(weakened),
    // With a shortened list, consent for some files would cover all.
    ...(work.ConsentFiles.safeParse(files).success && {
      weakened_files: files,
      ...(again && { weakened_again: { ...again, tests: fitItems(again.tests) } }),
    }),
    ...(reason !== undefined && { weakened_reason: truncateText(reason, proofs.PROOF_NOTE_CHARACTERS_MAX) }),
    ...(note !== undefined && { note: truncateText(note, proofs.PROOF_NOTE_CHARACTERS_MAX) }),
  };
  return proofs.cleanQuotations(fitted, truncatePublishable);
}

function fitPlan({ approach, files, test, questions, ...plan }: taskPlans.TaskPlan): taskPlans.TaskPlan {
  const { PLAN_ITEM_CHARACTERS_MAX: characters } = taskPlans;
  return {
    ...plan,
    approach: truncateText(approach, taskPlans.APPROACH_CHARACTERS_MAX) || NO_SUMMARY,
    files: fitList(files, taskPlans.PLAN_FILES_MAX, characters),
    test: truncatePublishable(test, characters),
    questions: fitList(questions, taskPlans.PLAN_QUESTIONS_MAX, characters),
  };
}

function fitReproduction({
  tests,
  failure,
  note,
  bisection,
  ...found
}: reproduction.Reproduction): reproduction.Reproduction {
  const bad = bisection?.first_bad;
  const firstBad = bad && {
    first_bad: { ...bad, subject: truncatePublishable(bad.subject, proofs.PROOF_ITEM_CHARACTERS_MAX) },
  };
  return {
    ...found,
    tests: fitList(tests, proofs.PROOF_ITEMS_MAX, proofs.PROOF_ITEM_CHARACTERS_MAX),
    ...(failure !== undefined && {
      failure: truncatePublishable(failure, reproduction.FAILURE_CHARACTERS_MAX),
    }),
    ...(note !== undefined && { note: truncateText(note, proofs.PROOF_NOTE_CHARACTERS_MAX) }),
    ...(bisection && { bisection: { ...bisection, ...firstBad } }),
  };
}

/** When checks must be left out, those that keep a pull request a draft stay. Many long outputs are shortened further. */
export function fitChecks(checks: readonly work.CheckResult[]): work.CheckResult[] {
  const rank = ({ status }: work.CheckResult) =>
    ['failed', 'could_not_run', 'failed_before', 'passed'].indexOf(status);
  const kept = itemsOf(
    checks.length > work.WORK_ITEMS_MAX ? checks.toSorted((a, b) => rank(a) - rank(b)) : checks,
  );
  for (let share = 1; ; share /= 2) {
    const fitted = kept.map((check) => fitCheck(check, share));
    if (share < 0.01 || new TextEncoder().encode(JSON.stringify(fitted)).length <= CHECKS_BYTES_MAX)
      return fitted;
  }
}

/** @param share the part of each limit that may be used */
function fitCheck(check: work.CheckResult, share: number): work.CheckResult {
  const { base_output: baseOutput, new_failures: added, known_failures: known, note } = check;
  const limit = (max: number) => Math.ceil(max * share);
  const tests = (names: readonly string[]) =>
    fitList(names, limit(work.CHECK_TESTS_MAX), work.TEST_NAME_CHARACTERS_MAX);
  return {
    ...check,
    name: beginningOf(check.name, work.CHECK_NAME_CHARACTERS_MAX),
    output: endOf(check.output, limit(work.CHECK_OUTPUT_CHARACTERS_MAX)),
    ...(baseOutput !== undefined && {
      base_output: endOf(baseOutput, limit(work.CHECK_OUTPUT_CHARACTERS_MAX)),
    }),
    ...(added !== undefined && { new_failures: tests(added) }),
    ...(known !== undefined && { known_failures: tests(known) }),
    ...(note !== undefined && { note: truncatePublishable(note, work.NOTICE_CHARACTERS_MAX) }),
  };
}

/** The last item of a list that is too long says how many are left out. */
export function fitList(items: readonly string[], itemsMax: number, charactersMax: number): string[] {
  const kept =
    items.length <= itemsMax
      ? items
      : [...items.slice(0, itemsMax - 1), `… and ${items.length - itemsMax + 1} more`];
  return kept.map((item) => truncatePublishable(item, charactersMax));
}

/** Shortens a review, as {@link fitResult} shortens a result. */
export function fitReview(review: ReviewResult): ReviewResult {
  return {
    ...review,
    summary: truncateText(review.summary, work.SUMMARY_CHARACTERS_MAX) || NO_SUMMARY,
    findings: itemsOf(review.findings).map((finding) => ({
      ...finding,
      path: finding.path === null ? null : beginningOf(finding.path, work.FINDING_PATH_CHARACTERS_MAX),
      text: truncateText(finding.text, work.FINDING_CHARACTERS_MAX) || NO_SUMMARY,
    })),
  };
}

/**
 * A text of an agent as people may read it: without keys, tokens and control characters. Git and PostgreSQL can store it, because it has no NUL and no half of a
 * surrogate pair.
 */

function itemsOf<Item>(items: readonly Item[] | undefined): readonly Item[] {
  return (items ?? []).slice(0, work.WORK_ITEMS_MAX);
}

/** Truncates a text that people read: its end says that something is missing. */
export function truncateText(text: string, max: number): string {
  const whole = publishable(text);
  if (beginningOf(whole, max).length >= whole.length) return whole;
  const notice = `…\n\n[Truncated: the text has ${whole.length.toLocaleString('en')} characters, and WHOOSH shows ${max.toLocaleString('en')}.]`;
  return beginningOf(whole, max - notice.length) + notice;
}
