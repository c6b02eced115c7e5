/** Tells people which environment plan runs, why, and where its steps come from. */
import { planChoices } from '@whoosh/contracts';
import { groupLeftOut } from '@whoosh/contracts/plan-words';
import { beginningOf, pathList } from '@whoosh/stdx';
import { type EnvironmentPlan, type LeftOut } from '../plan/plan.ts';
import { LEFT_OUT_REASONS } from '../plan/left-out.ts';
import { type Candidates, extraChecks } from './candidates.ts';

export interface ChosenPlan {
  readonly candidates: Candidates;
  readonly choice: planChoices.PlanChoice;
  readonly plan: EnvironmentPlan;
}

const STAGES = ['tools', 'env', 'install', 'services', 'setup', 'checks'];
const NAMES_PER_LINE = 5;
const LEFT_OUT_CHARACTERS_MAX = 120;
const GUESS = 'WHOOSH uses the steps that it has guessed';

export function describeChoice({ candidates, choice, plan }: ChosenPlan): string {
  const files = pathList(candidates.translation?.workflows?.files ?? []);
  const sentences: Record<typeof choice.reason, string> = {
    no_translation: plan.checks.some(({ isGuessed }) => !isGuessed)
      ? 'WHOOSH uses the checks of `.whoosh.yaml`.'
      : `${GUESS}, and none of a workflow.`,
    same: `${GUESS}. Those of ${files} do the same.`,
    not_isolated: `${GUESS}, because those of ${files} run by themselves only in the sandbox or a container.`,
    undecided: `The first run decides between the guessed steps and those of ${files}, which need the sandbox or a container.`,
    first_choice: `WHOOSH uses the steps of ${files}.`,
    guess_passes: `${GUESS}, because they have passed all tests. Those of ${files} are only proposed.`,
    guess_incomplete: `WHOOSH uses the steps of ${files}, because the guessed ones were not enough on the base.`,
    translation_fails: `${GUESS}, because those of ${files} have failed.`,
    translation_not_better: `${GUESS}, because those of ${files} were no better on the base.`,
  };
  const other = choice.uses === 'guess' ? 'the workflow' : 'the guess';
  return `${sentences[choice.reason]}${choice.finding ? ` With ${other}: ${choice.finding}` : ''}`;
}

/** The result keeps the limits of the contract. */
export function planView(chosen: ChosenPlan): planChoices.PlanView {
  const {
    candidates,
    choice: { uses, reason },
    plan,
  } = chosen;
  const steps = (sources: EnvironmentPlan['sources'] = []) =>
    fitItems(
      sources.toSorted((one, other) => STAGES.indexOf(one.stage) - STAGES.indexOf(other.stage)),
      (text) => ({ stage: 'checks' as const, text, file: '' }),
    );
  const order = Object.keys(LEFT_OUT_REASONS);
  const leftOut = candidates.leftOut
    .map((item) => ({ ...item, text: shortLine(item) }))
    .toSorted((one, other) => order.indexOf(one.reason) - order.indexOf(other.reason));
  return {
    uses,
    reason,
    summary: shorten(describeChoice(chosen), planChoices.PLAN_SUMMARY_CHARACTERS_MAX),
    sources: steps(plan.sources),
    unused_sources: uses === 'workflow' || reason === 'same' ? [] : steps(candidates.translation?.sources),
    left_out: fitItems(leftOut, (text): LeftOut => ({ text, file: 'workflows', reason: 'limit' })).map(
      (item) => ({ ...item, because: LEFT_OUT_REASONS[item.reason] }),
    ),
  };
}

/** Returns what limits the results of the checks, for a place that people see at once. A workflow does not show that any CI runs it. */
export function planWarnings(chosen: ChosenPlan): string[] {
  const notRun = (
    [
      ['docker', 'what needs Docker'],
      ['browser', 'what needs a browser'],
      ['matrix_entry', 'these entries of a matrix'],
    ] as const
  ).flatMap(([wanted, what]) => {
    const items = chosen.candidates.leftOut.filter(({ reason }) => reason === wanted);
    const files = pathList([...new Set(items.map(({ file }) => file))]);
    const names = [...new Set(items.map(shortLine))];
    const more = names.length > NAMES_PER_LINE ? ` and ${names.length - NAMES_PER_LINE} more` : '';
    return items.length === 0
      ? []
      : `WHOOSH does not run ${what}: ${codeList(names.slice(0, NAMES_PER_LINE))}${more} in ${files}.`;
  });
  const extras = chosen.choice.uses === 'guess' ? extraChecks(chosen.candidates) : [];
  if (extras.length > 0)
    notRun.push(`The guessed steps do not include these checks of the workflow: ${pathList(extras)}.`);
  return [...(chosen.choice.reason === 'translation_fails' ? [describeChoice(chosen)] : []), ...notRun];
}

/** Returns lines of Markdown for the folded part of a pull request. */
export function planDetails(chosen: ChosenPlan): string[] {
  return [
    ...(chosen.candidates.translation ? [describeChoice(chosen)] : []),
    ...chosen.plan.recognised,
    ...groupLeftOut(planView(chosen).left_out).flatMap(({ because, file, texts }) =>
      [...Map.groupBy(texts, (_, index) => Math.floor(index / NAMES_PER_LINE)).values()].map(
        (names) => `Left out of ${pathList([file])}, because ${because}: ${codeList(names)}.`,
      ),
    ),
  ];
}

/**
 * Returns the next step for checks without a verdict, when only the missing sandbox keeps the translation from running.
 *
 * @param command the command that shows the file
 */
export function offerTranslation({ candidates, choice }: ChosenPlan, command: string): string | undefined {
  if (choice.reason !== 'not_isolated') return undefined;
  const files = pathList(candidates.translation?.workflows?.files ?? []);
  return `\`${command}\` proposes the steps of ${files} as a \`.whoosh.yaml\`. They are untried, because they run by themselves only in the sandbox or a container.`;
}

function fitItems<Item extends { readonly text: string; readonly file: string }>(
  items: readonly Item[],
  rest: (text: string) => Item,
): Item[] {
  const { PLAN_ITEMS_MAX: max, PLAN_ITEM_CHARACTERS_MAX: length } = planChoices;
  const kept =
    items.length > max ? [...items.slice(0, max - 1), rest(`… and ${items.length - max + 1} more`)] : items;
  return kept.map((item) => ({
    ...item,
    text: shorten(item.text, length),
    file: shorten(item.file, length),
  }));
}

function shortLine({ text }: LeftOut): string {
  return shorten(text.trim().replaceAll(/\s+/g, ' '), LEFT_OUT_CHARACTERS_MAX);
}

function shorten(text: string, max: number): string {
  return text.length > max ? `${beginningOf(text, max - 1)}…` : beginningOf(text, max);
}

function codeList(texts: readonly string[]): string {
  return texts.map((text) => `\`${text.replaceAll('`', "'")}\``).join(', ');
}
