import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { type JetStreamManager, jetstreamManager } from '@nats-io/jetstream';
import { type NatsConnection } from '@nats-io/transport-node';
import { STREAMS } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { connectAs } from '../../main-workflow/running-whoosh.ts';
import { type Message } from './collect-record.ts';

const CLAIMS = STREAMS.BACKBEAT_CLAIMS.name;
const STARTED_TIMEOUT_MS = 300_000;
const COMPLETE_TIMEOUT_MS = 60_000;
const READ_EVERY_MS = 50;
const READS_AT_ONCE = 50;
/** Reverb goes on deleting while one server is suspended, so the record soon asks the next one. */
const REQUEST_TIMEOUT_MS = 1_000;
const USER = 'operator';

/**
 * Copies the stream of claims while the system runs, because reverb deletes old messages from it. A mirror in NATS is no replacement: after
 * the loss of a server, it can continue later than reverb deletes.
 */
export class ClaimsRecord implements AsyncDisposable {
  /** One for each server. */
  readonly #connections: readonly NatsConnection[];
  readonly #messages: Message[] = [];
  #missing = 0;
  #next = 1;
  readonly #stopping = new AbortController();
  readonly #reading: Promise<void>;

  private constructor(connections: readonly NatsConnection[]) {
    this.#connections = connections;
    this.#reading = this.#readAll();
  }

  /**
   * Call it while the system starts: reverb begins to delete seconds after its first report.
   *
   * @param directory of the run
   * @param servers the folders of the NATS servers in it
   */
  static async start(directory: string, servers: readonly string[]): Promise<ClaimsRecord> {
    const addressOf = async (server: string): Promise<string> => {
      const [file = ''] = await readdir(join(directory, server, 'ports'));
      const ports = await readFile(join(directory, server, 'ports', file), 'utf8');
      return (JSON.parse(ports) as { nats: [string] }).nats[0];
    };
    const connect = async (server: string): Promise<NatsConnection> => {
      const nats = await addressOf(server);
      const password = (await readFile(join(directory, 'secrets', `nats_${USER}`), 'utf8')).trim();
      return await connectAs(USER, { nats, nats_passwords: { [USER]: password } });
    };
    const patience = { timeoutMs: STARTED_TIMEOUT_MS, everyMs: 200, describe: 'the NATS servers' };
    return new ClaimsRecord(
      await Promise.all(servers.map((server) => until(() => connect(server), patience))),
    );
  }

  /** All messages until now, and how many were deleted before they were read. */
  async read(): Promise<{ readonly messages: readonly Message[]; readonly missing: number }> {
    const patience = { timeoutMs: COMPLETE_TIMEOUT_MS, describe: 'the record of the claims' };
    const last = await until(() => Promise.any(this.#connections.map(lastSequence)), patience);
    await until(() => this.#next > last, patience);
    return { messages: this.#messages, missing: this.#missing };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await this.#reading;
    await Promise.all(this.#connections.map((nats) => nats.close()));
  }

  async #readAll(): Promise<void> {
    while (!this.#stopping.signal.aborted) {
      // After a failure, the next server continues at the same message.
      for (const nats of this.#connections) await this.#follow(nats).catch(() => undefined);
    }
  }

  /** Ends only with a failure or the stop. */
  async #follow(nats: NatsConnection): Promise<never> {
    const { streams } = await manage(nats);
    for (;;) {
      await wait(READ_EVERY_MS, undefined, { signal: this.#stopping.signal });
      const length = Math.min(READS_AT_ONCE, (await lastSequence(nats)) + 1 - this.#next);
      const reads = Array.from({ length }, (_, at) => streams.getMessage(CLAIMS, { seq: this.#next + at }));
      for (const message of await Promise.all(reads)) {
        if (message === null) this.#missing += 1;
        else {
          const { subject, time } = message;
          this.#messages.push({
            sequence: this.#next,
            storedAtMs: time.getTime(),
            subject,
            text: message.string(),
          });
        }
        this.#next += 1;
      }
    }
  }
}

function manage(nats: NatsConnection): Promise<JetStreamManager> {
  return jetstreamManager(nats, { checkAPI: false, timeout: REQUEST_TIMEOUT_MS });
}

async function lastSequence(nats: NatsConnection): Promise<number> {
  const { streams } = await manage(nats);
  return (await streams.info(CLAIMS)).state.last_seq;
}
