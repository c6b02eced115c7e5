import { type NatsConnection } from '@nats-io/nats-core';
import { reportsConsumer, STREAMS } from '@whoosh/contracts';
import { ask, checked, consumerNames } from './jetstream-request.ts';
import { streamDescription } from './stream-snapshot.ts';

const STREAM = STREAMS.BACKBEAT_REPORTS.name;

/**
 * The stream can have BarReports that are newer than the restored database. Without its consumer, reverb copies the whole stream again, and
 * skips the reports that the database has.
 */
export async function copyReportsAgain(nats: NatsConnection): Promise<void> {
  if ((await streamDescription(nats, STREAM)) === undefined) return;
  for (const name of await consumerNames(nats, STREAM)) {
    if (name.startsWith(reportsConsumer('')))
      checked(await ask(nats, `$JS.API.CONSUMER.DELETE.${STREAM}.${name}`, {}), `deleting ${name}`);
  }
}
