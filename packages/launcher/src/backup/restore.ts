/** `make restore`: replaces the data of a stopped WHOOSH with a backup. With `TRIAL=true`, it only checks that this is possible. */
import { resolve } from 'node:path';
import { envSchema, flag, readEnv } from '@whoosh/config';
import { messageOf } from '../run/print-error.ts';
import { loadEnvironment } from '../files/load-environment.ts';
import { stopSignals } from '../processes/stop-signals.ts';
import { describeData } from './describe-data.ts';
import { newestMigration } from './newest-migration.ts';
import { openInstallation } from './open-installation.ts';
import { openBackup, restoreBackup } from './restore-backup.ts';
import { startTrial } from './trial.ts';

const print = (line: string) => console.log(line);
const env = loadEnvironment();
try {
  const from = env['FROM'];
  if (!from) throw new Error('Which backup? Run: make restore FROM=folder');
  // An unknown value is an error: a mistyped trial must not replace the data.
  const { FORCE: force, TRIAL: isTrial } = readEnv(
    envSchema({ FORCE: flag(false), TRIAL: flag(false) }),
    env,
  );
  const options = {
    path: resolve(from),
    force,
    newestSchema: await newestMigration(),
    signal: stopSignals(() => process.exit(1)),
    print,
  };
  const manifest = await openBackup(options);
  await using trial = isTrial ? await startTrial(env) : undefined;
  await using installation = await openInstallation({ env: trial?.env ?? env, mustBeStopped: true, print });
  await restoreBackup(installation, manifest, options);
  const content = await describeData(installation.postgres);
  print(`The data of ${manifest.created_at} ${isTrial ? 'can be restored' : 'is restored'}: ${content}.`);
  const receivers = manifest.receivers?.consumers.map(({ durable_name: name }) => name);
  if (!isTrial && receivers !== undefined) {
    print(`  ! Events wait for ${receivers.join(', ')}. Keep the settings of these receivers of webhooks.`);
    print(
      '  ! WHOOSH repeats what it did after the backup. The receivers get these events again, with new ids.',
    );
  }
} catch (cause) {
  console.error(messageOf(cause));
  process.exitCode = 1;
}
