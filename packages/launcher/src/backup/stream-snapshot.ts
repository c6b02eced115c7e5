/**
 * Saves and restores a stream of JetStream with the requests that the command line of NATS uses. A snapshot has the messages with their
 * numbers and times. Only the NATS user `setup` may do this.
 */
import { type Msg, type NatsConnection, nuid } from '@nats-io/nats-core';
import { inboxPrefix } from '@whoosh/contracts';
import { type ApiError, ask, checked, REQUEST_TIMEOUT_MS } from './jetstream-request.ts';

/** Settings and state of the stream, as the server describes them. The server needs both to restore it. */
export interface StreamDescription {
  readonly config: {
    readonly name: string;
    readonly max_bytes?: number;
    readonly metadata?: Readonly<Record<string, string>>;
  };
  readonly state: { readonly messages: number; readonly bytes: number; readonly last_seq: number };
}

const API = '$JS.API.STREAM';
/** The server gives up after 5 s without an acknowledgement. */
const SILENCE_MS_MAX = 15_000;
const RESTORED_LIMIT_MIN = 16 * 1024 * 1024;
const CODE_NOT_FOUND = 10059;
const STATUS_COMPLETE = 204;

/** Undefined when the stream does not exist. */
export async function streamDescription(
  nats: NatsConnection,
  name: string,
): Promise<StreamDescription | undefined> {
  const reply = await ask<StreamDescription>(nats, `${API}.INFO.${name}`, {});
  if (reply.error?.err_code === CODE_NOT_FOUND) return undefined;
  return checked(reply, `reading ${name}`);
}

/** Passes the snapshot to `write`, part by part. Returns the description for {@link restoreStream}. Its consumers are not saved. */
export async function saveStream(
  nats: NatsConnection,
  name: string,
  write: (part: Uint8Array) => Promise<void>,
): Promise<StreamDescription> {
  const subject = `${inboxPrefix('setup')}.${nuid.next()}`;
  const parts = nats.subscribe(subject);
  const silence = setTimeout(() => parts.unsubscribe(), SILENCE_MS_MAX);
  try {
    const reply = await ask<StreamDescription>(nats, `${API}.SNAPSHOT.${name}`, {
      deliver_subject: subject,
      no_consumers: true,
    });
    const description = checked(reply, `saving ${name}`);
    for await (const part of parts) {
      silence.refresh();
      if (part.data.length === 0) {
        const { code = STATUS_COMPLETE, description: reason = '' } = part.headers ?? {};
        if (code !== 0 && code !== STATUS_COMPLETE) throw new Error(`saving ${name}: ${code} ${reason}`);
        return description;
      }
      await write(part.data);
      part.respond();
    }
    throw new Error(`saving ${name}: NATS has sent nothing for ${SILENCE_MS_MAX / 1_000} s`);
  } finally {
    clearTimeout(silence);
    parts.unsubscribe();
  }
}

/**
 * Creates the stream from a snapshot. It must not exist. It begins with one replica, because there can be fewer servers than before. The
 * program that creates the streams adds the others. It also raises the limit, which begins small, because the disk can be smaller too.
 */
export async function restoreStream(
  nats: NatsConnection,
  { config, state }: StreamDescription,
  parts: AsyncIterable<Uint8Array>,
): Promise<void> {
  const doing = `restoring ${config.name}`;
  const request = `${API}.RESTORE.${config.name}`;
  const started = await ask<{ deliver_subject: string }>(nats, request, {
    config: {
      ...config,
      num_replicas: 1,
      max_bytes: Math.min(config.max_bytes ?? -1, Math.max(2 * state.bytes, RESTORED_LIMIT_MIN)),
    },
    state,
  });
  const { deliver_subject: subject } = checked(started, doing);
  const send = async (part?: Uint8Array): Promise<Msg> =>
    await nats.request(subject, part, { timeout: REQUEST_TIMEOUT_MS });
  for await (const part of parts) {
    const reply = await send(part);
    if (reply.data.length > 0) checked(reply.json<object & ApiError>(), doing);
  }
  checked((await send()).json<object & ApiError>(), doing);
}

/** A stream that does not exist is no error. */
export async function deleteStream(nats: NatsConnection, name: string): Promise<void> {
  const reply = await ask(nats, `${API}.DELETE.${name}`, {});
  if (reply.error?.err_code !== CODE_NOT_FOUND) checked(reply, `deleting ${name}`);
}
