/**
 * Prints every stored BarReport, then each new one. Misses none, even if it or NATS was unavailable.
 * node packages/backbeat-sdk/examples/reports.ts --nats nats://127.0.0.1:4222 --cluster demo
 */
import { parseArgs } from 'node:util';
import { DeliverPolicy, jetstream } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { backbeat, STREAMS } from '@whoosh/backbeat-sdk/contracts';
import { login } from './login.ts';

const { values } = parseArgs({
  options: {
    nats: { type: 'string', default: 'nats://127.0.0.1:4222' },
    cluster: { type: 'string', default: 'chorus-production' },
  },
});

const connection = await connect({ servers: values.nats.split(','), maxReconnectAttempts: -1, ...login });
// After a lost connection, the client continues behind the last received message. A program that must
// continue after its own restart stores the sequence with its results and starts behind it with
// `opt_start_seq`.
const consumer = await jetstream(connection).consumers.get(STREAMS.BACKBEAT_REPORTS.name, {
  filter_subjects: `backbeat.${values.cluster}.report.store.*`,
  deliver_policy: DeliverPolicy.All,
});
const messages = await consumer.consume();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => messages.stop());

for await (const message of messages) {
  const report = backbeat.BarReport.parse(message.json());
  const { from_beat, to_beat, agents_reporting, issues } = report;
  process.stdout.write(
    `${message.seq}: beats ${from_beat} … ${to_beat}, ${agents_reporting} agents, ${issues.length} issues\n`,
  );
}
await connection.close();
