/** What `whoosh repos add` says before and after it adds repositories. */
import type { organisations, planChoices } from '@whoosh/contracts';
import { firstChecksText, planText } from '@whoosh/contracts/plan-words';
import { plural } from '@whoosh/stdx';

export function previewText(items: readonly organisations.Match[]): string {
  const wanted = items.filter(({ is_added: isAdded, obstacle }) => !isAdded && obstacle === null);
  const lines = items.flatMap(
    ({ full_name: name, is_added: isAdded, obstacle, issues, issue_count: all }) => [
      isAdded
        ? `  ${name} is added already`
        : obstacle === null
          ? `+ ${name}`
          : `! ${name} is left out. ${obstacle}`,
      ...issues.map(({ number, title }) => `      #${number} ${title}`),
      ...(all > issues.length ? [`      … and ${all - issues.length} more`] : []),
    ],
  );
  const issues = wanted.reduce((sum, match) => sum + match.issue_count, 0);
  const work =
    issues === 0
      ? 'No issue would start work.'
      : `${plural(issues, 'labelled issue')} would start paid work at once.`;
  return [...lines, '', `${wanted.length} of ${items.length} can be added. ${work}`]
    .join('\n')
    .replace(/^\n/, '');
}

export function labelsText(labels: readonly string[]): string {
  return `WHOOSH creates these labels where they are missing: ${labels.join(', ')}.`;
}

export function checksText({ checks, problem }: organisations.Introduction): string {
  if (problem !== null) return `Nothing is detected: ${problem}`;
  return firstChecksText(checks) ?? 'It has no checks that WHOOSH knows.';
}

export function introductionText(name: string, found: organisations.Introduction): string {
  const { recognised, checks, labels, plan, problem, is_trial_queued: isQueued } = found;
  const next = isQueued
    ? `A run tries them on the default branch: \`whoosh repos setup ${name} --last\`.`
    : `To try them on the default branch, run \`whoosh repos setup ${name}\`.`;
  return [
    ...(labels.length === 0 ? [] : [labelsText(labels)]),
    ...(recognised.length === 0 ? [] : ['Detected:', ...recognised.map((line) => `  ${line}`)]),
    ...(plan ? shortPlan(name, plan) : []),
    checksText(found),
    ...(problem !== null
      ? []
      : [
          plan?.reason === 'not_isolated'
            ? `\`whoosh repos setup ${name}\` tries the guessed steps, and proposes those of the workflow as a .whoosh.yaml.`
            : checks.length > 0
              ? next
              : 'Name them in .whoosh.yaml, such as `checks: [make test]`.',
        ]),
  ].join('\n');
}

/** Shows one line for each step. */
function shortPlan(name: string, plan: planChoices.PlanView): string[] {
  const steps = plan.sources.map((step) => ({ ...step, text: step.text.trim().replace(/\s*\n[^]*/, ' …') }));
  const text = planText({ ...plan, sources: steps, unused_sources: [], left_out: [] });
  const rest = `Some parts of the workflows are left out. \`whoosh repos setup ${name}\` lists them with the reasons.`;
  return [...(steps.length > 0 ? [text] : []), ...(plan.left_out.length > 0 ? [rest] : [])];
}
