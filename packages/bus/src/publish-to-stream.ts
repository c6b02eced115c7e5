import { setTimeout as wait } from 'node:timers/promises';
import {
  JetStreamApiError,
  type JetStreamClient,
  type JetStreamPublishOptions,
  type PubAck,
} from '@nats-io/jetstream';
import { errors } from '@nats-io/transport-node';
import { CallError } from '@whoosh/contracts';
import { type ClassifiedError, type Failure } from '@whoosh/contracts/failures';
import { type BusMetrics } from './metrics.ts';
import { headersOf } from './nats-headers.ts';

export interface PublishOptions {
  /** `Nats-Msg-Id`: within its duplicate window, the stream stores one message per id. */
  readonly id?: string;
  /** Store the message only if the last message of this subject has this sequence. 0 means that there is none. */
  readonly expectLastSubjectSequence?: number;
  readonly headers?: Readonly<Record<string, string | undefined>>;
  readonly timeoutMs?: number;
}

export interface PublishResult {
  readonly stream: string;
  readonly seq: number;
  /** The stream had stored the message before, with this sequence. */
  readonly duplicate: boolean;
}

/**
 * Why the stream rejected a message. `lost`: another writer was first. `exists`: the stream keeps one message per subject.
 * `full`: the stream rejects new messages. `too_large`: larger than the server allows.
 */
export type PublishRejection = 'lost' | 'exists' | 'full' | 'too_large';

const FAILURES: Readonly<Record<PublishRejection, Failure>> = {
  lost: { class: 'source_failed' },
  exists: { class: 'invalid' },
  full: { class: 'dependency_unavailable', dependency: 'nats' },
  too_large: { class: 'invalid' },
};

export class PublishRejected extends Error implements ClassifiedError {
  override readonly name = 'PublishRejected';
  readonly reason: PublishRejection;
  readonly failure: Failure;

  constructor(reason: PublishRejection, message: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
    this.failure = FAILURES[reason];
  }
}

const TIMEOUT_MS_DEFAULT = 5_000;
const DUPLICATE_RETRY_MS = 10;

// Error codes of the server. The client has no names for them.
const CODE_WRONG_LAST_SEQUENCE = 10071;
const CODE_WRONG_LAST_SEQUENCE_UNKNOWN = 10164;
const CODE_STORE_FAILED = 10077;
const CODE_NO_SPACE = 10047;
const CODE_MESSAGE_TOO_LARGE = 10054;
const CODE_HEADERS_TOO_LARGE = 10097;
/** Another writer stores the same id at this moment. Soon the message is a duplicate. */
const CODE_DUPLICATE_IN_PROCESS = 10158;
const STATUS_UNAVAILABLE = 503;

/** Publishes one message and waits for the acknowledgement of the stream that stores `subject`. */
export async function publishToStream(
  { js, metrics }: { js: JetStreamClient; metrics: BusMetrics },
  subject: string,
  body: unknown,
  options: PublishOptions,
): Promise<PublishResult> {
  const { timeoutMs = TIMEOUT_MS_DEFAULT } = options;
  const payload = body instanceof Uint8Array ? body : JSON.stringify(body);
  const giveUpAt = performance.now() + timeoutMs;
  for (;;) {
    try {
      const ack = await js.publish(subject, payload, publishOptions(options, timeoutMs));
      metrics.stored.inc({ outcome: ack.duplicate ? 'duplicate' : 'stored' });
      return storedOf(ack);
    } catch (cause) {
      const isRacing = cause instanceof JetStreamApiError && cause.code === CODE_DUPLICATE_IN_PROCESS;
      if (isRacing && performance.now() < giveUpAt) {
        await wait(DUPLICATE_RETRY_MS);
        continue;
      }
      const failure = failureOf(subject, cause);
      metrics.stored.inc({ outcome: failure instanceof PublishRejected ? failure.reason : 'failed' });
      throw failure;
    }
  }
}

function publishOptions(options: PublishOptions, timeoutMs: number): Partial<JetStreamPublishOptions> {
  const { id, expectLastSubjectSequence, headers } = options;
  return {
    timeout: timeoutMs,
    headers: headersOf(headers ?? {}),
    ...(id !== undefined && { msgID: id }),
    ...(expectLastSubjectSequence !== undefined && {
      expect: { lastSubjectSequence: expectLastSubjectSequence },
    }),
  };
}

const storedOf = ({ stream, seq, duplicate }: PubAck): PublishResult => ({ stream, seq, duplicate });

function failureOf(subject: string, cause: unknown): Error {
  if (cause instanceof JetStreamApiError) return apiFailure(subject, cause);
  // The client checks the size before it sends the message.
  if (cause instanceof errors.InvalidArgumentError) {
    return new PublishRejected(
      'too_large',
      `The message for ${subject} is larger than the NATS server allows.`,
      { cause },
    );
  }
  return new CallError(
    'unavailable',
    `No stream has stored the message for ${subject}. Check that NATS runs with JetStream.`,
    { cause },
  );
}

function apiFailure(subject: string, cause: JetStreamApiError): Error {
  switch (cause.code) {
    case CODE_WRONG_LAST_SEQUENCE:
    case CODE_WRONG_LAST_SEQUENCE_UNKNOWN:
      return new PublishRejected('lost', `Another writer was first to publish to ${subject}.`, { cause });
    case CODE_STORE_FAILED:
      // All limits have one code. Only the text names the limit.
      return cause.message.includes('per subject')
        ? new PublishRejected('exists', `The stream already has a message for ${subject}.`, { cause })
        : new PublishRejected('full', `The stream of ${subject} is full.`, { cause });
    case CODE_NO_SPACE:
      return new PublishRejected('full', `The NATS server has no space left for ${subject}.`, { cause });
    case CODE_MESSAGE_TOO_LARGE:
    case CODE_HEADERS_TOO_LARGE:
      return new PublishRejected(
        'too_large',
        `The message for ${subject} is larger than the NATS server allows.`,
        { cause },
      );
    default:
      return cause.status === STATUS_UNAVAILABLE || cause.code === CODE_DUPLICATE_IN_PROCESS
        ? new CallError('unavailable', `The stream of ${subject} is unavailable.`, { cause })
        : cause;
  }
}
