import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { startNats, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { PulseProcess } from './pulse-process.ts';
import { WireRecorder } from './wire.ts';

test('without its Raft log, pulse begins at beat 0 with a higher epoch and the configured tempo', async () => {
  await using nats = await startNats({ jetstream: true });
  await using wire = await WireRecorder.open([nats.url], 'lost');
  await using pulse = await PulseProcess.start({ cluster: 'lost', nats: nats.url, flags: { bpm: '300' } });
  await wire.beats(1);
  await pulse.post('/api/v1/tempo', { tempo_bpm: 270 });
  const old = await until(() => wire.frames.find(({ tempo_bpm: tempo }) => tempo === 270), {
    describe: 'a beat with the new tempo',
  });
  await pulse.kill('SIGKILL');
  await rm(join(pulse.directory, 'data'), { recursive: true });
  await pulse.start();

  const { frame: first } = await until(
    () => wire.records.find(({ frame }) => frame.metadata.epoch > old.metadata.epoch),
    {
      describe: 'a beat of a higher epoch',
    },
  );
  // A busy machine can miss the first beats.
  expect(first.beat_index - first.metadata.missed_beats).toBe(0);
  expect(first.tempo_bpm).toBe(300);
}, 180_000);
