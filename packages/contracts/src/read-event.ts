import * as z from 'zod';
import { eventByType } from './catalog.ts';
import { cloudEvent, type CloudEvent, type EventContract } from './define.ts';

/** The bytes of an event, read and checked against the contract of its type. */
export type EventReading =
  | { readonly kind: 'event'; readonly event: CloudEvent }
  /** Not JSON, or without a type: no version can read it. */
  | { readonly kind: 'unreadable'; readonly reason: string }
  /** This version does not know the type, or a value that the message uses. A newer version may. */
  | { readonly kind: 'newer'; readonly unknown: 'type' | 'value'; readonly reason: string }
  | { readonly kind: 'invalid'; readonly reason: string };

const REASON_LENGTH_MAX = 500;
const decoder = new TextDecoder('utf-8', { fatal: true });
const Typed = z.object({ type: z.string() });
const schemas = new WeakMap<EventContract, z.ZodType<CloudEvent>>();

/** @param contractOf finds the contract of a type; tests pass the contracts of another version */
export function readEvent(
  bytes: Uint8Array,
  contractOf: (type: string) => EventContract | undefined = eventByType,
): EventReading {
  let value: unknown;
  try {
    value = JSON.parse(decoder.decode(bytes));
  } catch {
    return { kind: 'unreadable', reason: 'the body is not JSON' };
  }
  const typed = Typed.safeParse(value);
  if (!typed.success) return { kind: 'unreadable', reason: 'the body has no type' };
  const { type } = typed.data;
  const contract = contractOf(type);
  if (contract === undefined) {
    return { kind: 'newer', unknown: 'type', reason: `the type ${type.slice(0, 100)} is unknown` };
  }
  const parsed = schemaOf(contract).safeParse(value);
  if (parsed.success) return { kind: 'event', event: parsed.data };
  const reason = `the body breaks ${type}: ${z.prettifyError(parsed.error)}`.slice(0, REASON_LENGTH_MAX);
  const isNewer = parsed.error.issues.every((issue) => isUnknownValue(issue, value));
  return isNewer ? { kind: 'newer', unknown: 'value', reason } : { kind: 'invalid', reason };
}

function schemaOf(contract: EventContract): z.ZodType<CloudEvent> {
  const known = schemas.get(contract);
  if (known !== undefined) return known;
  const schema = cloudEvent(contract);
  schemas.set(contract, schema);
  return schema;
}

/** A text where the contract lists the texts that it knows. A missing value or one of another kind is a mistake of the sender. */
function isUnknownValue(issue: z.core.$ZodIssue, body: unknown): boolean {
  if (issue.code !== 'invalid_value') return false;
  let found = body;
  for (const key of issue.path) found = (found as Record<PropertyKey, unknown> | undefined)?.[key];
  return typeof found === 'string';
}
