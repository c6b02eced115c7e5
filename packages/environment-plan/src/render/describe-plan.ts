/** Tells people where the steps of a plan come from, and what is repaired and left out. */
import { planChoices } from '@whoosh/contracts';
import { groupLeftOut } from '@whoosh/contracts/plan-words';
import { oneLine, pathList, truncatePublishable } from '@whoosh/stdx';
import { LEFT_OUT_REASONS } from '../plan/left-out-reasons.ts';
import { type EnvironmentPlan, type LeftOut } from '../plan/plan.ts';

const STAGES = ['tools', 'env', 'install', 'services', 'setup', 'checks'];
const NAMES_PER_LINE = 5;
const LEFT_OUT_CHARACTERS_MAX = 120;
const DETECTED = 'WHOOSH uses the steps that it has detected';

/** Returns the released codes for where the steps come from. */
export function planOrigin(plan: EnvironmentPlan): Pick<planChoices.PlanChoice, 'uses' | 'reason'> {
  if (plan.workflows) return { uses: 'workflow', reason: 'first_choice' };
  if (plan.repairs.some(({ kind }) => kind === 'manifests_only'))
    return { uses: 'guess', reason: 'translation_fails' };
  return { uses: 'guess', reason: needingIsolation(plan).length > 0 ? 'not_isolated' : 'no_translation' };
}

/** The result keeps the limits of the contract. */
export function planView(plan: EnvironmentPlan): planChoices.PlanView {
  const order = Object.keys(LEFT_OUT_REASONS);
  const leftOut = plan.leftOut
    .map(({ text, file, reason }) => ({ text: shortLine(text), file, reason }))
    .toSorted((one, other) => order.indexOf(one.reason) - order.indexOf(other.reason));
  return {
    ...planOrigin(plan),
    summary: truncatePublishable(summarise(plan), planChoices.PLAN_SUMMARY_CHARACTERS_MAX),
    sources: fitItems(
      (plan.sources ?? []).toSorted((one, other) => STAGES.indexOf(one.stage) - STAGES.indexOf(other.stage)),
      (text) => ({ stage: 'checks' as const, text, file: '' }),
    ),
    unused_sources: [],
    repairs: plan.repairs.map(({ kind, from, to, file }) => ({
      kind,
      from: shortLine(from),
      to: shortLine(to),
      file: shortLine(file),
    })),
    left_out: fitItems(leftOut, (text): LeftOut => ({ text, file: 'workflows', reason: 'limit' })).map(
      (item) => ({ ...item, because: LEFT_OUT_REASONS[item.reason] }),
    ),
  };
}

/** Returns lines of Markdown for the folded part of a pull request. */
export function planDetails(plan: EnvironmentPlan): string[] {
  const { reason, summary, left_out: leftOut } = planView(plan);
  return [
    ...(reason === 'no_translation' ? [] : [summary]),
    ...plan.recognised,
    ...groupLeftOut(leftOut).flatMap(({ because, file, texts }) =>
      [...Map.groupBy(texts, (_, index) => Math.floor(index / NAMES_PER_LINE)).values()].map(
        (names) => `Left out of ${pathList([file])}, because ${because}: ${codeList(names)}.`,
      ),
    ),
  ];
}

/**
 * Returns the next step for checks without a verdict, when only the missing sandbox keeps the steps of a CI from running.
 *
 * @param command the command that shows the file
 */
export function offerTranslation(plan: EnvironmentPlan, command: string): string | undefined {
  const files = needingIsolation(plan);
  if (files.length === 0) return undefined;
  return `\`${command}\` proposes the steps of ${pathList(files)} as a \`.whoosh.yaml\`. They are untried, because they run by themselves only in the sandbox or a container.`;
}

function summarise(plan: EnvironmentPlan): string {
  if (plan.workflows) return `WHOOSH uses the steps of ${pathList(plan.workflows.files)}.`;
  if (plan.checks.some(({ isGuessed }) => !isGuessed)) return 'WHOOSH uses the checks of `.whoosh.yaml`.';
  const files = needingIsolation(plan);
  return files.length === 0
    ? `${DETECTED}.`
    : `${DETECTED}, because those of ${pathList(files)} run by themselves only in the sandbox or a container.`;
}

function needingIsolation({ leftOut }: EnvironmentPlan): string[] {
  return [...new Set(leftOut.filter(({ reason }) => reason === 'not_isolated').map(({ file }) => file))];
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
    text: truncatePublishable(item.text, length),
    file: truncatePublishable(item.file, length),
  }));
}

export function shortLine(text: string): string {
  return truncatePublishable(oneLine(text), LEFT_OUT_CHARACTERS_MAX);
}

function codeList(texts: readonly string[]): string {
  return texts.map((text) => `\`${text.replaceAll('`', "'")}\``).join(', ');
}
