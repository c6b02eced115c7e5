/** A brief for the terminal, and when there is nothing more to follow. */
import type { briefs, project, tasks } from '@whoosh/contracts';
import { CRITERION_WORDS, stepWord } from '@whoosh/contracts/words';
import { paragraphs } from '@whoosh/stdx';
import { type End } from './end.ts';
import { withoutMarkup } from './plain-text.ts';
import { drawGraph } from './step-graph.ts';
import { fields, table, type TableOptions } from './table.ts';
import { words } from './words.ts';

type Brief = briefs.BriefView;
type Task = Pick<tasks.TaskView, 'status' | 'stuck' | 'url' | 'pull_request'>;

/** `plan`: until the first plan waits for its review. `end`: until the project is done or needs a person. */
export type Until = 'plan' | 'end';

export function stageText({ stage, text }: project.BriefSummary): string {
  return `${words(stage)}: ${text}`;
}

export function isOver({ stage }: project.BriefSummary): boolean {
  return stage === 'done' || stage === 'cancelled';
}

export function briefText(brief: Brief, options: TableOptions): string {
  const head = fields([
    ['stage', stageText(brief)],
    ['council', brief.council_activity === brief.text ? undefined : brief.council_activity],
    ['issue', brief.url],
    ['attempt', String(brief.attempt)],
    ['plan', pullText(brief.plan)],
    ['amendment', pullText(brief.amendment)],
    ['branch', brief.project_branch],
    ['result', pullText(brief.result)],
    ['milestone', brief.milestone_url],
    ['cost', costText(brief)],
  ]);
  return paragraphs(
    `${brief.repository}#${brief.number}  ${brief.title}`,
    head,
    list('For you', brief.needs),
    brief.proposed === undefined ? '' : proposedText(brief.proposed),
    stepTable(brief.steps, options),
    brief.criteria.map(withEvidence).join('\n'),
    list('Open', brief.open),
  );
}

/** @param brief undefined when the gateway is older than the monitor */
export function endOfBrief(
  task: Task,
  summary: project.BriefSummary,
  brief: Brief | undefined,
  until: Until,
): End | undefined {
  const { stage, text, needs } = brief ?? summary;
  const result = brief === undefined ? '' : resultText(brief);
  if (stage === 'done') return { isSuccess: true, text: paragraphs(`The project is done: ${text}.`, result) };
  if (stage === 'cancelled')
    return {
      isSuccess: false,
      text: paragraphs(`The brief is cancelled: ${text}.`, list('For you', needs), result),
    };
  // Without a reply, the council goes on with its proposal. The merge of a verified result is as usual as that of the plan.
  const isUsual = brief?.question?.state === 'open' || brief?.result?.state === 'open';
  const isHeld = stage === 'needs_you' && (!isUsual || Boolean(task.stuck));
  const plan = until === 'plan' && !task.stuck ? endOfPlan(task, summary, isHeld) : undefined;
  if (plan !== undefined || !isHeld) return plan;
  const head = `The brief needs you: ${text}. ${task.url ?? ''}`.trimEnd();
  return { isSuccess: false, text: paragraphs(head, list('For you', needs), result) };
}

function endOfPlan(
  { pull_request: pull, status, url }: Task,
  summary: project.BriefSummary,
  isHeld: boolean,
): End | undefined {
  const issue = url ?? 'ISSUE';
  const next = `\`whoosh brief follow ${issue} --until end\` follows the project to its end.`;
  if (pull?.state === 'merged')
    return { isSuccess: true, text: `The plan is merged (${stageText(summary)}). ${next}` };
  if (summary.stage === 'plan_in_review')
    return {
      isSuccess: true,
      text: `The council's plan waits for your review: ${pull?.url ?? issue}\n${next}`,
    };
  // Without a coding agent, a finished plan gets no pull request.
  if (!isHeld || status !== 'completed' || pull) return undefined;
  const read = `The council's plan is ready. Read it with \`whoosh councils read ${issue}\`.`;
  return { isSuccess: true, text: paragraphs(read, list('For you', summary.needs)) };
}

/** An amendment has only its changes, because the steps of the project follow. */
function proposedText(plan: briefs.ProposedPlan): string {
  const { changes, steps, criteria, commands, rules_file: rules, pull_request: number } = plan;
  const lines = (title: string, texts: readonly string[]) =>
    texts.length === 0 ? '' : `${title}:\n${texts.join('\n').replaceAll(/^/gm, '  ')}`;
  const whole = [
    lines(`#${number} will build`, plan.summary === null ? [] : [plan.summary]),
    lines(
      'Steps',
      steps.map(
        ({ step, title, depends_on: after }) =>
          `${step}  ${title}${after.length === 0 ? '' : ` (after ${after.join(', ')})`}`,
      ),
    ),
    lines(
      'Criteria',
      criteria.map(({ id, text }) => `${id}  ${text}`),
    ),
    lines('Assumptions', plan.assumptions),
    lines('Out of scope', plan.out_of_scope),
    lines(
      'Commands that the merge allows',
      [commands, rules && `# .whoosh.yaml\n${rules.trim()}`].flatMap((text) => text || []),
    ),
  ];
  return paragraphs(
    ...(changes === undefined ? whole : [list(`#${number} changes`, changes)]),
    withoutMarkup(plan.on_merge),
  );
}

function resultText(brief: Brief): string {
  const cost = (brief.cost_usd ?? 0) > 0 ? `Cost: ${costText(brief)}` : '';
  return paragraphs(brief.criteria.map(criterionLine).join('\n'), list('Open', brief.open), cost);
}

function stepTable(steps: Brief['steps'], { width }: TableOptions): string {
  const graph = drawGraph(steps);
  const rows = graph
    .map(({ step }) => step)
    .map(({ step, kind, issue, depends_on: after, status, pull_request: pull, title, reason }) => [
      String(step),
      issue === null ? '–' : `#${issue}`,
      after.join(',') || '–',
      stepWord({ kind, status }),
      pull === null ? '–' : `#${pull.number} ${pull.state}`,
      reason === null ? title : `${title} (${reason})`,
    ]);
  if (rows.length === 0) return '';
  const indent = Math.max(...graph.map(({ row }) => row.length)) + 2;
  const titles = ['STEP', 'ISSUE', 'AFTER', 'STATE', 'PULL REQUEST', 'TITLE'];
  const [head = '', ...lines] = table(titles, rows, { width: width && width - indent }).split('\n');
  const drawn = graph.flatMap(({ row, below }, index) => [row.padEnd(indent) + (lines[index] ?? ''), below]);
  return [' '.repeat(indent) + head, ...drawn].join('\n').trimEnd();
}

function criterionLine({ id, status, text, is_pending: isPending }: briefs.CriterionView): string {
  return `${id}  ${isPending === true ? 'not built yet' : CRITERION_WORDS[status]}: ${text.replaceAll(/\s+/g, ' ')}`;
}

function withEvidence(criterion: briefs.CriterionView): string {
  const evidence = criterion.evidence?.trim() ?? '';
  return criterionLine(criterion) + (evidence === '' ? '' : `\n${evidence.replaceAll(/^/gm, '    ')}`);
}

function pullText(pull: tasks.PullRequestView | null): string | null {
  return pull && `${pull.url} (${pull.state})`;
}

function costText({ cost_usd: cost, estimated_usd: estimated = 0, budget_usd: budget }: Brief): string {
  if (cost === null) return 'unknown';
  const limit = budget === null ? '' : ` of $${budget.toFixed(2)}`;
  return `$${cost.toFixed(2)}${limit}${estimated > 0 ? ` ($${estimated.toFixed(2)} estimated)` : ''}`;
}

function list(title: string, markdown: readonly string[]): string {
  const items = markdown.map((item) => `- ${withoutMarkup(item).replaceAll(/\n(?=.)/g, '\n  ')}`);
  return items.length === 0 ? '' : `${title}:\n${items.join('\n')}`;
}
