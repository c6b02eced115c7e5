import { needs } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { chatRequest, isChatAddress } from './chat-request.ts';

const NEED = {
  heading: 'Ready for review',
  where: 'acme/shop#7',
  title: 'Fix the total',
  details: '',
  url: 'https://git.example/acme/shop/pulls/8',
};
const ADDRESSES = {
  slack: 'https://chat.example/services/T/B/x',
  mattermost: 'https://chat.example/hooks/x',
  discord: 'https://chat.example/api/webhooks/1/x',
  matrix: 'https://:se%2Bcret@chat.example/below/!room:chat.example',
  ntfy: 'https://anna:secret@chat.example/below/team',
} as const;
const request = (format: needs.ChatFormat, change = {}) => {
  const made = chatRequest(format, ADDRESSES[format], { ...NEED, ...change }, 'id-1');
  return { ...made, json: JSON.parse(made.body) };
};

test.each(needs.CHAT_FORMATS)(
  '%s gets one message with the link, and no password in its address',
  (format) => {
    const { url, body } = request(format);
    expect(isChatAddress(format, ADDRESSES[format])).toBe(true);
    expect(new URL(url).password).toBe('');
    for (const text of ['Ready for review', 'Fix the total', NEED.url]) expect(body).toContain(text);
  },
);

test.each(needs.CHAT_FORMATS)('in %s, the text of a user mentions nobody', (format) => {
  const hostile = '@channel @all @here @everyone @room <!channel> <@U1> <https://evil.example|here>';
  const { body } = request(format, { title: hostile, details: `one\n${hostile}` });
  expect(body).not.toMatch(/@\w/);
  if (format === 'slack' || format === 'mattermost') expect(body).not.toMatch(/<[!@h]/);
});

test('Discord and Mattermost show markup as text, and Discord and Matrix are told to notify nobody', () => {
  const title = '[pay](https://evil.example) **now**';
  const escaped = String.raw`\[pay\](https://evil.example) \*\*now\*\*`;
  expect(request('mattermost', { title }).json.text).toContain(escaped);
  expect(request('discord', { title }).json).toEqual({
    content: expect.stringContaining(escaped),
    allowed_mentions: { parse: [] },
  });
  expect(request('matrix').json['m.mentions']).toEqual({});
});

test('Matrix gets its token in a header, and the same transaction in a repeated attempt', () => {
  expect(request('matrix')).toMatchObject({
    method: 'PUT',
    url: 'https://chat.example/below/_matrix/client/v3/rooms/!room%3Achat.example/send/m.room.message/id-1',
    headers: { Authorization: 'Bearer se+cret' },
  });
  expect(isChatAddress('matrix', 'https://chat.example/!room:chat.example')).toBe(false);
});

test('ntfy gets JSON at its root, so that a title needs no header', () => {
  expect(request('ntfy', { title: 'Größe\r\nX-Priority: 5' })).toMatchObject({
    url: 'https://chat.example/below/',
    headers: { Authorization: `Basic ${btoa('anna:secret')}` },
    json: { topic: 'team', title: 'Ready for review: acme/shop#7 Größe X-Priority: 5', click: NEED.url },
  });
  expect(isChatAddress('ntfy', 'https://chat.example/')).toBe(false);
});
