import { existsSync } from 'node:fs';
import { mkdir, readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * The first release ran NATS without accounts, so its streams are stored in the global account `$G`. WHOOSH's account would not see their
 * events, reports and dead letters. Call this while the server is stopped. A stream that the account has already is not replaced.
 */
export async function moveGlobalStreams(natsDirectory: string): Promise<void> {
  const streamsOf = (account: string): string =>
    join(natsDirectory, 'store', 'jetstream', account, 'streams');
  const [from, to] = [streamsOf('$G'), streamsOf('WHOOSH')];
  if (!existsSync(from)) return;
  await mkdir(to, { recursive: true });
  for (const stream of await readdir(from))
    if (!existsSync(join(to, stream))) await rename(join(from, stream), join(to, stream));
}
