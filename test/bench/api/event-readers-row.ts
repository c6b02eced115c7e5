import { readFile } from 'node:fs/promises';
import { get, type IncomingMessage } from 'node:http';
import { until } from '@whoosh/testkit';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { createParser } from 'eventsource-parser';
import { startQuietWhoosh } from '../systems/quiet-whoosh.ts';
import { distribution, faultsOf, percentile, type Row, scaled, withCommas } from '../row.ts';

/** The most that one gateway serves. */
const READERS = scaled(1_000, 3);
const CONNECTED_AT_ONCE = 50;
const TASKS = scaled(60, 2);
const P95_MS_MAX = 250;

export const eventReaders: Row = {
  name: 'M10',
  subject: 'api',
  method: `${withCommas(READERS)} clients read \`GET /api/v1/events\` while ${TASKS} tasks are stored. The time counts from the publish on NATS. Each client must get each event once.`,
  async measure() {
    await using whoosh = await startQuietWhoosh();
    using readers = new Readers(whoosh);
    await readers.connect(1);
    const one = await sendEvents(whoosh, readers);
    const before = await gatewayMemory(whoosh);
    await readers.connect(READERS);
    const connected = await gatewayMemory(whoosh);
    const all = await sendEvents(whoosh, readers);
    return {
      lines: [
        {
          what: `event → the last of ${withCommas(READERS)} readers, p95`,
          figure: percentile(all.delays, 0.95),
          unit: 'ms',
          baseline: { what: 'one reader', figure: percentile(one.delays, 0.95) },
          aim: { max: P95_MS_MAX },
        },
      ],
      figures: {
        readers: READERS,
        events: all.delays.length,
        missing: all.missing,
        repeated: all.repeated,
        ...distribution(all.delays),
        kb_per_reader: Math.round((connected - before) / READERS),
      },
      baseline: distribution(one.delays),
      faults: faultsOf({
        'lost events': one.missing + all.missing,
        'doubled events': one.repeated + all.repeated,
      }),
    };
  },
};

interface Sent {
  /** Until the last reader, in milliseconds, by event. */
  readonly delays: readonly number[];
  readonly missing: number;
  readonly repeated: number;
}

/** Stores tasks one after another. Each publishes events. */
async function sendEvents(whoosh: RunningWhoosh, readers: Readers): Promise<Sent> {
  const publishedMs = new Map<string, number>();
  const subscription = whoosh.nats.subscribe('whoosh.v1.event.>', {
    callback: (_error, message) => void publishedMs.set(message.json<{ id: string }>().id, performance.now()),
  });
  await whoosh.nats.flush();
  const service = whoosh.rest.as(whoosh.run.file().tokens.service);
  for (let at = 0; at < TASKS; at += 1) {
    const task = { source_type: 'bench', external_id: `${readers.count}-${at}`, title: 'Measure' };
    await service.post('/api/v1/tasks/ingest', task);
    await until(() => publishedMs.size > at && readers.haveAll([...publishedMs.keys()]), {
      timeoutMs: 10_000,
      describe: 'all readers have the event',
    }).catch(() => undefined);
  }
  subscription.unsubscribe();
  await until(() => readers.haveAll([...publishedMs.keys()]), { timeoutMs: 10_000 }).catch(() => undefined);
  const counts = [...publishedMs].map(([id, ms]) => ({ ms, ...readers.received(id) }));
  return {
    delays: counts.map(({ ms, lastMs }) => lastMs - ms),
    missing: counts.reduce((sum, { times }) => sum + Math.max(0, readers.count - times), 0),
    repeated: counts.reduce((sum, { times }) => sum + Math.max(0, times - readers.count), 0),
  };
}

/** Readers of the event stream. They search for the id of each event instead of parsing it, so that they cost little. */
class Readers implements Disposable {
  readonly #whoosh: RunningWhoosh;
  readonly #responses: IncomingMessage[] = [];
  readonly #received = new Map<string, { times: number; lastMs: number }>();

  constructor(whoosh: RunningWhoosh) {
    this.#whoosh = whoosh;
  }

  get count(): number {
    return this.#responses.length;
  }

  async connect(count: number): Promise<void> {
    while (this.count < count) {
      const missing = Math.min(CONNECTED_AT_ONCE, count - this.count);
      await Promise.all(Array.from({ length: missing }, () => this.#connect()));
    }
  }

  received(id: string): { readonly times: number; readonly lastMs: number } {
    return this.#received.get(id) ?? { times: 0, lastMs: Number.NaN };
  }

  haveAll(ids: readonly string[]): boolean {
    return ids.every((id) => this.received(id).times >= this.count);
  }

  async #connect(): Promise<void> {
    const { gateway, tokens } = this.#whoosh.run.file();
    const headers = { authorization: `Bearer ${tokens.admin}` };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(`${gateway}/api/v1/events`, { headers, agent: false }, resolve).on('error', reject);
    });
    if (response.statusCode !== 200) throw new Error(`the event stream answered ${response.statusCode}`);
    // Disposing destroys the connection.
    response.on('error', () => undefined);
    const parser = createParser({ onEvent: ({ data }) => this.#onFrame(data) });
    response.setEncoding('utf8').on('data', (chunk: string) => parser.feed(chunk));
    this.#responses.push(response);
  }

  #onFrame(frame: string): void {
    const id = /"id":"([^"]+)"/.exec(frame)?.[1];
    if (id === undefined) return;
    const { times } = this.received(id);
    this.#received.set(id, { times: times + 1, lastMs: performance.now() });
  }

  [Symbol.dispose](): void {
    for (const response of this.#responses) response.destroy();
  }
}

/** Resident memory in kB. */
async function gatewayMemory(whoosh: RunningWhoosh): Promise<number> {
  const status = await readFile(`/proc/${whoosh.run.file().pids['gateway']}/status`, 'utf8');
  return Number(/^VmRSS:\s+(\d+) kB/m.exec(status)?.[1]);
}
