/** Runs the samples in the sandbox, with their real tools and registries. `make test` takes npm, and `make test-ecosystems` all or `ONLY` some. */
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import { findTestBubblewrap, quietLog } from '@whoosh/testkit';
import { afterAll, test } from 'vitest';
import { Cache } from '@whoosh/workspace';
import { openIsolation } from '@whoosh/workspace/testing';
import { expectConformance } from './conform.ts';
import { type RecordedRun, recordInto, replay, saveRecording } from './recording.ts';
import { ALL_SAMPLES } from './samples.ts';

const COMMAND_MS_MAX = 5 * 60_000;

const bubblewrap = await findTestBubblewrap();
const { TEST_SUITE, ONLY = '', RECORD } = process.env;
const chosen = (TEST_SUITE === 'quick' ? 'ecosystems/npm' : ONLY).split(',').flatMap((wanted) => {
  const found = ALL_SAMPLES.filter(({ folder }) => wanted === '' || `/${folder}/`.includes(`/${wanted}/`));
  if (found.length === 0)
    throw new Error(`ONLY names ${wanted}, which is no folder with a sample. An example is runners/jest.`);
  return found;
});

// The samples share the tools from conda-forge.
const shared = await mkdtemp(join(tmpdir(), 'whoosh-conformance-'));
const cache = new Cache({ folder: join(shared, 'cache'), isShared: true, mibMax: 10_000, log: quietLog() });
afterAll(() => deleteFolder(shared), COMMAND_MS_MAX);

test.runIf(bubblewrap).each(chosen)('the real tools of $title prove its fix', async (sample) => {
  await using isolation = await openIsolation(bubblewrap, shared);
  const runs = new Map<string, RecordedRun>();
  await expectConformance(
    sample,
    recordInto(runs, sample, { cache, repositoryKey: sample.title, timeoutMs: COMMAND_MS_MAX }),
    isolation,
  );
  if (RECORD !== '1') return;
  saveRecording(sample, runs);
  await expectConformance(sample, replay(sample));
});
