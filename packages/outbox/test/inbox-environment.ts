import { randomUUID } from 'node:crypto';
import { CONSUMERS, type EventContract, tasks } from '@whoosh/contracts';
import { cloudEventOf, taskView } from '@whoosh/contracts/testing';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { quietLog } from '@whoosh/testkit';
import { Inbox, type InboxConsumeOptions, type InboxHandler, type InboxOptions } from '../src/index.ts';
import {
  connectTestBus,
  openTestDatabase,
  openTestEnvironment,
  type TestEnvironment,
} from '../src/testing/index.ts';

export const TASKS = CONSUMERS['composer-tasks'];
const QUICK = { baseMs: 1, maxMs: 5 };

/** A broker, a database, and replicas of a service that reads tasks. */
export class InboxEnvironment implements AsyncDisposable {
  readonly #environment: TestEnvironment;

  private constructor(environment: TestEnvironment) {
    this.#environment = environment;
  }

  static async start(): Promise<InboxEnvironment> {
    const streams = ['WHOOSH_EVENTS', 'WHOOSH_DEAD'] as const;
    return new InboxEnvironment(await openTestEnvironment({ service: 'test', streams }));
  }

  get bus() {
    return this.#environment.bus;
  }

  get db() {
    return this.#environment.db;
  }

  get nats() {
    return this.#environment.nats;
  }

  get databaseUrl(): string {
    return this.#environment.databaseUrl;
  }

  /** One process of the composer; disposing stops it in the normal way. */
  async replica(
    handler: InboxHandler,
    {
      ignores,
      concurrency,
      ...options
    }: Partial<InboxOptions> & Pick<InboxConsumeOptions, 'ignores' | 'concurrency'> = {},
  ): Promise<Replica> {
    await using resources = new AsyncDisposableStack();
    const db = openTestDatabase(this.#environment.databaseUrl);
    resources.defer(() => db.destroy());
    const bus = resources.use(await connectTestBus(this.#environment.nats.url, 'composer'));
    const backoffs = { invalid: QUICK, source_failed: QUICK };
    const inbox = resources.use(
      new Inbox({
        service: 'composer',
        db,
        bus,
        log: quietLog(),
        registry: new Registry(),
        backoffs,
        ...options,
      }),
    );
    await inbox.consume(TASKS, handler, { ...(ignores && { ignores }), ...(concurrency && { concurrency }) });
    const owned = resources.move();
    return { inbox, [Symbol.asyncDispose]: () => owned.disposeAsync() };
  }

  /** Publishes one change of a task. */
  async publish(
    id: string,
    title: string,
    contract: EventContract = tasks.taskChanged,
    view: Partial<tasks.TaskView> = {},
  ): Promise<void> {
    const change = { from: null, to: 'open', reason: 'test', by: 'test' };
    const event = cloudEventOf(contract, {
      id: randomUUID(),
      subject: id,
      data: { ...taskView({ id, title, ...view }), change },
      time: new Date().toISOString(),
    });
    await this.bus.publishToStream(contract.subject.at({ id }), event, { id: event.id });
  }

  async openMessages(): Promise<number> {
    const rows = await this.db
      .selectFrom('composer_inbox')
      .select('position')
      .where('done_at', 'is', null)
      .execute();
    return rows.length;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#environment.resources.disposeAsync();
  }
}

export interface Replica extends AsyncDisposable {
  readonly inbox: Inbox;
}
