import MarkdownIt, { type Token } from 'markdown-it';
import { type ComponentChildren, h } from 'preact';

/** A deeper text is shown unformatted. The limit is below that of the parser, which drops what exceeds its own. */
const NESTING_MAX = 32;
/** The page has headings of its own above every text. */
const HEADINGS: Readonly<Record<string, string>> = { h1: 'h3', h2: 'h3', h3: 'h4', h5: 'h4', h6: 'h4' };

// Links, images and HTML stay text, because agents and users write these texts.
const parser = new MarkdownIt('zero', { maxNesting: 2 * NESTING_MAX }).enable([
  'heading',
  'list',
  'fence',
  'code',
  'backticks',
  'emphasis',
]);

/** Formats headings, lists and code blocks, and in them what {@link inline} formats. */
export function formatMarkdown(text: string): ComponentChildren {
  return toElements(parser.parse(text, {})) ?? verbatim(text);
}

/** Formats `code` and **strong**. */
export function inline(text: string): ComponentChildren {
  return toElements(parser.parseInline(text, {})) ?? text;
}

/** The code block that ends a text, and the text before it. */
export function finalCodeBlock(text: string): { readonly before: string; readonly code: string } | undefined {
  const last = parser.parse(text, {}).at(-1);
  if (last?.type !== 'fence' || last.map === null) return undefined;
  return { before: text.split(/\r\n?|\n/, last.map[0]).join('\n'), code: last.content };
}

function toElements(tokens: readonly Token[]): ComponentChildren[] | undefined {
  const parents: { readonly opening: Token; readonly siblings: ComponentChildren[] }[] = [];
  let children: ComponentChildren[] = [];
  for (const token of tokens.flatMap((block) => block.children ?? block)) {
    if (token.hidden) continue;
    // Names such as `__init__.py` and `whoosh/*` are more common here than this kind of emphasis.
    if (token.tag === 'em' || token.markup === '__') children.push(token.markup);
    else if (token.nesting === 0) children.push(toLeaf(token));
    else if (token.nesting === 1) {
      if (parents.push({ opening: token, siblings: children }) > NESTING_MAX) return undefined;
      children = [];
    } else {
      const { opening, siblings } = parents.pop() ?? { opening: token, siblings: [] };
      const attributes = {
        ...Object.fromEntries(opening.attrs ?? []),
        ...(token.tag === 'h1' && { class: 'first' }),
      };
      siblings.push(h(HEADINGS[token.tag] ?? token.tag, attributes, children));
      children = siblings;
    }
  }
  return children;
}

function toLeaf({ type, block, content }: Token): ComponentChildren {
  if (block) return verbatim(content.replace(/\n$/, ''));
  return type === 'code_inline' ? h('code', null, content) : content;
}

function verbatim(text: string): ComponentChildren {
  return h('pre', { class: 'verbatim' }, text);
}
