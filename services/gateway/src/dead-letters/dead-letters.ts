import {
  dropDeadLetter,
  getDeadLetter,
  isReplayable,
  listDeadLetters,
  replayDeadLetter,
  type Bus,
  type DeadLetter,
} from '@whoosh/bus';
import { CallError, type gateway, receiverOf } from '@whoosh/contracts';
import { parseJson, truncateUtf8 } from '@whoosh/stdx';
import { HttpError } from '../domain/failure.ts';

const EXCERPT_BYTES_MAX = 2_048;

export interface DeadLetterQuery {
  readonly limit: number;
  readonly cursor?: string | undefined;
  readonly consumer?: string | undefined;
}

/** Lists, replays and deletes the dead letters of all services. It reads the stream WHOOSH_DEAD and has no data of its own. */
export class DeadLetters {
  readonly #bus: Bus;
  readonly #receivers: ReadonlySet<string>;

  /** `receivers` are the names of the programs that get events as webhooks. */
  constructor(bus: Bus, receivers: readonly string[]) {
    this.#bus = bus;
    this.#receivers = new Set(receivers);
  }

  async list({ limit, cursor, consumer }: DeadLetterQuery) {
    const before = cursor === undefined ? undefined : sequenceOf(cursor);
    const page = await withStream(() =>
      listDeadLetters(this.#bus.jsm, {
        limit,
        ...(consumer !== undefined && { consumer }),
        ...(before !== undefined && { before }),
      }),
    );
    return {
      items: page.letters.map((letter) => toView(letter, this.#isReplayable(letter))),
      next_cursor: page.next === undefined ? null : String(page.next),
    };
  }

  async replay(id: number): Promise<{ id: number; consumer: string }> {
    const { consumer } = await withStream(async () => {
      const letter = await getDeadLetter(this.#bus.jsm, id);
      const receiver = letter && receiverOf(letter.consumer);
      if (receiver !== undefined && !this.#receivers.has(receiver)) {
        throw new CallError(
          'failed_precondition',
          `Dead letter ${id} is for the receiver ${receiver}, which is not in the settings of the gateway. Add it, or delete the dead letter.`,
        );
      }
      return await replayDeadLetter(this.#bus, id);
    });
    return { id, consumer };
  }

  #isReplayable(letter: DeadLetter): boolean {
    const receiver = receiverOf(letter.consumer);
    return receiver === undefined ? isReplayable(letter) : this.#receivers.has(receiver);
  }

  async drop(id: number): Promise<{ id: number }> {
    const existed = await withStream(() => dropDeadLetter(this.#bus.jsm, id));
    if (!existed) throw new CallError('not_found', `Dead letter ${id} does not exist.`);
    return { id };
  }
}

function toView(letter: DeadLetter, canReplay: boolean): gateway.DeadLetter {
  const text = Buffer.from(letter.body).toString('utf8');
  return {
    id: letter.id,
    consumer: letter.consumer,
    subject: letter.subject,
    reason: letter.reason,
    attempts: letter.attempts,
    is_replayable: canReplay,
    event_type: eventTypeOf(text),
    headers: { ...letter.headers },
    body_excerpt: truncateUtf8(text, EXCERPT_BYTES_MAX).text,
    bytes: letter.body.length,
    died_at: letter.at.toISOString(),
  };
}

function eventTypeOf(text: string): string | null {
  const { type } = (parseJson(text) ?? {}) as { type?: unknown };
  return typeof type === 'string' ? type : null;
}

function sequenceOf(cursor: string): number {
  const sequence = /^\d{1,15}$/.test(cursor) ? Number(cursor) : Number.NaN;
  if (sequence >= 1) return sequence;
  throw new HttpError('invalid_argument', 'The cursor is invalid. Use `next_cursor` of the previous page.');
}

/** Passes on the errors that are for the caller. All others mean that the stream cannot be read. */
async function withStream<T>(read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (cause) {
    if (cause instanceof CallError) throw cause;
    throw new CallError('unavailable', 'The stream WHOOSH_DEAD is unavailable. Try again later.', { cause });
  }
}
