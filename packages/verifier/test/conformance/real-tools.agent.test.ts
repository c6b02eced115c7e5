/** Runs the samples in the sandbox, with their real tools and registries. `make test` takes npm, and `make test-ecosystems` all or `ONLY` some. */
import { lookup } from 'node:dns/promises';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import { findTestBubblewrap, quietLog } from '@whoosh/testkit';
import { afterAll, test } from 'vitest';
import { Cache } from '../../src/cache/cache.ts';
import { machineSandbox, SandboxSettings } from '../../src/environment/machine-sandbox.ts';
import { type Isolation } from '../../src/isolation/isolation.ts';
import { sandboxIsolation } from '../../src/isolation/sandbox-isolation.ts';
import { SYSTEM_FOLDERS, TemporaryFolders } from '../../src/isolation/temporary-folders.ts';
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

async function openIsolation(): Promise<Isolation> {
  // On a machine with a package cache, the registries have an internal address.
  const registries = await lookup('registry.npmjs.org', { all: true, family: 4 });
  const settings = SandboxSettings.parse({
    WHOOSH_SANDBOX_PROGRAM: bubblewrap,
    WHOOSH_AGENT_EGRESS_NETWORKS: registries.map(({ address }) => `${address}/32`).join(','),
  });
  const backend = machineSandbox({ settings, privateFolders: [], log: quietLog() });
  return sandboxIsolation(
    { backend, temporaryFolder: join(shared, 'tmp'), readable: new Set(), ports: new Set() },
    await TemporaryFolders.open(shared, SYSTEM_FOLDERS, quietLog()),
  );
}

test.runIf(bubblewrap).each(chosen)('the real tools of $title prove its fix', async (sample) => {
  await using isolation = await openIsolation();
  const runs = new Map<string, RecordedRun>();
  await expectConformance(
    sample,
    recordInto(
      runs,
      sample,
      { cache, repositoryKey: sample.title, timeoutMs: COMMAND_MS_MAX },
      join(shared, 'kept'),
    ),
    isolation,
  );
  if (RECORD !== '1') return;
  saveRecording(sample, runs);
  await expectConformance(sample, replay(sample));
});
