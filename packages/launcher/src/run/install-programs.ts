import { compileCacheDirectory, findPostgres, giteaBinary, natsServerBinary } from '@whoosh/servers';
import { type PrintLine } from '@whoosh/servers/messages';
import { unprivilegedUser } from '@whoosh/servers/processes';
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
