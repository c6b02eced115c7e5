import { type JetStreamManager, StoreCompression } from '@nats-io/jetstream';
import { STREAMS, SUBSCRIBERS } from '@whoosh/contracts';
import { findStream } from './streams.ts';

/** Creates or updates the stream that subscribers read. It has the retention and the replicas of `BACKBEAT_REPORTS`, which must exist. */
export async function ensureReportsCopy(jsm: JetStreamManager): Promise<void> {
  const { copy: name, consumersMax } = SUBSCRIBERS;
  const existing = await findStream(jsm, name);
  const { config, state } = await jsm.streams.info(STREAMS.BACKBEAT_REPORTS.name);
  const limits = { max_age: config.max_age, max_bytes: config.max_bytes, num_replicas: config.num_replicas };
  if (existing !== undefined && existing.state.last_seq <= state.last_seq) {
    await jsm.streams.update(name, limits);
    return;
  }
  // The original was lost and counts from 1 again. The old mirror would ignore its reports.
  if (existing !== undefined) await jsm.streams.delete(name);
  await jsm.streams.add({
    ...limits,
    name,
    description: 'A copy of the BarReports for the consumers of subscribers',
    mirror: { name: config.name },
    max_consumers: consumersMax,
    compression: StoreCompression.S2,
  });
}
