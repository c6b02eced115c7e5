import { readFile, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Download } from '@whoosh/ecosystems/coverage';
import { newId } from '@whoosh/lifecycle';
import { createEnvironment, type EnvironmentOptions, openCheckout, replaceFile } from '@whoosh/workspace';
import { staysInside } from '@whoosh/workspace/isolation';
import * as z from 'zod';

const DOWNLOAD_TIMEOUT_MS = 60_000;
/** Without a registry, each check would wait for it again. */
const RETRY_AFTER_MS = 10 * 60_000;

/** Paths with their contents in Base64. A failed download has none. */
const Stored = z.array(z.tuple([z.string(), z.string()]));
type Stored = z.infer<typeof Stored>;

/** Copies a package of a collector from the cache into this folder. */
export async function provideDownload(
  options: EnvironmentOptions,
  download: Download,
  folder: string,
): Promise<void> {
  const { cache, plan, signal, isolation } = options;
  const key = JSON.stringify([download.line, plan.tools, plan.image, process.arch]);
  using entry = await cache.use('tools', key);
  await using _lock = await entry.lock(signal);
  const file = join(entry.folder, 'files.json');
  let stored = await readStored(file).catch(() => undefined);
  if (stored === undefined) {
    stored = await runDownload(options, download);
    await replaceFile(file, JSON.stringify(stored));
  }
  await Promise.all(
    stored.map(([path, content]) =>
      isolation.files.write(join(folder, download.name, path), Buffer.from(content, 'base64')),
    ),
  );
}

async function readStored(file: string): Promise<Stored | undefined> {
  const stored = Stored.parse(JSON.parse(await readFile(file, 'utf8')));
  return stored.length > 0 || Date.now() - (await stat(file)).mtimeMs < RETRY_AFTER_MS ? stored : undefined;
}

/** Other repositories use the result. So it is made in a sandbox of its own, without any file, variable or command of this one. */
async function runDownload(common: EnvironmentOptions, { name, line }: Download): Promise<Stored> {
  const { files } = common.isolation;
  const options: EnvironmentOptions = {
    ...common,
    plan: { ...common.plan, install: undefined, setup: undefined, services: [], env: {}, path: [] },
    source: {
      checkOut: (folder) => files.makeFolder(folder).then(() => []),
      restore: () => Promise.resolve([]),
    },
    // The folder of the caller belongs to the sandbox of its checkout.
    folder: join(dirname(common.folder), newId()),
  };
  await using environment = createEnvironment(options);
  const request = { commit: '', skipsInstallCache: true };
  await using opened = await openCheckout({ ...options, environment }, request);
  const { workspace } = opened;
  await using command = workspace.start(line, {});
  if ((await command.wait(DOWNLOAD_TIMEOUT_MS)) !== 0) {
    common.signal.throwIfAborted();
    const { output } = await command.readOutput();
    common.log.warn({ name, output }, 'collector of coverage not downloaded');
    return [];
  }
  const stored: Stored = [];
  for (const path of (await files.glob(workspace.checkout, ['**/*.*'])).filter(staysInside))
    stored.push([path, (await files.read(join(workspace.checkout, path))).toString('base64')]);
  return stored;
}
