import { randomUUID } from 'node:crypto';
import { type NatsConnection, type Subscription } from '@nats-io/transport-node';

/** Wakes one loop in the other replicas of a service. A wake-up can get lost, so the loop must also look by itself now and then. */
export class SharedWakeUps implements Disposable {
  readonly #connection: NatsConnection;
  readonly #subject: string;
  readonly #onWake: () => void;
  readonly #sender = randomUUID();
  #subscription: Subscription;
  #isDisposed = false;

  constructor(connection: NatsConnection, subject: string, onWake: () => void) {
    this.#connection = connection;
    this.#subject = subject;
    this.#onWake = onWake;
    this.#subscription = this.#subscribe();
    void this.#watchConnection();
  }

  wakeOthers(): void {
    const connection = this.#connection;
    // A server with the permissions of an earlier version has rejected the subscription, and would log each wake-up.
    if (this.#subscription.isClosed() || connection.isClosed() || connection.isDraining()) return;
    connection.publish(this.#subject, this.#sender);
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    this.#subscription.unsubscribe();
  }

  #subscribe(): Subscription {
    return this.#connection.subscribe(this.#subject, {
      callback: (failure, message) => {
        if (failure === null && message.string() !== this.#sender) this.#onWake();
      },
    });
  }

  /** Wake-ups in both directions were lost while there was no connection. */
  async #watchConnection(): Promise<void> {
    for await (const { type } of this.#connection.status()) {
      if (this.#isDisposed) return;
      if (type !== 'reconnect' || this.#connection.isDraining()) continue;
      if (this.#subscription.isClosed()) this.#subscription = this.#subscribe();
      this.#onWake();
      this.wakeOthers();
    }
  }
}
