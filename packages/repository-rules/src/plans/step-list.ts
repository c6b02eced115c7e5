/** A scaffold plan in Markdown: one step for each numbered line below `## Steps`. */
import { acceptance } from '@whoosh/contracts';
import MarkdownIt from 'markdown-it';
import { type Step } from './plan.ts';

const ITEM = /^(\d{1,3}[.)] +)(\S.*)$/;
// Lists are off. Models often forget an indent or a blank line, and by the rules of Markdown the following steps would then be lost.
const parser = new MarkdownIt('zero').enable(['fence', 'heading']).disable('inline');

/** Indented lines and code blocks after a numbered line belong to its step. */
export function readStepList(plan: string): Step[] {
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
  return items.map(({ lines }, index) => ({
    id: String(index + 1),
    title: titleOf(lines[0] ?? '') || `Step ${index + 1}`,
    description: lines.join('\n').trim(),
    dependsOn: index === 0 ? [] : [String(index)],
    criteria: [],
  }));
}

function withoutIndent(line: string, indent: number): string {
  return line.slice(Math.min(indent, line.length - line.trimStart().length));
}

/** A title shows Markdown as it is. Underscores stay, because they are more often part of a name than emphasis. */
function titleOf(line: string): string {
  const max = acceptance.STEP_TITLE_CHARACTERS_MAX;
  const plain = line
    .slice(0, 10 * max)
    .split('`')
    .map((part, at) => (at % 2 === 0 ? part.replaceAll('**', '') : part))
    .join('')
    .replace(/(?<![.:;])[.:;]+\s*$/, '')
    .trim();
  if (plain.length <= max) return plain;
  const start = plain.slice(0, max - 1).toWellFormed();
  return /^.{20,}?(?=[.:;] )/.exec(start)?.[0] ?? `${start.replace(/ \S*$/, '')}…`;
}
