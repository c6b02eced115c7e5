/**
 * Measures in a process of its own what a claim costs reverb. Reads `--messages N` from a plain subject
 * (`--from core`), from the claims stream (`stream`), or from memory (`memory`: received first, then
 * processed without NATS). Processes them like reverb (`--how reverb`) or only with JSON.parse (`parse`).
 * Prints `{"ready":true}`, then one line with the result. With `--credit-every N`, it publishes on
 * `bench.credit` after every N messages, as flow control for the sender. `--message-ms` is the time from one
 * message to the next by the clock of the broker, because the claims arrive faster than their beats.
 */
import { parseArgs } from 'node:util';
import { type JsMsg } from '@nats-io/jetstream';
import { connectBus } from '@whoosh/bus';
import { newRegistry, openLog } from '@whoosh/lifecycle/telemetry';
import { readEntry } from '../src/claim-decoder.ts';
import { ClaimsReader } from '../src/claims-reader.ts';
import { WindowAggregator } from '../src/domain/window-aggregator.ts';
import { ReverbMetrics } from '../src/metrics.ts';
import { ClaimStatistics } from '../src/claim-statistics.ts';

const { values } = parseArgs({
  options: {
    nats: { type: 'string', default: '' },
    cluster: { type: 'string', default: 'bench' },
    from: { type: 'string', default: 'core' },
    how: { type: 'string', default: 'reverb' },
    messages: { type: 'string', default: '100000' },
    'message-ms': { type: 'string', default: '1' },
    'credit-every': { type: 'string', default: '0' },
  },
});
const wanted = Number(values.messages);
const messageMs = Number(values['message-ms']);
const creditEvery = Number(values['credit-every']);
const startedAtMs = Date.now();

/** The parts of a message that all sources have. */
type Message = Pick<JsMsg, 'subject' | 'data' | 'string'>;

/** Processes a message like reverb's session. */
class Pipeline {
  readonly #aggregator = new WindowAggregator();
  readonly #statistics: ClaimStatistics;
  added = 0;
  windows = 0;
  reporting = 0;

  constructor() {
    const log = openLog({ service: 'reverb', level: 'silent', pretty: false });
    this.#statistics = new ClaimStatistics(new ReverbMetrics(newRegistry('reverb')), log);
  }

  take(message: Message, sequence: number): void {
    const storedAtMs = startedAtMs + sequence * messageMs;
    const entry = readEntry(message.subject, message.data, { sequence, storedAtMs });
    if (entry === undefined) return;
    const applied = this.#aggregator.apply(entry);
    this.#statistics.record(applied, storedAtMs);
    if (applied.kind === 'added') this.added += 1;
    else if (applied.kind === 'closed') {
      this.windows += 1;
      this.reporting += applied.window.report.agents_reporting;
    }
  }
}

let taken = 0;
let beganMs = 0;
let cpu = process.cpuUsage();
let parsed = 0;
const pipeline = new Pipeline();
const over = Promise.withResolvers<void>();

function begin(): void {
  beganMs = performance.now();
  cpu = process.cpuUsage();
}

function handle(message: Message, sequence: number): void {
  if (values.how === 'parse') {
    if (typeof JSON.parse(message.string()) === 'object') parsed += 1;
  } else {
    pipeline.take(message, sequence);
  }
}

function take(message: Message, sequence: number): void {
  if (taken === 0) begin();
  handle(message, sequence);
  taken += 1;
  if (creditEvery > 0 && taken % creditEvery === 0) bus.connection.publish('bench.credit');
  if (taken === wanted) over.resolve();
}

const bus = await connectBus({
  servers: values.nats,
  service: 'reverb',
  // Long timeouts, because a reconnect on a plain subject would lose messages.
  profile: 'agent',
  log: openLog({ service: 'reverb', level: 'silent', pretty: false }),
  registry: newRegistry('reverb'),
});
const say = (line: object): void => void process.stdout.write(`${JSON.stringify(line)}\n`);

if (values.from === 'stream') {
  say({ ready: true });
  const reader = await ClaimsReader.open({
    bus,
    clusterId: values.cluster,
    afterSequence: 0,
    onMessage: (_subject, message, position) => take(message, position.sequence),
  });
  await Promise.race([over.promise, reader.failed]);
} else {
  const kept: Message[] = [];
  const isKept = values.from === 'memory';
  bus.connection.subscribe(`backbeat.${values.cluster}.>`, {
    callback: (_error, message) => {
      if (!isKept) {
        take(message, taken + 1);
        return;
      }
      // A copy, because the client's bytes are a part of a larger buffer.
      const { subject } = message;
      const data = message.data.slice();
      kept.push({ subject, data, string: () => new TextDecoder().decode(data) });
      if (creditEvery > 0 && kept.length % creditEvery === 0) bus.connection.publish('bench.credit');
      if (kept.length === wanted) over.resolve();
    },
  });
  await bus.flush();
  say({ ready: true });
  await over.promise;
  if (isKept) {
    begin();
    for (const message of kept) handle(message, (taken += 1));
  }
}

const seconds = (performance.now() - beganMs) / 1_000;
const { user, system } = process.cpuUsage(cpu);
const { added, windows, reporting } = pipeline;
say({ taken, parsed, added, windows, reporting, seconds, cpuSeconds: (user + system) / 1e6 });
process.exit(0);
