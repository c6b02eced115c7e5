/**
 * A person vouches only for what Gitea shows, so agents get no more. The monitor stores the source of an issue, which has its markers
 * and shows each edit, and removes the hidden parts where a text leaves for an agent.
 */
import { type tasks } from '@whoosh/contracts';
import { codeSpan, someOf } from '@whoosh/pull-request-text';
import { hiddenMarkdown, visibleCharacters, visibleMarkdown } from '@whoosh/stdx';
import { CUT_NOTICE } from './content.ts';
import { type StatusComment } from './status-comment.ts';

/** Agents do not get the rest of this line of a step's issue. */
const FOR_PEOPLE = /<!-- whoosh:for-people -->[^\n<]*(?=\s+<!-- whoosh:step:)/;
const OWN_MARKER = /<!-- whoosh:\S{1,200} -->/g;
/** WHOOSH breaks mentions and tags in its own texts with this character. */
const OWN_BREAK = '\u200b';
const QUOTE_CHARACTERS_MAX = 80;

export function visibleOrder({ title, body }: tasks.TaskOrder): tasks.TaskOrder {
  return { title: visibleCharacters(title), body: visibleBody(body) };
}

export function visibleStep({ title, body }: tasks.TaskOrder): tasks.TaskOrder {
  return visibleOrder({ title, body: body.replace(FOR_PEOPLE, '') });
}

function visibleBody(body: string): string {
  if (!body.endsWith(CUT_NOTICE)) return visibleMarkdown(body);
  // The cut can have taken the end of a comment.
  const text = body.slice(0, -CUT_NOTICE.length);
  const open = text.indexOf('<!--', Math.max(text.lastIndexOf('-->'), text.lastIndexOf('\n\n')));
  return visibleMarkdown(open < 0 ? text : text.slice(0, open)) + CUT_NOTICE;
}

/** Whether a text hides something that WHOOSH has not put there. */
function hidesText(body: string): boolean {
  const isOwn = body.search(OWN_MARKER) >= 0;
  const essence = (text: string): string =>
    (isOwn ? text.replaceAll(OWN_MARKER, '').replaceAll(OWN_BREAK, '') : text).replaceAll(/[ \t\r\n]/g, '');
  return essence(body) !== essence(visibleMarkdown(body));
}

/** What Gitea does not show of these texts, each part as Markdown for one line. Empty when they hide nothing. */
export function quoteHidden(bodies: readonly string[], title = ''): string[] {
  const hiding = bodies.filter((body) => hidesText(body));
  const markup = hiding.flatMap((body) => hiddenMarkdown(body.replaceAll(OWN_MARKER, '')));
  const quotes = markup
    .filter((part) => part.trim() !== '')
    .map((part) => codeSpan(visibleCharacters(part), QUOTE_CHARACTERS_MAX));
  const hasInvisible = [title, ...hiding].some((text) => visibleCharacters(text) !== text);
  const isNamed = hasInvisible || (hiding.length > 0 && quotes.length === 0);
  return [...new Set(quotes), ...(isNamed ? ['invisible characters'] : [])];
}

/**
 * The templates of issues often have comments, so this text joins the status comment and needs none of its own.
 *
 * @param key one for each text that hides something
 * @param quotes from {@link quoteHidden}
 */
export function hiddenTextComment(
  key: string,
  where: string,
  quotes: readonly string[] = [],
): StatusComment | undefined {
  if (quotes.length === 0) return undefined;
  return {
    topic: `hidden_${key}`,
    body: `**Hidden text**: Gitea does not show this part of ${where}, so agents do not get it: ${someOf(quotes, String, ', ')}. If it matters, write it as code in a new comment.`,
    notice: { code: 'progress' },
  };
}

export function hiddenOrderComment({ title, body }: tasks.TaskOrder): StatusComment | undefined {
  return hiddenTextComment('order', 'the title or description', quoteHidden([body], title));
}
