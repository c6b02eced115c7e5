import type * as Zod from 'zod';
import type * as Contracts from '@whoosh/contracts';
import { type Entry, type Surface } from '../shape.ts';
import { type Checkout } from './checkout.ts';
import { type JsonSchema, schemaShape } from './json-schema.ts';

const CONTRACTS = 'packages/contracts/src/index.ts';

/**
 * Reads subjects and schemas from their definitions. Events and replies count in both directions: other programs read them, and
 * today's services read those that an older service has sent or stored.
 */
export async function extractMessages(checkout: Checkout): Promise<Surface> {
  const { CALLS, EVENTS, MESSAGES, STREAMS, cloudEvent } = await checkout.import<typeof Contracts>(CONTRACTS);
  const z = checkout.dependency<typeof Zod>('zod', CONTRACTS);
  const draw = (schema: Zod.ZodType, io: 'input' | 'output'): JsonSchema =>
    z.toJSONSchema(schema, { io, unrepresentable: 'any' }) as JsonSchema;
  const received = (schema: Zod.ZodType): Entry => ({
    accepts: schemaShape(draw(schema, 'input'), 'accepts'),
  });
  const exchanged = (schema: Zod.ZodType): Entry => ({
    ...received(schema),
    gives: schemaShape(draw(schema, 'output'), 'gives'),
  });

  const surface: Record<string, Entry> = {};
  for (const { subject, body } of MESSAGES) surface[`message ${subject.pattern}`] = exchanged(body);
  for (const { subject, data } of EVENTS) surface[`event ${subject.pattern}`] = exchanged(data);
  for (const { subject, request, reply } of CALLS) {
    surface[`request ${subject.pattern}`] = received(request);
    surface[`reply ${subject.pattern}`] = exchanged(reply);
  }
  const anyEvent = { ...(EVENTS[0] as Contracts.EventContract), type: 'any', data: z.unknown() };
  surface['event envelope'] = exchanged(cloudEvent(anyEvent));
  for (const { name, subjects } of Object.values<Contracts.StreamDecl>(STREAMS)) {
    surface[`stream ${name}`] = { accepts: { type: 'string', enum: subjects } };
  }
  return surface;
}
