import { AckPolicy, type Consumer, DeliverPolicy, JetStreamApiError, type JsMsg } from '@nats-io/jetstream';
import { headersOfMessage, type Bus, ORIGINAL_SUBJECT_HEADER } from '@whoosh/bus';
import { CallError, eventReceiver, needs, retrySubject, STREAMS } from '@whoosh/contracts';
import { type Backoff, backoffMs, LogThrottle, sha256Hex } from '@whoosh/stdx';
import { type Counter, type Log } from '@whoosh/lifecycle/telemetry';
import { chatRequest, taskInNeed } from '../domain/chat-request.ts';
import { GATEWAY } from '../domain/identity.ts';
import { eventNameOf, type OutgoingEvent, type Receiver, webhookRequest } from '../domain/webhook-request.ts';
import { type NextStep, nextStep, PAUSE, RETRY, type WebhookResult } from '../domain/webhook-result.ts';
import { postEvent } from './post-event.ts';
import { ReceiverState } from './receiver-state.ts';

export interface EventSenderOptions {
  readonly bus: Bus;
  readonly receiver: Receiver;
  readonly secret: string;
  readonly attempts: Counter<'receiver' | 'result'>;
  readonly log: Log;
  /** Between two attempts for one event. Default: {@link RETRY}. */
  readonly retry?: Backoff;
}

const STREAM = STREAMS.WHOOSH_EVENTS.name;
const REQUESTS_MAX = 8;
/** One request for the next event. Afterwards the sender asks again. */
const WAIT_FOR_EVENT_MS = 30_000;
/** NATS delivers an event again when nothing was decided after this time. Longer than a request to the receiver. */
const ACK_WAIT_MS = 30_000;
/** Events that wait for their next attempt. With more, the receiver gets no new ones. */
const WAITING_MAX = 1_000;
/** NATS forgets a receiver that was removed from the settings. The stream has no older events. */
const UNUSED_MAX_MS = STREAMS.WHOOSH_EVENTS.maxAgeMs;
/** Requests may end after a stop signal, so that another process does not send the same events again. */
const STOP_GRACE_MS = 2_000;
const LOG_INTERVAL_MS = 60_000;
const NANOS_PER_MS = 1_000_000;
const CODES_CONSUMER_EXISTS = new Set([10013, 10148]);

/**
 * Sends the events to one receiver. The durable consumer of the receiver knows which events are done, so nothing is lost with this process,
 * and all replicas share the work. An event can arrive twice, and after a newer one.
 */
export class EventSender {
  readonly state = new ReceiverState();
  readonly #options: EventSenderOptions;
  readonly #names: ReturnType<typeof eventReceiver>;
  /** Aborts the open requests. */
  readonly #requests = new AbortController();
  readonly #throttle = new LogThrottle<'failed' | 'no_workflow'>(LOG_INTERVAL_MS);

  constructor(options: EventSenderOptions) {
    this.#options = options;
    this.#names = eventReceiver(options.receiver.name);
  }

  /** Sends events until `signal` aborts. After an error, the caller starts it again. */
  async run(signal: AbortSignal): Promise<void> {
    await this.#ensureConsumer();
    const consumer = await this.#options.bus.js.consumers.get(STREAM, this.#names.durable);
    const failure = new AbortController();
    const stop = AbortSignal.any([signal, failure.signal]);
    signal.addEventListener('abort', () => setTimeout(() => this.#requests.abort(), STOP_GRACE_MS).unref(), {
      once: true,
    });
    const workers = Array.from({ length: REQUESTS_MAX }, () =>
      this.#work(consumer, stop).catch((cause: unknown) => {
        // The other workers end too, so that the caller starts all of them again.
        failure.abort();
        throw cause;
      }),
    );
    const results = await Promise.allSettled(workers);
    const failed = results.find((result) => result.status === 'rejected');
    if (failed !== undefined && !signal.aborted) throw failed.reason;
  }

  async #work(consumer: Consumer, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.state.pauseOver(performance.now(), signal);
      const message = await nextMessage(consumer, signal);
      if (message === undefined) continue;
      // The receiver can have asked for a pause while this worker waited for its event.
      const heldMs = this.state.heldMs(performance.now());
      if (heldMs > 0) message.nak(heldMs);
      else await this.#send(message);
    }
  }

  async #send(message: JsMsg): Promise<void> {
    const { receiver, secret } = this.#options;
    const headers = headersOfMessage(message.headers);
    const subject = headers[ORIGINAL_SUBJECT_HEADER] ?? message.subject;
    const event = {
      name: eventNameOf(subject),
      id: idOf(message),
      body: message.data,
      traceparent: headers['traceparent'],
    };
    const how = { receiver, signal: this.#requests.signal };
    const result = receiver.chat
      ? await this.#tell(receiver.chat, event, message)
      : await postEvent(webhookRequest(receiver, event, { secret, atMs: Date.now() }), message.data, how);
    if (result === undefined) return;
    if (this.#requests.signal.aborted && result.kind === 'unreachable') {
      message.nak();
      return;
    }
    const attempts = message.info.deliveryCount;
    const step = nextStep(result, { attempts, ageMs: Date.now() - message.time.getTime() });
    await this.#follow(step, message, { subject, headers, event: event.name, attempts });
  }

  /** Undefined when nothing was sent. Then the message is settled. A repeated attempt sends all needs of its event again. */
  async #tell(
    format: needs.ChatFormat,
    event: OutgoingEvent,
    message: JsMsg,
  ): Promise<WebhookResult | undefined> {
    const { bus, receiver, retry = RETRY } = this.#options;
    const id = event.name.startsWith('task.') ? taskInNeed(message.string()) : undefined;
    let items: readonly needs.Need[] = [];
    try {
      const claim = { receiver: receiver.name, event_id: event.id };
      if (id !== undefined)
        ({ items } = await bus.call(needs.claimNeeds, { id, ...claim }, { principal: GATEWAY }));
    } catch (cause) {
      if (!(cause instanceof CallError)) throw cause;
      if (cause.code !== 'not_found') {
        message.nak(backoffMs(retry, message.info.deliveryCount, Math.random()));
        return undefined;
      }
    }
    let result: WebhookResult | undefined;
    for (const need of items) {
      message.working();
      const request = chatRequest(format, receiver.url, need, sha256Hex(JSON.stringify([event.id, need])));
      result = await postEvent(request, Buffer.from(request.body), {
        receiver,
        signal: this.#requests.signal,
      });
      if (nextStep(result, { attempts: 1, ageMs: 0 }).kind !== 'done') break;
    }
    if (result === undefined) message.ack();
    return result;
  }

  async #follow(
    step: NextStep,
    message: JsMsg,
    given: { subject: string; headers: Record<string, string>; event: string; attempts: number },
  ): Promise<void> {
    const { receiver, bus } = this.#options;
    const { event, attempts, subject, headers } = given;
    this.#options.attempts.inc({
      receiver: receiver.name,
      result: step.kind === 'done' ? step.outcome : step.kind === 'retry' ? 'failed' : 'dead',
    });
    if (step.kind === 'done') {
      this.state.succeeded();
      message.ack();
      if (step.outcome === 'no_workflow') this.#logNoWorkflow(event);
      return;
    }
    if (step.problem !== undefined) {
      this.state.failed(step.problem);
      this.#logFailure(step, event, attempts);
    }
    if (step.kind === 'retry') {
      const pauseMs = step.isReceiverDown ? this.state.pause(performance.now(), PAUSE) : undefined;
      const { waitMs = 0 } = step;
      if (step.isReceiverDown) this.state.hold(performance.now(), waitMs);
      const ownMs = pauseMs ?? backoffMs(this.#options.retry ?? RETRY, attempts, Math.random());
      message.nak(Math.max(ownMs, Math.ceil(waitMs)));
      return;
    }
    await bus.storeDeadLetter({
      consumer: this.#names.consumer,
      entity: subject.split('.').at(-1) ?? '',
      subject,
      headers,
      body: message.data,
      reason: `${event} was not delivered. ${step.problem}`,
      attempts,
      key: String(message.seq),
      from: { stream: STREAM, sequence: message.seq },
    });
    message.ack();
  }

  #logFailure(step: Exclude<NextStep, { kind: 'done' }>, event: string, attempts: number): void {
    const suppressed = this.#throttle.pass('failed', performance.now());
    if (suppressed === undefined) return;
    const { receiver, log } = this.#options;
    log.warn(
      {
        receiver: receiver.name,
        event,
        attempts,
        reason: step.problem,
        gives_up: step.kind === 'give_up',
        suppressed,
      },
      'event not delivered to its receiver',
    );
  }

  #logNoWorkflow(event: string): void {
    const suppressed = this.#throttle.pass('no_workflow', performance.now());
    if (suppressed === undefined) return;
    const { receiver, log } = this.#options;
    log.info(
      { receiver: receiver.name, event, suppressed },
      'event skipped, n8n has no active workflow for it',
    );
  }

  /** A new receiver begins with the next event, and gets none from the past. */
  async #ensureConsumer(): Promise<void> {
    const { jsm } = this.#options.bus;
    const changeable = {
      description: 'Webhooks for another program',
      filter_subjects: [
        `whoosh.v1.event.${this.#options.receiver.chat ? 'task.' : ''}>`,
        retrySubject(this.#names.consumer),
      ],
      ack_wait: ACK_WAIT_MS * NANOS_PER_MS,
      max_deliver: -1,
      max_ack_pending: WAITING_MAX,
      inactive_threshold: UNUSED_MAX_MS * NANOS_PER_MS,
    };
    try {
      await jsm.consumers.add(STREAM, {
        durable_name: this.#names.durable,
        deliver_policy: DeliverPolicy.New,
        ack_policy: AckPolicy.Explicit,
        ...changeable,
      });
    } catch (cause) {
      if (!(cause instanceof JetStreamApiError) || !CODES_CONSUMER_EXISTS.has(cause.code)) throw cause;
      await jsm.consumers.update(STREAM, this.#names.durable, changeable);
    }
  }
}

/** The next event, or undefined when none came in time. Returns at once when `signal` aborts; another process gets a late event. */
async function nextMessage(consumer: Consumer, signal: AbortSignal): Promise<JsMsg | undefined> {
  const next = consumer.next({ expires: WAIT_FOR_EVENT_MS });
  const { promise: stopped, resolve: stop } = Promise.withResolvers<undefined>();
  const onAbort = () => stop(undefined);
  signal.addEventListener('abort', onAbort, { once: true });
  if (signal.aborted) onAbort();
  try {
    const message = await Promise.race([next, stopped]);
    if (signal.aborted) void next.then((late) => late?.nak()).catch(() => undefined);
    return signal.aborted ? undefined : (message ?? undefined);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}

function idOf(message: JsMsg): string {
  try {
    const { id } = message.json<{ id?: unknown }>();
    return typeof id === 'string' ? id : '';
  } catch {
    return '';
  }
}
