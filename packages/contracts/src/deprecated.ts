/** Exports that only programs written against an earlier release use. */
import type * as z from 'zod';
import { entityEvent, message as messageBetween, type MessageContract } from './define.ts';
import { type CONSUMERS } from './streams.ts';

export { eventByType } from './catalog.ts';
export { clusterCall, entityEvent, keyedCall, plainEvent } from './define.ts';
export { type Program, type Service, SERVICES } from './programs.ts';
export { protocolTables } from './protocol-tables.ts';
export { replyType, requestType } from './schemas.ts';

/** @deprecated Only this package defines messages. Without `parties`, no program of WHOOSH sends or receives the message. */
export function message<const Pattern extends string, Body>(
  type: string,
  pattern: Pattern,
  body: z.ZodType<Body>,
  description: string,
  parties: Pick<MessageContract, 'from' | 'to'> = { from: [], to: [] },
): MessageContract<Body, Pattern> {
  return messageBetween(type, pattern, body, description, parties);
}

/** @deprecated Use `entityEvent`. */
export const lifeEvent = entityEvent;
/** @deprecated Use `keyof typeof CONSUMERS`. */
export type ConsumerName = keyof typeof CONSUMERS;
