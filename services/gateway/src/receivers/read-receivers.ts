import * as z from 'zod';
import { secret } from '@whoosh/lifecycle/config';
import { needs } from '@whoosh/contracts';
import { isChatAddress } from '../domain/chat-request.ts';
import { type Receiver } from '../domain/webhook-request.ts';

export const N8N = 'n8n';
const NAME = /^[a-z][a-z0-9-]{0,31}$/;
const RECEIVERS_MAX = 20;

/** `chat=https://…,audit=https://…`. An address can contain a secret, so the whole value is one, and problems name only the receiver. */
export const receiverList = () =>
  secret().transform((all, context): Receiver[] => {
    const problem = (message: string) => context.addIssue({ code: 'custom', message });
    const entries = all
      .reveal()
      .replaceAll(/^\s*#.*/gm, '')
      .split(/[,\n]/)
      .map((entry) => entry.trim())
      .filter((entry) => entry !== '');
    if (entries.length > RECEIVERS_MAX) problem(`must have at most ${RECEIVERS_MAX} receivers`);
    const receivers = entries.map((entry, at) => {
      const [first = '', ...address] = entry.split('=');
      const [name, given] = [first.trim(), address.join('=').trim()];
      const chat = needs.CHAT_FORMATS.find((format) => given.startsWith(`${format}+`));
      const url = chat === undefined ? given : given.slice(chat.length + 1);
      if (!NAME.test(name) || name === N8N) {
        problem(
          `receiver ${at + 1} needs the form name=address. A name has letters, digits and dashes, and is not ${N8N}`,
        );
      } else if (!z.url({ protocol: /^https?$/ }).safeParse(url).success) {
        problem(
          `the address of ${name} must begin with http:// or https://, for a chat after ${needs.CHAT_FORMATS.join('+, ')}+`,
        );
      } else if (chat !== undefined && !isChatAddress(chat, url)) {
        problem(
          `the address of ${name} needs the form ${chat === 'matrix' ? 'matrix+https://:TOKEN@HOST/!ROOM_ID' : 'ntfy+https://HOST/TOPIC'}`,
        );
      }
      return { name, url, isN8n: false, ...(chat && { chat }) };
    });
    if (new Set(receivers.map(({ name }) => name)).size < receivers.length)
      problem('each receiver needs a name of its own');
    return receivers;
  });
