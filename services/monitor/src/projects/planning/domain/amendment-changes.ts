/** What an amendment changes in the merged plan. Commands come first, because its merge allows WHOOSH to run them. */
import { codeSpan, sanitizeLine } from '@whoosh/pull-request-text';
import { type Plan, type Step } from '@whoosh/repository-rules/plans';
import { canonicalJson } from '@whoosh/stdx';

const TEXT_CHARACTERS_MAX = 500;

export interface Amended {
  readonly before: Plan;
  /** The ids of the steps that are built. */
  readonly built: readonly string[];
  /** The files of the tests that are new, changed or removed, from the folder of the plan. */
  readonly testFiles: readonly string[];
}

const text = (words: string) => sanitizeLine(words, TEXT_CHARACTERS_MAX);
const code = (words: string) => codeSpan(words, TEXT_CHARACTERS_MAX);
const STEP_PARTS = {
  title: 'title',
  description: 'description',
  dependsOn: 'dependencies',
  criteria: 'criteria',
} as const;

/** One line of Markdown for each change. */
export function amendmentChanges(
  { before, built, testFiles }: Amended,
  plan: Plan,
  changesRules: boolean,
): string[] {
  const stepLine = (step: Step, old: Step | undefined) => {
    if (old === undefined) return text(step.title);
    const parts = Object.entries(STEP_PARTS).filter(([key]) =>
      differ(step[key as keyof Step], old[key as keyof Step]),
    );
    const note = built.includes(step.id) ? '; it is already built, and is not built again' : '';
    return `${text(step.title)} (its ${parts.map(([, name]) => name).join(', ')}${note})`;
  };
  const lists = (name: string, of: (plan: Plan) => readonly string[] | undefined) =>
    compare(name, of(before) ?? [], of(plan) ?? [], (line) => line, text);
  return [
    ...compare(
      'command',
      before.tests,
      plan.tests,
      canonicalJson,
      ({ criterion, run }) => `for ${code(criterion)}: ${code(run)}`,
    ),
    ...testFiles.map((path) => `**Changed file of the tests** ${code(path)}`),
    ...(changesRules ? ['**Changed commands** in `.whoosh.yaml`'] : []),
    ...compare('step', before.steps, plan.steps, ({ id }) => id, stepLine),
    ...compare(
      'criterion',
      before.criteria,
      plan.criteria,
      ({ id }) => id,
      (one, old) => `${code(one.id)} ${criterionText(one)}${old ? ` **Before:** ${criterionText(old)}` : ''}`,
    ),
    ...(before.decisions.trim() === plan.decisions.trim()
      ? []
      : ['**Changed design** in `seminal-decision-record.md`']),
    ...lists('summary', ({ summary }) => (summary === undefined ? [] : [summary])),
    ...lists('assumption', ({ assumptions }) => assumptions),
    ...lists('exclusion', ({ outOfScope }) => outOfScope),
    ...lists('open question', ({ openQuestions }) => openQuestions),
  ];
}

function criterionText(one: Plan['criteria'][number]): string {
  return `${text(one.text)}${one.by_person ? ' (for a person)' : ''}`;
}

function compare<Item>(
  name: string,
  before: readonly Item[],
  after: readonly Item[],
  keyOf: (item: Item) => string,
  show: (item: Item, old: Item | undefined) => string,
): string[] {
  const find = (items: readonly Item[], item: Item) => items.find((one) => keyOf(one) === keyOf(item));
  return [
    ...after.flatMap((item) => {
      const old = find(before, item);
      if (old === undefined) return `**New ${name}** ${show(item, old)}`;
      return differ(old, item) ? `**Changed ${name}** ${show(item, old)}` : [];
    }),
    ...before
      .filter((item) => find(after, item) === undefined)
      .map((item) => `**Removed ${name}** ${show(item, undefined)}`),
  ];
}

function differ(one: unknown, other: unknown): boolean {
  return canonicalJson(one) !== canonicalJson(other);
}
