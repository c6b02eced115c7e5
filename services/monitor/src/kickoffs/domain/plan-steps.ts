/** Reads the steps of a scaffold plan, and makes the text of an issue from each. */
import MarkdownIt from 'markdown-it';
import { sanitizeLine, sanitizeMarkdown } from '../../comments/domain/sanitize.ts';
import { type Content } from '../../tasks/domain/content.ts';

export interface PlanStep {
  /** Counts from 1. */
  readonly step: number;
  readonly title: string;
  readonly body: string;
}

export const STEPS_MAX = 20;
const TITLE_CHARACTERS_MAX = 200;
const BODY_CHARACTERS_MAX = 32_000;

const ITEM = /^(\d{1,3}[.)] +)(\S.*)$/;
// Lists are off. Models often forget an indent or a blank line, and by the rules of Markdown the following steps would then be lost.
const parser = new MarkdownIt('zero').enable(['fence', 'heading']).disable('inline');

/** One step for each numbered line below `## Steps`. Indented lines and code blocks after a numbered line belong to its step. */
export function stepsOf(plan: string): PlanStep[] {
  const source = plan.split(/\r\n?|\n/);
  const tokens = parser.parse(plan, {});
  const blocks = new Map(
    tokens.flatMap((token, at) => (token.map && token.level === 0 ? [[token.map[0], at] as const] : [])),
  );
  const items: { readonly indent: number; readonly lines: string[] }[] = [];
  let isInside = false;
  let codeEnd = 0;
  for (const [index, line] of source.entries()) {
    const at = blocks.get(index) ?? -1;
    const { type, tag, map } = tokens[at] ?? {};
    if (type === 'fence') codeEnd = map?.[1] ?? 0;
    const item = index < codeEnd ? null : ITEM.exec(line);
    if (tag === 'h1' || tag === 'h2')
      isInside = tag === 'h2' && tokens[at + 1]?.content.toLowerCase() === 'steps';
    else if (isInside && item !== null) items.push({ indent: item[1]?.length ?? 0, lines: [item[2] ?? ''] });
    else if (isInside) {
      const last = items.at(-1);
      last?.lines.push(withoutIndent(line, last.indent));
    }
  }
  return items.slice(0, STEPS_MAX).map(({ lines }, index) => {
    const title = sanitizeLine(plain(lines[0] ?? ''), TITLE_CHARACTERS_MAX);
    const body = lines.join('\n').trim().slice(0, BODY_CHARACTERS_MAX);
    return { step: index + 1, title: title === '' ? `Step ${index + 1}` : title, body };
  });
}

function withoutIndent(line: string, indent: number): string {
  return line.slice(Math.min(indent, line.length - line.trimStart().length));
}

/** A title shows Markdown as it is. */
function plain(line: string): string {
  return line.replaceAll(/\*\*|__|`/g, '').replace(/(?<![.:;])[.:;]+\s*$/, '');
}

export interface StepContext {
  readonly councilId: string;
  readonly steps: number;
  /** The issue of the Design Brief. */
  readonly brief: number;
  readonly planPath: string;
}

/** The text of a step comes first, because agents look for their instructions there. */
export function stepIssue(
  { step, title, body }: PlanStep,
  { councilId, steps, brief, planPath }: StepContext,
): { readonly title: string; readonly body: string } {
  const origin = `Step ${step} of ${steps} of the plan for #${brief}. The whole plan is in \`${planPath}\`.`;
  const text = sanitizeMarkdown(body);
  return { title, body: `${text}\n\n---\n${origin}\n\n${stepMarker(councilId, step)}` };
}

/**
 * Whether the label on an issue is the monitor's own trigger for a step. WHOOSH's user starts nothing else: author, marker and the
 * stored step must match.
 *
 * @param user who has set the label: WHOOSH's own user
 * @param stored the step that the monitor has started with this issue
 */
export function isStepTrigger(
  { kind, author, body }: Pick<Content, 'kind' | 'author' | 'body'>,
  user: string,
  stored: { readonly councilId: string; readonly step: number } | undefined,
): boolean {
  if (stored === undefined || kind !== 'work') return false;
  return author === user && body.includes(stepMarker(stored.councilId, stored.step));
}

/** With this marker, the monitor finds the issue again when the response to its creation was lost. */
export function stepMarker(councilId: string, step: number): string {
  return `<!-- whoosh:step:${councilId}:${step} -->`;
}
