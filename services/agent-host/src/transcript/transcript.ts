import { randomUUID } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import { type SessionUpdate } from '@agentclientprotocol/sdk';
import { type transcripts } from '@whoosh/contracts';
import { type Rest, RestError, withinTime } from '@whoosh/deployed-agent';
import { pause } from '@whoosh/lifecycle';
import { type Backoff, backoffMs } from '@whoosh/stdx';
import { type Log, outsideTrace } from '@whoosh/lifecycle/telemetry';
import { type NewEntry } from './domain/entry.ts';
import { EntryBuffer } from './domain/entry-buffer.ts';
import { UpdateReader } from './domain/update-reader.ts';

const SEND_INTERVAL_MS = 2_000;
const RETRY: Backoff = { baseMs: 4_000, maxMs: 30_000 };
/** The orchestrator kills a host 6 s after it asked it to stop. */
const CLOSE_WITHIN_MS = 1_000;
const CLOSING_RETRY_MS = 100;

export interface TranscriptOptions {
  readonly agentId: string;
  readonly rest: Pick<Rest, 'addTranscript'>;
  readonly log: Log;
}

type Part = Omit<transcripts.Transcript, 'agent_id'>;

/** Sends what the coding agent says and does to the gateway, for people who watch it. The work never waits for it, and a failure never ends it. */
export class Transcript implements AsyncDisposable {
  readonly #options: TranscriptOptions;
  readonly #buffer = new EntryBuffer();
  readonly #updates: UpdateReader;
  readonly #closing = new AbortController();
  readonly #sending: Promise<void>;
  /** A restarted host has the same agent id. Its entries must not replace those of the host before it. */
  readonly #run = randomUUID().slice(0, 8);
  #count = 0;
  #failures = 0;
  #endsAtMs = Infinity;

  constructor(options: TranscriptOptions) {
    this.#options = options;
    this.#updates = new UpdateReader(() => this.newId());
    this.#sending = outsideTrace(() => this.#send());
  }

  newId(): string {
    this.#count += 1;
    return `${this.#run}-${this.#count}`;
  }

  add(...entries: readonly NewEntry[]): void {
    const at = new Date().toISOString();
    for (const entry of entries) this.#buffer.put({ at, ...entry, id: entry.id ?? this.newId() });
  }

  /** Adds what the coding agent reports. */
  read(update: SessionUpdate): void {
    this.add(...this.#updates.read(update));
  }

  /** Sends the rest at once. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#endsAtMs = performance.now() + CLOSE_WITHIN_MS;
    this.#closing.abort();
    await withinTime(this.#sending, CLOSE_WITHIN_MS, this.#options.log);
  }

  async #send(): Promise<void> {
    const { signal } = this.#closing;
    let part: Part | undefined;
    for (;;) {
      const retryMs = this.#failures === 0 ? 0 : backoffMs(RETRY, this.#failures, Math.random());
      await pause(SEND_INTERVAL_MS + retryMs, signal);
      part ??= this.#nextPart();
      if (part !== undefined && (await this.#isHandled(part))) part = undefined;
      else if (signal.aborted) {
        if (part === undefined || performance.now() >= this.#endsAtMs) return;
        await wait(CLOSING_RETRY_MS);
      }
    }
  }

  #nextPart(): Part | undefined {
    const entries = this.#buffer.take();
    return entries.length === 0 ? undefined : { id: randomUUID(), entries };
  }

  /** Whether the part is stored, or can never be stored. */
  async #isHandled(part: Part): Promise<boolean> {
    const { agentId, rest, log } = this.#options;
    try {
      await rest.addTranscript(agentId, part);
      this.#failures = 0;
      return true;
    } catch (cause) {
      const isRetryable = cause instanceof RestError && cause.isRetryable;
      if (this.#failures === 0) log.info({ err: cause, is_retryable: isRetryable }, 'transcript not sent');
      this.#failures = isRetryable ? this.#failures + 1 : 0;
      return !isRetryable;
    }
  }
}
