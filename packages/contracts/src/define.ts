import * as z from 'zod';
import { type ErrorCode } from './errors.ts';
import { type Program, type Service } from './programs.ts';
import { subject, type Subject } from './subject.ts';
import { text } from './text.ts';

export const CHANGE_REASON_CHARACTERS_MAX = 2_000;

/** The change of an entity: its old and new state, the reason, and who caused it. */
export const Change = z.object({
  from: z.string().nullable(),
  to: z.string(),
  reason: text(CHANGE_REASON_CHARACTERS_MAX),
  by: text(200),
});
export type Change = z.infer<typeof Change>;

/** The CloudEvents 1.0 envelope of all `whoosh.v1.event.>` messages. */
export interface CloudEvent<Data = unknown> {
  readonly specversion: '1.0';
  readonly id: string;
  readonly source: string;
  readonly type: string;
  readonly subject: string;
  readonly time: string;
  readonly datacontenttype: 'application/json';
  readonly dataschema: string;
  readonly data: Data;
  readonly traceparent?: string | undefined;
  readonly hlc: string;
  readonly causationid?: string | undefined;
  readonly revision: number;
}

/** A fact that has happened. Only the outbox relay publishes events. */
export interface EventContract<Data = unknown> {
  readonly kind: 'event';
  readonly noun: string;
  readonly happened: string;
  /** `whoosh.<noun>.<happened>.v1`: the CloudEvent's `type` and the schema's name. */
  readonly type: string;
  readonly subject: Subject<`whoosh.v1.event.${string}.${string}.{id}`>;
  readonly data: z.ZodType<Data>;
  readonly description: string;
}

/** A request with one reply. */
export interface CallContract<Request = unknown, Reply = unknown, Pattern extends string = string> {
  readonly kind: 'call';
  /** `<noun>.<verb>`. */
  readonly name: string;
  readonly subject: Subject<Pattern>;
  readonly request: z.ZodType<Request>;
  readonly reply: z.ZodType<Reply>;
  /** The errors of this call, besides `invalid_argument`, `unavailable`, `deadline_exceeded` and `internal`. */
  readonly errors: readonly ErrorCode[];
  /** The service that serves the call. */
  readonly service: string;
  readonly description: string;
  /**
   * Whether the service keeps an idempotency key with its reply for 24 hours. Replies with a secret are never
   * kept. Calls that can be repeated without a further effect need no key.
   */
  readonly keepsKey: boolean;
  /** Whether the service rejects callers without an identity: true for every call that changes something. */
  readonly needsIdentity: boolean;
  /** The services that may make a call that changes something. The gateway may make every call. */
  readonly callers?: readonly Service[];
}

/** A call with an idempotency key. The service stores key and reply in the transaction of the effect, so a repeated call has no second effect. */
export interface KeyedCallContract<Request = unknown, Reply = unknown> extends CallContract<Request, Reply> {
  readonly keepsKey: true;
}

/** The programs that may publish a message, and those that may subscribe to it. NATS permissions are generated from them. */
interface Parties {
  readonly from: readonly Program[];
  readonly to: readonly Program[];
}

/** A message without the CloudEvents envelope: those of BACKBEAT and those for agents. */
export interface MessageContract<Body = unknown, Pattern extends string = string> extends Parties {
  readonly kind: 'message';
  readonly type: string;
  readonly subject: Subject<Pattern>;
  readonly body: z.ZodType<Body>;
  readonly description: string;
}

/**
 * An event of an entity. Its data is the public view after the change, and the change itself. So a consumer that needs only the newest
 * state can skip older events.
 */
export function entityEvent<View extends z.ZodObject>(
  noun: string,
  happened: string,
  view: View,
  description: string,
): EventContract<z.infer<View> & { change: Change }> {
  // The type of `extend` loses the shape of a generic object.
  const data = view.extend({ change: Change }) as unknown as z.ZodType<z.infer<View> & { change: Change }>;
  return plainEvent(noun, happened, data, description);
}

/** {@link entityEvent} for the events of one entity. */
export function entityEvents<View extends z.ZodObject>(noun: string, view: View) {
  return (happened: string, description: string) => entityEvent(noun, happened, view, description);
}

/** An event without an entity: something that happened in an outside system. */
export function plainEvent<Data>(
  noun: string,
  happened: string,
  data: z.ZodType<Data>,
  description: string,
): EventContract<Data> {
  const pattern = `whoosh.v1.event.${noun}.${happened}.{id}` as const;
  return {
    kind: 'event',
    noun,
    happened,
    type: `whoosh.${noun}.${happened}.v1`,
    subject: subject(pattern),
    data,
    description,
  };
}

interface CallParts<Request, Reply> {
  readonly request: z.ZodType<Request>;
  readonly reply: z.ZodType<Reply>;
  readonly errors: readonly ErrorCode[];
  readonly description: string;
  readonly callers?: readonly Service[];
}

/** A call that a WHOOSH service serves on `whoosh.v1.call.<noun>.<verb>`. */
export function call<Request, Reply>(
  service: string,
  name: string,
  contract: CallParts<Request, Reply>,
): CallContract<Request, Reply> {
  const at = subject(`whoosh.v1.call.${name}`) as Subject;
  return {
    kind: 'call',
    service,
    name,
    subject: at,
    keepsKey: false,
    needsIdentity: needsIdentity(name),
    ...contract,
  };
}

/** The same with an idempotency key. */
export function keyedCall<Request, Reply>(
  service: string,
  name: string,
  contract: CallParts<Request, Reply>,
): KeyedCallContract<Request, Reply> {
  return { ...call(service, name, contract), keepsKey: true };
}

/** A call that a BACKBEAT service serves for one cluster: `backbeat.v1.call.<noun>.<verb>.{cluster}`. */
export function clusterCall<const Name extends string, Request, Reply>(
  service: string,
  name: Name,
  contract: CallParts<Request, Reply>,
): CallContract<Request, Reply, `backbeat.v1.call.${Name}.{cluster}`> {
  const at = subject(`backbeat.v1.call.${name}.{cluster}`);
  return {
    kind: 'call',
    service,
    name,
    subject: at,
    keepsKey: false,
    needsIdentity: needsIdentity(name),
    ...contract,
  };
}

/** The verbs of calls that only read, such as `team.get` and `team.list_members`. Every other call changes something. */
const READING = /\.(get|list|logs|status|artifacts?|decision|analyze|summary)(_[a-z_]+)?$/;

function needsIdentity(name: string): boolean {
  return !READING.test(name);
}

export function message<const Pattern extends string, Body>(
  type: string,
  pattern: Pattern,
  body: z.ZodType<Body>,
  description: string,
  parties: Parties,
): MessageContract<Body, Pattern> {
  return { kind: 'message', type, subject: subject(pattern), body, description, ...parties };
}

/** The schema of one event with its envelope. Consumers check received events with it. */
export function cloudEvent<Data>(contract: EventContract<Data>): z.ZodType<CloudEvent<Data>> {
  return z.object({
    specversion: z.literal('1.0'),
    id: z.uuid(),
    source: z.string().regex(/^\/whoosh\/[a-z-]+$/),
    type: z.literal(contract.type),
    subject: text(128).min(1),
    time: z.iso.datetime({ offset: true }),
    datacontenttype: z.literal('application/json'),
    dataschema: z.string(),
    data: contract.data,
    traceparent: z.string().optional(),
    hlc: z.string(),
    causationid: z.string().optional(),
    revision: z.int().min(0),
  }) as unknown as z.ZodType<CloudEvent<Data>>;
}

/** The data type of an event contract. */
export type DataOf<C> = C extends { data: z.ZodType<infer Data> } ? Data : never;
export type RequestOf<C> = C extends { request: z.ZodType<infer Request> } ? Request : never;
export type ReplyOf<C> = C extends { reply: z.ZodType<infer Reply> } ? Reply : never;
