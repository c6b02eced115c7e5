/** One message for a chat. The text of users and agents stays text there: it has no markup, no link of its own form, and mentions nobody. */
import { type needs, tasks } from '@whoosh/contracts';
import { isNeedReason } from '@whoosh/contracts/task-needs';
import * as z from 'zod';
import { parseJson } from '@whoosh/stdx';
import { type WebhookRequest } from './webhook-request.ts';

const TITLE_CHARACTERS_MAX = 200;
/** No chat reads a mention across it. */
const WORD_JOINER = '\u2060';

export interface ChatRequest extends WebhookRequest {
  readonly body: string;
}

const TaskEvent = z.object({
  data: tasks.TaskView.pick({ id: true, state: true, state_reason: true, brief: true }),
});

/** The id of the task, when this event of it can show a need. The monitor decides. */
export function taskInNeed(event: string): string | undefined {
  const {
    id,
    state,
    state_reason: reason = '',
    brief,
  } = TaskEvent.safeParse(parseJson(event)).data?.data ?? {};
  const isNeed = state === 'needs_you' || state === 'failed' || isNeedReason(reason);
  return isNeed || (brief?.needs.length ?? 0) > 0 ? id : undefined;
}

export function isChatAddress(format: needs.ChatFormat, address: string): boolean {
  const { password, last } = partsOf(address);
  return format === 'matrix' ? password !== '' && last.startsWith('!') : format !== 'ntfy' || last !== '';
}

/** @param id the same in a repeated attempt */
export function chatRequest(
  format: needs.ChatFormat,
  address: string,
  need: needs.Need,
  id: string,
): ChatRequest {
  const { url, root, last, username, password } = partsOf(address);
  const inert = (text: string) => text.replaceAll(/\s+/g, ' ').replaceAll('@', `@${WORD_JOINER}`);
  const heading = `${need.heading}: ${[need.where, inert(need.title.slice(0, TITLE_CHARACTERS_MAX).toWellFormed())].join(' ').trim()}`;
  const text = (escape: (text: string) => string, link = need.url) =>
    [escape(heading), escape(inert(need.details)), link].filter(Boolean).join('\n');
  const login =
    password === '' && username === ''
      ? {}
      : { Authorization: `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}` };
  const json = (body: object, to = url, headers: Record<string, string> = login): ChatRequest => ({
    url: to,
    headers: { 'Content-Type': 'application/json', 'User-Agent': 'WHOOSH', ...headers },
    body: JSON.stringify(body),
  });
  switch (format) {
    case 'slack':
      return json({ text: text(escapeSlack), mrkdwn: false, unfurl_links: false });
    case 'mattermost':
      // Its webhooks also read the links and mentions of Slack.
      return json({ text: text((each) => escapeMarkdown(each.replaceAll('<', '‹').replaceAll('>', '›'))) });
    case 'discord':
      return json({
        content: text(escapeMarkdown, need.url && `<${need.url}>`),
        allowed_mentions: { parse: [] },
      });
    case 'matrix': {
      const path = `_matrix/client/v3/rooms/${encodeURIComponent(last)}/send/m.room.message/${encodeURIComponent(id)}`;
      const body = { msgtype: 'm.text', body: text(String), 'm.mentions': {} };
      return { ...json(body, root + path, { Authorization: `Bearer ${password}` }), method: 'PUT' };
    }
    case 'ntfy':
      return json(
        {
          topic: last,
          title: heading,
          message: [inert(need.details), need.url].filter(Boolean).join('\n'),
          click: need.url,
        },
        root,
      );
  }
}

function partsOf(
  address: string,
): Readonly<Record<'url' | 'root' | 'last' | 'username' | 'password', string>> {
  const url = new URL(address);
  const decode = (text: string) =>
    new URLSearchParams(`v=${text.replaceAll('+', '%2B').replaceAll('&', '%26')}`).get('v') ?? '';
  const [username, password] = [decode(url.username), decode(url.password)];
  // `fetch` rejects an address with a password.
  url.username = url.password = '';
  const path = url.pathname.replace(/\/+$/, '').split('/');
  const last = decode(path.pop() ?? '');
  return { url: url.href, root: `${url.origin}${path.join('/')}/`, last, username, password };
}

function escapeSlack(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

function escapeMarkdown(text: string): string {
  return text.replaceAll(/[\\`*_~|[\]<>#]|^[-+]/g, '\\$&');
}
