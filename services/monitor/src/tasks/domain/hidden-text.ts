/**
 * A person vouches only for what Gitea shows, so agents get no more. The monitor stores the source of an issue, which has its markers
 * and shows each edit, and removes the hidden parts where a text leaves for an agent.
 */
import { type tasks } from '@whoosh/contracts';
import { visibleCharacters, visibleMarkdown } from '@whoosh/stdx';
import { CUT_NOTICE } from './content.ts';
import { type StatusComment } from './status-comment.ts';

/** Agents do not get the rest of this line of a step's issue. */
const FOR_PEOPLE = /<!-- whoosh:for-people -->[^\n<]*(?=\s+<!-- whoosh:step:)/;
const OWN_MARKER = /<!-- whoosh:\S{1,200} -->/g;
/** WHOOSH breaks mentions and tags in its own texts with this character. */
const OWN_BREAK = '\u200b';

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
export function hidesText(body: string, title = ''): boolean {
  const isOwn = body.search(OWN_MARKER) >= 0;
  const essence = (text: string): string =>
    (isOwn ? text.replaceAll(OWN_MARKER, '').replaceAll(OWN_BREAK, '') : text).replaceAll(/[ \t\r\n]/g, '');
  return essence(title + body) !== essence(visibleCharacters(title) + visibleMarkdown(body));
}

/**
 * The templates of issues often have comments, so this text joins the status comment and needs none of its own.
 *
 * @param key one for each text that hides something
 */
export function hiddenTextComment(key: string, where: string): StatusComment {
  return {
    topic: `hidden_${key}`,
    body: `**Hidden text**: Gitea does not show a part of ${where}, such as an HTML comment, a tag or an invisible character. Agents do not get this part. If it matters, write it as code in a new comment.`,
    notice: { code: 'progress' },
  };
}

export function hiddenOrderComment({ title, body }: tasks.TaskOrder): StatusComment | undefined {
  return hidesText(body, title) ? hiddenTextComment('order', 'the title or description') : undefined;
}
