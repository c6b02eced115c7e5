import { supervise } from '@whoosh/lifecycle';
import { Counter, type Registry } from '@whoosh/lifecycle/telemetry';
import { type Receiver } from '../domain/webhook-request.ts';
import { EventSender, type EventSenderOptions } from './event-sender.ts';

type SendOptions = Omit<EventSenderOptions, 'receiver' | 'attempts'> & {
  readonly receivers: readonly Receiver[];
  readonly registry: Registry;
  readonly stopping: AbortSignal;
};

export interface SentEvents extends AsyncDisposable {
  /** `ok` or the last problem, by receiver. */
  states(): Record<string, string>;
  problemOf(name: string): string | undefined;
}

/** Sends all events to all receivers, to each at its own pace, until the result is disposed. */
export function sendEvents({ receivers, stopping, registry, ...options }: SendOptions): SentEvents {
  const attempts = new Counter({
    name: 'gateway_webhooks_sent_total',
    help: 'Attempts to send an event to another program: delivered, no_workflow, failed, or dead after the last one.',
    labelNames: ['receiver', 'result'],
    registers: [registry],
  });
  const senders = receivers.map((receiver) => ({
    receiver,
    sender: new EventSender({ ...options, attempts, receiver }),
  }));
  const loops = senders.map(({ receiver, sender }) =>
    supervise(`receiver ${receiver.name}`, (signal) => sender.run(signal), { log: options.log, stopping }),
  );
  return {
    problemOf: (name) => senders.find(({ receiver }) => receiver.name === name)?.sender.state.problem,
    states: () =>
      Object.fromEntries(
        senders.map(({ receiver, sender }) => [`receiver ${receiver.name}`, sender.state.problem ?? 'ok']),
      ),
    async [Symbol.asyncDispose]() {
      await Promise.all(loops.map((loop) => loop[Symbol.asyncDispose]()));
    },
  };
}
