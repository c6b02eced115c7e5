import { type Block, readBlocks } from './blocks.ts';
import { visibleCharacters } from './characters.ts';
import { HiddenParts, labelOf, type Range } from './hidden-parts.ts';

const MAY_HIDE = /[<[&|{]|```|~~~/;
/** Matches up to the end of the address. A title can follow. */
const DEFINITION = /^([^[]*)\[((?:\\.|[^\]\\])*)\]:\s*(?:<[^>]*>|\S*)/s;
/** Gitea uses only the first word after an opening fence, which names the language. */
const FENCE_WORDS = /^[^`~]*[`~]+[ \t]*(?:[\w+#.-]{1,20}(?![\w+#.-]))?[ \t]*([^\n]*)/dg;
const DIAGRAM_COMMENT = /^[ \t]*(%%.*)/dgm;
const HEADING_ATTRIBUTES = /(\{\s*(?:[#.]|[\w:-]+\s*=)(?:"[^"\n]*"|[^{}"\n])*\})[ \t#]*$/dgm;

/**
 * A Markdown text without what Gitea's page does not show. The rest keeps its source, and a text that hides nothing is returned as it is.
 * Apply it only once: without an invisible character, visible text can become markup.
 */
export function visibleMarkdown(markdown: string): string {
  const { text, shown } = split(markdown);
  return visibleCharacters(shown === text ? markdown : shown.trimEnd());
}

/** The markup that {@link visibleMarkdown} removes, in the order of the text. Invisible characters are not among it. */
export function hiddenMarkdown(markdown: string): string[] {
  return split(markdown).hidden;
}

function split(markdown: string): { text: string; shown: string; hidden: string[] } {
  const text = markdown.replaceAll(/\r\n?/g, '\n');
  const ranges = MAY_HIDE.test(text) ? findHidden(readBlocks(text)) : [];
  const hidden: string[] = [];
  let [shown, at] = ['', 0];
  for (const [start, end] of ranges.toSorted(([one], [other]) => one - other)) {
    shown += text.slice(at, start);
    if (end > Math.max(at, start)) hidden.push(text.slice(Math.max(at, start), end));
    at = Math.max(at, end);
  }
  return { text, shown: shown + text.slice(at), hidden };
}

function findHidden(blocks: readonly Block[]): Range[] {
  // Footnotes come first, because their links use the other definitions.
  const definitions = ['footnote', 'definition'].flatMap((wanted) =>
    blocks
      .filter(({ kind }) => kind === wanted)
      .map((block) => {
        const [head = '', indent = '', label = ''] = DEFINITION.exec(block.text) ?? [];
        return { ...block, head, indent, label: labelOf(label) };
      }),
  );
  const parts = new HiddenParts(new Set(definitions.map(({ label }) => label)));
  for (const block of blocks)
    if (['prose', 'heading', 'html', 'doubtful'].includes(block.kind)) parts.read(block);
  const ranges = blocks.flatMap(hiddenByKind);
  for (const { kind, start, text, head, indent, label } of definitions) {
    const end = start + text.trimEnd().length;
    const afterLabel = text.indexOf(']:');
    // Only the first definition of a label counts.
    if (!parts.usedLabels.delete(label)) ranges.push([start + indent.length, end]);
    else if (kind === 'definition') ranges.push([start + head.length, end]);
    else parts.read({ kind, start: start + afterLabel, text: text.slice(afterLabel) });
  }
  return [...ranges, ...parts.ranges];
}

function hiddenByKind({ kind, start, text }: Block): Range[] {
  const find = (pattern: RegExp): Range[] =>
    Array.from(text.matchAll(pattern), ({ indices }) => {
      const [from = 0, to = 0] = indices?.[1] ?? [];
      return [start + from, start + to];
    });
  if (kind === 'extra_cells') return [[start, start + text.length]];
  if (kind === 'heading') return find(HEADING_ATTRIBUTES);
  if (kind === 'doubtful') return find(/^[ \t]*(\[[^[\]]+\]:.*)/dgm);
  if (kind !== 'fence') return [];
  return [...find(FENCE_WORDS), ...(/^.*\bmermaid\b/.test(text) ? find(DIAGRAM_COMMENT) : [])];
}
