/** The reference of messages, from their contracts. */
import { fillTables } from '@whoosh/contracts';
import { page } from './markdown.ts';

const SECTIONS = {
  messages: 'BACKBEAT and messages for agents',
  events: 'Events',
  calls: 'Calls',
  streams: 'Streams',
  consumers: 'Durable consumers',
  users: 'Users of NATS',
  errors: 'Errors',
} as const;

export function messagesPage(): string {
  const marked = page('Messages', 'packages/contracts', [
    '[The protocol](../PROTOCOL.md) has the rules. The fields are in the [JSON Schemas](../../packages/contracts/schemas) and the [AsyncAPI document](../../packages/contracts/asyncapi.json). Streams have these sizes in a cluster; `WHOOSH_NATS_STORAGE_MIB` scales them.',
    ...Object.entries(SECTIONS).flatMap(([name, title]) => [
      `## ${title}`,
      `<!-- generated:${name} -->\n<!-- /generated:${name} -->`,
    ]),
  ]);
  return fillTables(marked).replaceAll(/^<!-- \/?generated:\w+ -->\n/gm, '');
}
