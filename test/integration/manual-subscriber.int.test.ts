/** The subscribers of docs/integrate/subscribers.md while NATS restarts, as it does with WHOOSH. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { type backbeat, STREAMS } from '@whoosh/contracts';
import { startNats, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { installSubscribers, startSubscriber } from '../main-workflow/manual-subscriber.ts';

const WAIT = { timeoutMs: 90_000, everyMs: 200 };
/** The Python client tries again every 2 s, and each attempt is an error. */
const OUTAGE_MS = 5_000;

async function publish(url: string, beat: number): Promise<void> {
  await using nats = await connect({ servers: url, user: 'reader', pass: 'right' });
  const { name, subjects } = STREAMS.BACKBEAT_REPORTS;
  await (await jetstreamManager(nats)).streams.add({ name, subjects: [...subjects] });
  const report: backbeat.BarReport = {
    type: 'backbeat.barreport.v1',
    window_id: String(beat).repeat(32),
    from_beat: beat,
    to_beat: beat,
    agents_reporting: 0,
    on_time_reviews: 0,
    help_promises_fulfilled: 0,
    secret_rotations_ok: true,
    tempo_drift_ms: 0,
    issues: [],
  };
  await jetstream(nats).publish(`backbeat.demo.report.store.${report.window_id}`, JSON.stringify(report));
}

test('the Python subscriber prints one line for each outage, continues after it, and names a wrong password', async () => {
  await using nats = await startNats({ config: 'authorization { user: reader, password: right }' });
  await using directory = await mkdtempDisposable(join(tmpdir(), 'subscribers-'));
  const folder = join(directory.path, 'programs');
  await installSubscribers(folder);
  const start = (password: string) =>
    startSubscriber(
      folder,
      'reports.py',
      `NATS_URL=${nats.url}\nNATS_USER=reader\nNATS_PASSWORD=${password}`,
    );
  await publish(nats.url, 1);
  await using subscriber = await start('right');
  await until(() => subscriber.reports().length > 0, WAIT);
  for (const outages of [1, 2]) {
    await nats.kill('SIGTERM');
    await wait(OUTAGE_MS);
    await nats.restart();
    await publish(nats.url, outages + 1);
    await until(() => subscriber.reports().at(-1)?.from_beat === outages + 1, WAIT);
    expect(subscriber.otherLines()).toEqual(Array.from({ length: outages }, () => 'waiting for NATS'));
  }
  await using refused = await start('wrong');
  const isRefusal = (line: string) => line.includes('Authorization Violation');
  await until(() => refused.otherLines().some(isRefusal), WAIT);
  // The reset after a refusal looks like an outage, and so does a real one.
  await nats.kill('SIGTERM');
  await wait(OUTAGE_MS);
  expect(refused.otherLines().findIndex(isRefusal)).toBe(refused.otherLines().length - 1);
}, 300_000);
