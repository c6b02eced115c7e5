/** What people read about the plan of a task. */
import { type taskPlans } from '@whoosh/contracts';
import { sanitizeLine, sanitizeMarkdown } from '@whoosh/pull-request-text';
import { code } from '../../../base/domain/markdown.ts';
import { type StatusComment } from '../../../tasks/domain/status-comment.ts';
import { costText } from '../../domain/cost-text.ts';

const NEXT = 'Reply to revise the plan. To start the work, comment `@whoosh go`.';
const TOO_LARGE =
  '**This is too large for one pull request.** Comment `@whoosh brief` to turn the issue into a Design Brief, whose council divides it into steps.';

export interface PlanResult {
  readonly plan: taskPlans.TaskPlan;
  readonly round: number;
  readonly agent: string;
  readonly summary: string;
}

export function planText({ approach, files, test, questions }: taskPlans.TaskPlan): string {
  const list = (items: readonly string[]) =>
    items.map((item) => `\n- ${sanitizeLine(item, Infinity)}`).join('');
  return [
    sanitizeMarkdown(approach),
    `**Files:** ${files.map(code).join(', ') || 'The agent has named none.'}`,
    `**Test:** ${sanitizeLine(test, Infinity) || 'The agent has named none.'}`,
    ...(questions.length === 0 ? [] : [`**Open questions:**${list(questions)}`]),
  ].join('\n\n');
}

/**
 * All versions share one comment. An edit notifies nobody, so each later round also gets a short new one.
 *
 * @param before the plan of the round before
 * @param costs of the newest merged tasks of the repository, in US dollars
 * @param warnings Markdown
 */
export function planComments(
  { plan, round, agent, summary }: PlanResult,
  {
    before,
    costs,
    warnings,
  }: {
    readonly before: taskPlans.TaskPlan | undefined;
    readonly costs: readonly number[];
    readonly warnings: string;
  },
): StatusComment[] {
  const parts = [
    `**Plan** by ${code(agent)}. Nothing is changed yet.`,
    warnings,
    planText(plan),
    costLine(costs),
    plan.is_too_large ? TOO_LARGE : '',
    NEXT,
  ];
  const whole = { topic: 'task_plan', body: parts.filter((part) => part !== '').join('\n\n') } as const;
  if (before === undefined) return [whole];
  const isSame = planText(before) === planText(plan) && before.is_too_large === plan.is_too_large;
  const heading = isSame
    ? `**Answer** from ${code(agent)}. The plan stays as it is.`
    : `**The plan above is revised** by ${code(agent)}.`;
  return [whole, { topic: `result_${round}`, body: `${heading}\n\n${sanitizeMarkdown(summary)}` }];
}

function costLine(costs: readonly number[]): string {
  const median = costs.toSorted((a, b) => a - b)[Math.floor(costs.length / 2)];
  if (median === undefined) return '';
  const amount = costText({ cost_usd: median });
  return costs.length === 1
    ? `**Cost:** The one merged task of this repository with a known cost took ${amount}.`
    : `**Cost:** The last ${costs.length} merged tasks of this repository took ${amount} each (median).`;
}
