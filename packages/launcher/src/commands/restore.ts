/** Replaces the data of a stopped WHOOSH with a backup. A trial only checks that this is possible. */
import { resolve } from 'node:path';
import { CliError, EXIT } from '@whoosh/cli/error';
import { readSwitch } from '@whoosh/lifecycle/config';
import { flagOrVariable, printOnStdout as print } from '@whoosh/servers/messages';
import { stopSignals } from '@whoosh/servers/processes';
import { describeData } from '../backup/describe-data.ts';
import { newestMigration } from '../backup/newest-migration.ts';
import { openInstallation } from '../backup/open-installation.ts';
import { openBackup, restoreBackup } from '../backup/restore-backup.ts';
import { startTrial } from '../backup/trial.ts';
import { usesCompose } from '../compose/uses-compose.ts';
import { createHome, findHome, type HomeOptions, loadSettings } from '../home/home.ts';

interface Options extends HomeOptions {
  readonly args: readonly string[];
  readonly from?: string;
  readonly force?: boolean;
  readonly trial?: boolean;
  readonly stack?: string;
  readonly compose?: boolean;
}

export async function restore(flags: Options): Promise<void> {
  const home = await findHome(flags);
  const env = { ...loadSettings(home), ...(flags.stack && { STACK: flags.stack }) };
  // Only make passes its variables. A FORCE in the user's shell must not delete data.
  const make = home.isCheckout ? process.env : {};
  const from = flags.args[0] ?? flags.from ?? make['FROM'];
  const usage = flagOrVariable('whoosh restore FOLDER', 'make restore FROM=folder');
  if (!from) throw new CliError(EXIT.usage, `Which backup? Run: ${usage}`);
  const isTrial = flags.trial ?? readSwitch(make, 'TRIAL', false);
  const options = {
    path: resolve(from),
    force: flags.force ?? readSwitch(make, 'FORCE', false),
    newestSchema: await newestMigration(),
    signal: stopSignals(() => process.exit(1)),
    print,
  };
  const manifest = await openBackup(options);
  if (!home.isCheckout) await createHome(home);
  await using trial = isTrial ? await startTrial(env) : undefined;
  const isCompose = !isTrial && (await usesCompose(home, env, flags.compose));
  await using installation = await openInstallation(
    { env: trial?.env ?? env, mustBeStopped: true, print },
    isCompose,
  );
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
}
