/** The events that a service has published. A consumer asks for those that the stream has not delivered. */
import * as z from 'zod';
import { Id, Timestamp } from './common.ts';
import { call } from './define.ts';

export const PAGE_ITEMS_MAX = 2_000;
const Position = z.string().regex(/^\d{1,18}$/);

const Query = z.strictObject({
  subjects: z
    .array(z.string().regex(/^[\w.*>-]{1,200}$/))
    .min(1)
    .max(20)
    .describe('With the wildcards of NATS'),
  since: Timestamp.describe('Of the publication'),
  ids: z.array(Id).max(PAGE_ITEMS_MAX).optional().describe('Only these events, each with its `message`'),
  cursor: Position.optional().describe('The `next_cursor` of the page before'),
});

const Page = z.object({
  items: z
    .array(
      z.object({
        id: Id,
        created_at: Timestamp,
        published_at: Timestamp,
        message: z
          .object({ subject: z.string(), headers: z.record(z.string(), z.string()), body: z.unknown() })
          .optional(),
      }),
    )
    .max(PAGE_ITEMS_MAX),
  next_cursor: Position.nullable(),
  listed_at: Timestamp.optional().describe(
    'By the clock of `published_at`. A page without items may lack it',
  ),
});

const listOf = (service: string) =>
  call(service, `event.list_${service}`, {
    request: Query,
    reply: Page,
    errors: [],
    description: `The published events that the outbox of the service ${service} still has, in their order`,
  });

export const monitor = listOf('monitor');
export const council = listOf('council');
export const composer = listOf('composer');
export const orchestrator = listOf('orchestrator');
export const BY_SERVICE = { monitor, council, composer, orchestrator };
