import { compileCacheDirectory } from '../compiled/compiled-program.ts';
import { type PrintLine } from '../progress.ts';
import { giteaBinary } from '../servers/gitea/gitea-binary.ts';
import { natsServerBinary } from '../servers/nats/nats-server-binary.ts';
import { findPostgres } from '../servers/postgres/postgres-binaries.ts';
import { unprivilegedUser } from '../system/unprivileged-user.ts';
import { buildPage } from './build-page.ts';
import { type DevSettings } from './dev-settings.ts';
import { sandboxEnvironment } from './sandbox-environment.ts';

/** Does the downloads and builds of a start in advance, for a caller that limits the time of the start. */
export async function installPrograms(
  { env, external, hasSample }: DevSettings,
  print: PrintLine,
  stopping: AbortSignal,
): Promise<void> {
  const steps: (() => unknown)[] = [
    () => hasSample && giteaBinary(),
    () => external.nats === undefined && natsServerBinary(),
    async () => !external.database && findPostgres({ user: await unprivilegedUser() }),
    () => sandboxEnvironment(env, print),
    compileCacheDirectory,
    // The start tries it again, and reports the failure.
    () => buildPage(print).catch(() => {}),
  ];
  for (const step of steps) {
    stopping.throwIfAborted();
    await step();
  }
}
